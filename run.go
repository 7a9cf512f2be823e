//go:build !wasip1

package assay

import (
	"testing"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/cli"
	"github.com/assay-chaos/assay/internal/gotest"
	"github.com/assay-chaos/assay/internal/gotest/script"
)

// Main runs the assay command for the given subjects, of which the first is the default. It does
// not return.
func Main(subjects ...*Subject) {
	program := cli.Program{Subjects: subjects}
	program.Main()
}

// Test runs a workload on a subject under faults. It fails if a promise is broken, or if more than
// one ordinary run in four is undecided. The empty workload is the subject's default.
//
// Ordinary runs have faults at random times. Aimed runs, of which -short omits most, also attack each promise
// with the loads and faults that expose known classes of bug; see docs/how-to/go-tests.md.
//
// A server gets most of the load of an ordinary run in bursts around each fault, unless the test chooses its faults
// or its rate, or expects a violation. The rate is higher if a claim of durability is not promised under kill, because
// such a store may buffer its writes.
//
// These flags of go test apply to every such test: -assay.seed, -assay.runs, -assay.for,
// -assay.jobs, -assay.duration, -assay.world, -assay.nemesis, -assay.setting, -assay.claims,
// -assay.checker, -assay.recover-within, -assay.start-timeout, -assay.twice, -assay.details and -assay.out.
//
// A test runs in the first of the worlds sim, program and docker that the setting supports;
// [Worlds] chooses others. Containers need the build tag chaos. The tag does not move a test into
// containers, unless the test's file is built only with the tag.
func Test(t *testing.T, s *Subject, workload string, options ...Option) {
	t.Helper()
	gotest.Run(t, s, workload, options...)
}

// Hunt is like [Test], but searches for a failure: each run draws its own faults, cluster and
// load. [Nemesis] lists the faults to draw from. A hunt
// makes 300 runs in parallel, 150 in the program world, and 5 in turn in docker or local, unless
// -assay.runs or -assay.for is set. If it holds, it logs how much it may have missed.
// It rejects -assay.twice. See docs/how-to/hunt.md.
func Hunt(t *testing.T, s *Subject, workload string, options ...Option) {
	t.Helper()
	gotest.Hunt(t, s, workload, options...)
}

// Script is like [Test], but the script chooses the operations and faults; see [Cluster]. When it returns, assay heals
// the remaining faults, runs the workload to check recovery, and checks what the setting promises under the
// script's faults. The test also fails if a fault cannot be injected, or if more than one run in four has no
// acknowledged write or has an unverified fault.
//
// The script is called once for each seed, and again if a fault needs the cluster to be started differently, so it
// should keep no state between calls. Assertions on t work as usual. In a simulated world the script runs under
// testing/synctest, so time.Sleep and require.Eventually wait on the world's time. The flags -assay.nemesis and
// -assay.jobs do not apply. See docs/how-to/scripts.md.
//
// Up to 100 operations can be pending. While other faults remain, a healing waits at most 10 s for restarted nodes.
func Script(t *testing.T, s *Subject, steps func(*Cluster), options ...Option) {
	t.Helper()
	gotest.Script(t, s, func(session *script.Session) { steps(&Cluster{session}) }, options...)
}

// Option configures a [Test], a [Script] or a [Hunt].
type Option = gotest.Option

// Workload chooses the workload of a [Script]. The default is register, if the subject has it. The operations of a
// [Node] need register or cas-register.
func Workload(name string) Option { return gotest.Workload(name) }

// Nemesis chooses the faults, in the syntax of --nemesis: "partition,kill:one",
// "kill:leader@3x,survivable", "none" or "all". The default is the setting's Nemesis, or else
// "partition,kill,power,pause" and the subject's actions. That list and "all" omit faults that do not
// apply to the setting, or that the world cannot inject. In docker and local they have power if the nodes
// have data directories, the setting promises durability, and the machine can mount faulty disks.
//
// Aimed runs stay within the listed kinds. Without any list, they also have slow links, clock skew and disk errors.
func Nemesis(list string) Option { return gotest.Nemesis(list) }

// In chooses a setting by name. The default is the first setting that shows the workload, or else
// the last one.
func In(setting string) Option { return gotest.In(setting) }

// Nodes sets the size of the cluster. The default is the setting's Nodes, or else three.
func Nodes(n int) Option { return gotest.Nodes(n) }

// Zones places the nodes and clients in zones, in the syntax of --zones: "east,west,rtt=40ms". The
// default is the setting's Zones. See docs/reference/worlds.md.
func Zones(list string) Option { return gotest.Zones(list) }

// Quorums chooses N/R/W, as in "3/1/1" or "5/quorum/all". The default is the setting's Quorums. The cluster
// grows to N nodes if it has fewer, and the test checks the promises whose rules these numbers satisfy.
func Quorums(sizes string) Option { return gotest.Quorums(sizes) }

// Claims chooses what the test checks, as in "linearizable" or "no-stale-read,converges". These claims must hold
// whether or not the setting promises them. The default is its promises, and -assay.claims takes precedence.
func Claims(list string) Option { return gotest.Claims(list) }

// Breaks inverts the test: it passes only if some run breaks the claim. Use it to show that a
// known bug is found, and therefore that the test can fail. A crash or a failed assertion that it does
// not name still fails the test. A [Script] then omits its recovery workload, unless the claim is recovers.
func Breaks(claim checkers.Claim) Option { return gotest.Breaks(claim) }

// Worlds chooses where the test runs: "sim", "program", "docker" or "local". The test must pass in
// each. The last two need the build tag chaos, and a test with no remaining world is skipped. A
// [Hunt] uses the first world.
func Worlds(names ...string) Option { return gotest.Worlds(names...) }

// ScenarioFile names a YAML file of scenarios with which a [Hunt] starts; see
// docs/reference/scenarios.md. A [Test] has no scenarios.
func ScenarioFile(path string) Option { return gotest.ScenarioFile(path) }

// Checker chooses the checker of linearizability: "both", "assay" or "porcupine". By default assay's
// algorithms decide and Porcupine checks each key as well, or in a [Hunt] a sample of the keys. The test
// fails if the two disagree.
func Checker(engine checkers.Engine) Option { return gotest.Checker(engine) }
