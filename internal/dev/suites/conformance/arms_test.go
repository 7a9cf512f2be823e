package conformance

import (
	"context"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/nemesis"
)

// An arm is a world that the tests run in.
type arm struct {
	name  string
	real  bool // time, processes and kernel
	start func(ctx context.Context, c cluster) (harness.World, error)
	// sample are the variants that it runs for without the tag nightly; nil: all.
	sample []string
	// sequences is how many TestOverlaps tries without that tag.
	sequences uint64
}

// cluster is what an arm is to start.
type cluster struct {
	nodes, spares int
	seed          uint64
	needs         []harness.Capability
}

// clusterFor returns a cluster of so many nodes for some faults.
func clusterFor(nodes int, seed uint64, episodes []harness.Episode) cluster {
	c := cluster{nodes: nodes, spares: nemesis.Spares(nodes, episodes), seed: seed}
	for _, e := range episodes {
		c.needs = append(c.needs, nemesis.SpecOf(e.Fault).Needs())
	}
	return c
}

// The build tags add to arms, and set nightly.
var (
	arms    = []arm{{name: "sim", start: startSim, sequences: 50}, {name: "program", start: startProgram, sequences: 5}}
	nightly bool
)

func startSim(_ context.Context, c cluster) (harness.World, error) {
	return sim.New(sim.Config{System: system{}, Nodes: c.nodes, Spares: c.spares, Seed: c.seed, Net: sim.NetConfig{MayDuplicate: true}})
}

func startProgram(ctx context.Context, c cluster) (harness.World, error) {
	return program.Start(ctx, program.Config{System: system{}, Nodes: c.nodes, Spares: c.spares, Seed: c.seed})
}

// skipIfLong leaves only the simulator at the quick size. The other arms build a program.
func (a arm) skipIfLong(t *testing.T) {
	if a.name != "sim" {
		testsize.Long(t)
	}
}

// needs skips the test if this machine cannot run the cluster.
func (a arm) needs(t *testing.T, c cluster) {
	if a.real {
		faulty := slices.ContainsFunc(c.needs, node.NeedsFaultyDisks)
		need.World(t, need.Cluster{Local: a.name == "local", FaultyDisks: faulty})
	}
}

// open starts a world that lasts as long as the test.
func (a arm) open(t *testing.T, c cluster) harness.World {
	a.skipIfLong(t)
	a.needs(t, c)
	ctx := context.WithoutCancel(t.Context())
	w, err := a.start(ctx, c)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, w.Close(ctx)) })
	return w
}

func (a arm) can(v variant) bool { return !slices.Contains(v.refusedBy, a.name) }

func (a arm) samples(v variant) bool {
	return nightly || a.sample == nil || slices.Contains(a.sample, v.spec)
}

// leads reports whether it is the first arm, and so the cheapest, that can do a variant.
// With the tag nightly all that can do it lead.
func (a arm) leads(v variant) bool {
	return a.can(v) && a.samples(v) && (nightly || arms[slices.IndexFunc(arms, func(a arm) bool { return a.can(v) })].name == a.name)
}

// forEach runs a subtest for each pair of arm and variant that is chosen.
func forEach(t *testing.T, chosen func(arm, variant) bool, test func(*testing.T, arm, variant)) {
	for _, a := range arms {
		for _, v := range variants {
			if chosen(a, v) {
				t.Run(a.name+"/"+v.spec, func(t *testing.T) {
					a.skipIfLong(t)
					test(t, a, v)
				})
			}
		}
	}
}
