//go:build nightly

package examples

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/dev/testutil/unprivileged"
	"github.com/assay-chaos/assay/results"
)

// knownResults lists what each subject file must show. The servers come from Debian's packages.
var knownResults = []struct {
	file, flags string
	status      int
	shows       []string // regular expressions that the report must match
}{
	{"redis/assay.yaml", "--nemesis partition:leader --recover-within 30s", results.ExitBroken, []string{`no-lost-write +broken`, `recovers +held`}},
	{"redis/assay.yaml", "--nemesis action:failover --recover-within 30s", results.ExitBroken, []string{`no-lost-write +broken`, `action; (all|it) took effect`}},
	{"redis/assay.yaml", "--nemesis kill:n0 --claims recovers --recover-within 30s", results.ExitHeld, []string{`kill; (all|it) took effect`}},
	{"redis/assay.yaml", "--nemesis kill:sentinel", results.ExitHeld, []string{`no-lost-write +held`, `converges +held`}},
	{"redis/assay.yaml", "--nemesis pause:follower", results.ExitHeld, []string{`no-lost-write +held`, `converges +held`}},
	{"redis/cluster.yaml", "--nemesis partition:one:leader", results.ExitBroken, []string{`no-lost-write +broken`}},
	{"redis/standalone.yaml", "--setting always --nemesis power", results.ExitHeld, []string{`linearizable +held`, `no-lost-write +held`}},
	{"redis/standalone.yaml", "--setting everysec --nemesis power", results.ExitBroken, []string{`no-lost-write +broken`}},
	{"redis/replicas.yaml", "--nemesis partition --claims linearizable", results.ExitBroken, []string{`linearizable +broken +Stale read`}},
	{"exec/assay.yaml", "--nemesis power,pause", results.ExitHeld, []string{`linearizable +held`, `no-lost-write +held`}},
	{"exec/assay.yaml", "--setting everysec --nemesis power", results.ExitBroken, []string{`no-lost-write +broken`}},
	{"http/assay.yaml", "--nemesis partition,kill", results.ExitHeld, []string{`linearizable +held`}},
	{"grpc/assay.yaml", "--nemesis partition,kill", results.ExitHeld, []string{`linearizable +held`}},
	{"grpc/assay.yaml", "--setting serializable --nemesis partition", results.ExitBroken, []string{`linearizable +broken`}},
	{"quorum/assay.yaml", "--nodes 5 --r one --w all --nemesis partition --duration 10s", results.ExitHeld,
		[]string{`3/1/3`, `no-stale-read +held`, `converges +held`}},
	{"swift/assay.yaml", "--nemesis power", results.ExitHeld,
		[]string{`no-lost-write +held`, `converges +held`, `recovers +held`}},
	{"weaviate/assay.yaml", "--nemesis partition", results.ExitHeld, []string{`no-stale-read +held`, `recovers +held`}},
	{"weaviate/assay.yaml", "--nemesis partition --r ONE --w ONE --claims no-stale-read", results.ExitBroken,
		[]string{`no-stale-read +broken`}},
	{"upgrade/assay.yaml", "--nemesis upgrade,partition", results.ExitHeld, []string{`3 upgrade`, `"etcdserver":"3\.6`, `"etcdserver":"3\.7`, `linearizable +held`}},

	{"postgres/assay.yaml", "--workload txn-append --nemesis partition,power", results.ExitHeld, []string{`strict-serializable +held`}},
	{"postgres/assay.yaml", "--setting read-committed --claims read-committed,snapshot-isolation --duration 10s", results.ExitBroken, []string{`read-committed +held`, `snapshot-isolation +broken +Lost update`}},
	{"postgres/assay.yaml", "--setting repeatable-read --claims snapshot-isolation,serializable --duration 10s", results.ExitBroken, []string{`snapshot-isolation +held`, `serializable +broken +Write skew`}},
	{"postgres/assay.yaml", "--setting async-commit --nemesis power --claims no-lost-write --duration 20s", results.ExitBroken, []string{`no-lost-write +broken`}},
	{"postgres/replicas.yaml", "--setting replica-reads --claims parallel-snapshot-isolation,strict-snapshot-isolation --duration 10s", results.ExitBroken, []string{`parallel-snapshot-isolation +held`, `strict-snapshot-isolation +broken`}},
	{"postgres/replicas.yaml", "--nemesis action:promote --duration 15s", results.ExitHeld, []string{`action; (all|it) took effect`, `converges +held`}},
	{"mysql/assay.yaml", "--nemesis partition,power --duration 15s", results.ExitHeld, []string{`strict-serializable +held`}},
	{"mysql/assay.yaml", "--setting repeatable-read --claims read-committed,snapshot-isolation --duration 10s", results.ExitBroken, []string{`read-committed +held`, `snapshot-isolation +broken +Lost update`}},
	{"mysql/assay.yaml", "--setting lazy-flush --nemesis power --claims no-lost-write --duration 15s", results.ExitBroken, []string{`no-lost-write +broken`}},
	{"galera/assay.yaml", "--claims snapshot-isolation --duration 10s", results.ExitBroken, []string{`snapshot-isolation +broken +Lost update`}},
	{"galera/assay.yaml", "--nemesis partition", results.ExitHeld, []string{`read-committed +held`, `no-lost-write +held`, `converges +held`}},
	{"galera/assay.yaml", "--nemesis kill", results.ExitHeld, []string{`read-committed +held`, `no-lost-write +held`, `converges +held`}},
	// Under both faults, a lost commit is too likely for a fixed result; see the comment in the file.
	{"galera/assay.yaml", "--nemesis partition,kill --claims read-committed,converges,recovers", results.ExitHeld,
		[]string{`read-committed +held`, `converges +held`}},
	// InnoDB flushes once per second, so a single outage may lose nothing.
	{"galera/assay.yaml", "--setting lazy-flush --nemesis kill:all --claims no-lost-write,recovers --duration 30s", results.ExitBroken, []string{`no-lost-write +broken`, `recovers +held`}},

	{"patroni/assay.yaml", "--setting sync --nemesis partition:one:leader", results.ExitHeld,
		[]string{`strict-serializable +held`}},
	// The loss also breaks strict-serializable, so the run does not wait to read a former leader that is still down.
	{"patroni/assay.yaml", "--setting async --nemesis partition:one:leader", results.ExitBroken,
		[]string{`BROKEN: [^.]*writes?\s+acknowledged\s+and\s+lost`}},
	// Unless the isolated broker is killed, recovers has no fixed result; see the file's comment.
	{"rabbitmq/assay.yaml", "--setting quorum --nemesis partition:one@2s-20s --claims no-lost-element,no-lost-write,no-phantom", results.ExitHeld,
		[]string{`no-lost-element +held`}},
	{"rabbitmq/assay.yaml", "--setting quorum --nemesis partition:one:n0@2s-20s,kill:one:n0@18s-22s", results.ExitHeld,
		[]string{`no-lost-element +held`, `recovers +held`}},
	{"rabbitmq/assay.yaml", "--setting mirrored --nemesis partition:one:n0@2s-20s,kill:one:n0@18s-22s", results.ExitBroken,
		[]string{`no-lost-(element|write) +broken`, `recovers +held`}},
}

