package simstore

import (
	"reflect"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/store/replica"
	"github.com/assay-chaos/assay/store/theory"
	"github.com/assay-chaos/assay/subject"
)

// The cores that a simulated cluster is made of have the setting that theory speaks of.
func TestSimulatedNodesHaveTheSetting(t *testing.T) {
	const nodes = 5
	for _, set := range Subject().Settings {
		p, err := ProfileByName(set.Name)
		require.NoError(t, err)
		system := set.In(subject.Deployment{Nodes: nodes, N: 3, OpTimeout: time.Second}).System.(*System)
		w, err := sim.New(sim.Config{System: system, Nodes: nodes, Seed: 1})
		require.NoError(t, err)
		for i := range nodes {
			n := w.Node(i).(*node)
			core := (*replica.Config)(unsafe.Pointer(reflect.ValueOf(n.core).Elem().FieldByName("cfg").UnsafeAddr()))
			require.Equal(t, p.For(3).Theory(nodes), theory.Setting{
				Nodes: core.Nodes, N: core.N, R: core.R, W: core.W, Agreed: core.Protocol == replica.CASPaxos,
				Logical: core.Stamps == replica.Logical, Causal: core.Stamps == replica.Causal, WriteBack: core.WriteBack, Fsync: n.fsync,
				AntiEntropy: core.AntiEntropy > 0, ReadRepair: core.ReadRepair != replica.ReadRepairOff, Scrub: core.Scrub > 0, Sloppy: core.Sloppy,
			}, "%s, node %d", set.Name, i)
		}
	}
}
