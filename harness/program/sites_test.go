package program_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/subject"
)

// narrow is the program in testdata/sites with one of its bugs.
type narrow struct {
	direct
	bug string
}

func (narrow) Program() program.Program { return program.Program{Package: "./testdata/sites"} }

func (s narrow) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Cmd: []string{s.bug}, Ports: []int{80}, DataDir: "/data"}
}

func siteSpec(system harness.System, faults string, seed uint64) experiment.Spec {
	s := experiment.Default(&subject.Subject{Name: "db", Settings: []subject.Setting{{Name: "db", System: system}}}, experiment.Program)
	s.Setting, s.Nemesis, s.Seed, s.Claims = "db", faults, seed, []checkers.Claim{checkers.Linearizable}
	s.Nodes, s.Rate = 1, 60
	s.SetDuration(8 * time.Second)
	return s
}

func execute(t testing.TB, s experiment.Spec) *trial.Outcome {
	out, err := experiment.Execute(t.Context(), s, experiment.Options{Reach: true})
	require.NoError(t, err)
	return out
}

func TestFaultsAtSites(t *testing.T) {
	testsize.Long(t)
	const held, broken, unknown = checkers.Held, checkers.Broken, checkers.Unknown
	for _, c := range []struct {
		bug, faults string
		verdict     checkers.Verdict
		report      string
	}{
		{"compaction", "kill:site=after-remove/*@1x", broken, "n0 at after-remove/data/log"},
		{"compaction", "kill:site=before-rename/data/snapshot@1x", broken, "n0 at before-rename/data/snapshot"},
		{"compaction", "kill:site=before-remove/*@1x", held, "n0 at before-remove/data/log"},
		{"compaction", "kill:site=after-rename/*@1x", held, "n0 at after-rename/data/snapshot"},
		{"compaction", "kill:site=after-remove/*:within=100ms@1x", held, "n0 at after-remove/data/log + "},
		{"none", "kill:site=after-remove/*", held, "n0 at after-remove/data/log"},
		{"none", "power:unsynced:site=*/snapshot.N@1x", held, "unsynced: n0 at after-create/data/snapshot.N"},
		{"none", "kill:site=failpoint/putError@1x", held, "n0 at failpoint/putError"},
		{"none", "power:rare", held, "all took effect"},
		{"none", "kill:syncing", held, "all took effect"},
		{"none", "kill:site=*.wal@1x", unknown, "no node has passed such a site"},
		{"none", "kill:site=after-send/*:again=after-sync/*@1x", held, "then kill n0 at after-sync/*"},
		{"none", "kill:site=after-send/*:again=*.wal@1x", unknown, "then kill n0 at *.wal"},
		{"cache", "pause:failpoint:site=*Caching:200ms", broken, "failpoint: n0 at *Caching"},
		{"none", "pause:failpoint:site=*Caching:20ms", held, "all took effect"},
		{"cache", "pause:failpoint:site=*Other", unknown, "no failpoint that matches *Other delayed the nodes"},
	} {
		t.Run(c.bug+" "+c.faults, func(t *testing.T) {
			out := execute(t, siteSpec(narrow{bug: c.bug}, c.faults, 1))
			require.Equal(t, c.verdict, out.Verdict, out.Story())
			require.Contains(t, strings.Join(strings.Fields(out.Story()), " "), c.report)
		})
	}
}

func TestSitesAreCounted(t *testing.T) {
	testsize.Long(t)
	out := execute(t, siteSpec(narrow{bug: "none"}, "none", 1))
	find := func(name string) harness.Site {
		i := slices.IndexFunc(out.Run.Account.Sites, func(s harness.Site) bool { return s.Name == name })
		require.GreaterOrEqual(t, i, 0, name)
		require.Contains(t, out.Reached, "site:"+name)
		return out.Run.Account.Sites[i]
	}
	puts, renames := find("failpoint/putError"), find("after-rename/data/snapshot")
	require.Equal(t, puts.Count, find("after-sync/data/log").Count)
	require.Equal(t, puts.Count/60, renames.Count)
	require.True(t, 0 <= puts.First && puts.First < renames.First && renames.First < renames.Last && renames.Last <= puts.Last)
	require.Negative(t, find("after-send/client").First, "the readiness check")
}

func TestCrashAtSiteReplaysAndShrinks(t *testing.T) {
	testsize.Long(t)
	s := siteSpec(narrow{bug: "compaction"}, "kill:site=after-remove/*@2x,clock:jump", 1)
	out, different, err := experiment.Twice(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Empty(t, different)
	require.Equal(t, checkers.Broken, out.Verdict)
	small, err := experiment.Shrink(t.Context(), s, checkers.Linearizable, experiment.ShrinkOptions{Time: time.Minute, Jobs: 1, Seeds: 1})
	require.NoError(t, err)
	require.Equal(t, 1, small.Faults)
}

func TestDelaysNeedFailpoints(t *testing.T) {
	testsize.Long(t)
	s := siteSpec(direct{}, "pause:failpoint", 1)
	_, err := s.Resolve()
	require.ErrorContains(t, err, "has no failpoints")
}

// Compactions pass about one site in thirty, so a crash at any site would seldom meet one.
func TestRareSitesArePreferred(t *testing.T) {
	testsize.Long(t)
	const runs = 10
	inCompaction := 0
	for seed := range uint64(runs) {
		crash := execute(t, siteSpec(narrow{bug: "none"}, "kill:rare:within=0s@1x", seed)).Run.History.Faults[0]
		require.True(t, crash.Effect.OK, crash.Effect.Evidence)
		if regexp.MustCompile(`snapshot|remove|create`).MatchString(crash.Detail) {
			inCompaction++
		}
	}
	require.Greater(t, inCompaction, runs/2)
}

// BenchmarkFinds reports the share of runs in which a fault finds a bug. Use -benchtime 200x.
func BenchmarkFinds(b *testing.B) {
	for _, c := range []struct{ bug, faults string }{
		{"compaction", "kill:quick@3x"}, {"compaction", "kill:rare@3x"}, {"compaction", "kill:rare:within=0s@3x"},
		{"cache", "pause@3x"}, {"cache", "pause:failpoint@3x"},
	} {
		b.Run(c.bug+"/"+c.faults, func(b *testing.B) {
			var runs, found uint64
			for b.Loop() {
				if runs++; execute(b, siteSpec(narrow{bug: c.bug}, c.faults, runs)).Verdict == checkers.Broken {
					found++
				}
			}
			b.ReportMetric(float64(found)/float64(runs), "finds/run")
		})
	}
}