func buildAssay(t *testing.T) string {
	binary := filepath.Join(t.TempDir(), "assay")
	out, err := exec.Command("go", "build", "-o", binary, "../cmd/assay").CombinedOutput()
	require.NoError(t, err, "%s", out)
	return binary
}

// templatesRun runs what init writes for each installed server.
func templatesRun(t *testing.T) {
	binary := buildAssay(t)
	for template, flags := range map[string]string{
		"postgres": "--setting serializable --workload txn-append --nemesis partition,kill", // as in README.md
		"mysql":    "--nemesis kill --duration 10s",
		"exec":     "--nemesis kill --duration 10s",
		"redis":    "--nemesis kill:sentinel --duration 10s",
		"galera":   "--duration 6s",
		"patroni":  "--duration 6s",
		"rabbitmq": "--setting mirrored --duration 10s", // its setup runs a command on a node
	} {
		t.Run(template, func(t *testing.T) {
			t.Parallel()
			assay := program{binary, t.TempDir()}
			require.Regexp(t, `^(Wrote .*\n)+Next: `, assay.call(t, 0, "init "+template))
			assay.call(t, results.ExitHeld, "run -q --seed 1 -f assay.yaml --world local "+flags)
		})
	}
}

func TestSubjectFiles(t *testing.T) {
	t.Run("unprivileged", func(t *testing.T) { unprivileged.Run(t, templatesRun) })
	binary := buildAssay(t)
	turn := int(time.Now().Unix() / (4 * 86400)) // .ci/nightly runs this test on one day in four
	for w, world := range []string{"local", "docker"} {
		for i, known := range knownResults {
			if (turn+w+i)%2 != 0 && !testsize.Full() {
				continue // each result alternates between the worlds
			}
			t.Run(world+"/"+strings.ReplaceAll(known.file, "/", "-")+" "+known.flags, func(t *testing.T) {
				t.Parallel() // a run mostly waits
				file, err := filepath.Abs(known.file)
				require.NoError(t, err)
				assay := program{binary, t.ArtifactDir()}
				t.Logf("go test -artifacts keeps the run below %s", assay.dir)
				report := assay.call(t, known.status, "run -q --seed 1 --world "+world+" "+known.flags, "-f", file)
				for _, pattern := range known.shows {
					require.Regexp(t, pattern, report)
				}
			})
		}
	}
}
