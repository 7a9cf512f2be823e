//go:build !wasip1

package assay

import (
	"testing"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/cli"
	"github.com/assay-chaos/assay/internal/gotest"
)

// Main is the whole command over some subjects, the usual one first. It does not return.
func Main(subjects ...*Subject) {
	program := cli.Program{Subjects: subjects}
	program.Main()
}

// Test runs a workload on a subject under faults, and fails the test where a claim is
// broken or could not be decided. workload is one of the subject's; "" is the usual one.
//
// Flags of go test change every such test: -assay.seed, -assay.runs, -assay.for,
// -assay.duration, -assay.world, -assay.nemesis, -assay.setting, -assay.claims,
// -assay.twice and -assay.out.
//
// A test runs in the first world that the setting supports: the simulator, the world of programs,
// or containers. [Worlds] chooses others. Containers are started only with the build tag chaos.
// The tag does not move a test into containers, unless the test's file is built only with the tag.
func Test(t *testing.T, s *Subject, workload string, options ...Option) {
	t.Helper()
	gotest.Run(t, s, workload, options...)
}

// Hunt is [Test] as a search, in a simulated world: each run has its own faults, cluster and
// load, and those that showed something rare are mutated. [Nemesis] lists the faults to choose
// among. It makes 300 runs, or 30 of whole programs, unless -assay.runs or -assay.for say otherwise;
// they go on in parallel. A hunt that holds logs how much it may have missed. See docs/hunt.md.
func Hunt(t *testing.T, s *Subject, workload string, options ...Option) {
	t.Helper()
	gotest.Hunt(t, s, workload, options...)
}

// Option changes a [Test] or a [Hunt].
type Option = gotest.Option

// Nemesis chooses the faults, as a list such as "partition,kill:one"; "none" for none, and
// "all" for every usual kind. The default is "partition,kill,power,pause". Both leave
// out what the setting cannot feel, and in containers what cannot be done there or needs FUSE.
// The list is that of --nemesis, with its targets, times and limits: "kill:leader@3x,survivable".
func Nemesis(list string) Option { return gotest.Nemesis(list) }

// In chooses one of the subject's settings by name. The default is the one that is usual
// for the workload, or else the last, which is the strongest.
func In(setting string) Option { return gotest.In(setting) }

// Nodes chooses how many nodes the cluster has. The default is three.
func Nodes(n int) Option { return gotest.Nodes(n) }

// Breaks turns the test round: it fails unless one of the runs breaks the claim. It shows
// that a flaw which is known is found, and that the test can fail at all.
func Breaks(claim checkers.Claim) Option { return gotest.Breaks(claim) }

// Worlds chooses where the test runs: "sim", "program", "docker" or "local". It has to pass in each.
// The last two are left out without the build tag chaos, and a test with no world left is skipped.
// A [Hunt] uses the first.
func Worlds(names ...string) Option { return gotest.Worlds(names...) }
