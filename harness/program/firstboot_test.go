package program_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// firstBoot is the program in testdata/firstboot with an argument.
type firstBoot struct {
	direct
	mode string
}

func (firstBoot) Program() program.Program { return program.Program{Package: "./testdata/firstboot"} }

func (s firstBoot) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Cmd: []string{s.mode}, Ports: []int{80}, DataDir: "/data"}
}

func TestFaultsAtBoot(t *testing.T) {
	testsize.Long(t)
	const held, broken, unknown = checkers.Held, checkers.Broken, checkers.Unknown
	for _, c := range []struct {
		mode, faults      string
		noCrash, recovers checkers.Verdict
		evidence          string
	}{
		{"exit", "power:torn@boot", broken, broken, "after writing /data/db (step 1 of 1)"},
		{"wait", "power:torn@boot", unknown, broken, "after writing /data/db (step 1 of 1)"},
		{"exit", "kill:all:step=3@boot,pause:one", held, held, "after syncing /data/db (step 3 of 3)"},
		{"atomic", "power:torn@boot", held, held, "after writing /data/db.tmp"},
		{"atomic", "power:reorder:files=db@boot", held, held, "after renaming to /data/db"},
		{"atomic", "kill:files=*.log@boot", unknown, unknown, "was not interrupted"},
	} {
		t.Run(c.mode+" "+c.faults, func(t *testing.T) {
			s := experiment.Default(&subject.Subject{Name: "db", Settings: []subject.Setting{{Name: "db", System: firstBoot{mode: c.mode}}}}, experiment.Program)
			s.Setting, s.Nemesis, s.Seed, s.Claims, s.StartTimeout = "db", c.faults, 1, []checkers.Claim{checkers.Recovers}, 5*time.Second
			s.Rate = 50
			s.SetDuration(2 * time.Second)
			dir, err := results.Create(t.TempDir(), "run")
			require.NoError(t, err)
			out, err := experiment.Execute(t.Context(), s, experiment.Options{Dir: dir, Cover: &program.Cover{}})
			require.NoError(t, err)
			if c.mode == "wait" {
				require.Regexp(t, `Node 1 at [45]\.\d+ s: 1 goroutine\s+1 goroutine \[sleep`, out.Story())
			}
			require.Equal(t, c.noCrash, out.Result(checkers.NoCrash).Verdict)
			require.Equal(t, c.recovers, out.Result(checkers.Recovers).Verdict)
			require.Contains(t, out.Run.History.Faults[0].Effect.Evidence, c.evidence)
			if c.noCrash == broken {
				s.Nemesis += ",pause"
				small, err := experiment.Shrink(t.Context(), s, checkers.NoCrash, experiment.ShrinkOptions{Time: time.Minute, Jobs: 1, Seeds: 1})
				require.NoError(t, err)
				require.Equal(t, 1, small.Faults)
			}
		})
	}
}
