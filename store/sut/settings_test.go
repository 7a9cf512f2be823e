package sut

import (
	"net/netip"
	"reflect"
	"testing"
	"time"
	"unsafe"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/sim"
	storenode "github.com/assay-chaos/assay/store/node"
	"github.com/assay-chaos/assay/store/replica"
	"github.com/assay-chaos/assay/store/theory"
	"github.com/assay-chaos/assay/subject"
)

// Whatever field of a profile is changed, the nodes of both worlds are others: theory
// is told of the profile, and has to be told of what runs.
func TestEveryFieldReachesBothWorlds(t *testing.T) {
	describes := map[string]string{
		"Name":  "names it",
		"Claim": "is what people say of it",
		"Spare": "is how many nodes the cluster should have",
	}
	base, err := ProfileByName("abd")
	require.NoError(t, err)
	for i := range reflect.TypeFor[Profile]().NumField() {
		field := reflect.TypeFor[Profile]().Field(i)
		if !field.IsExported() || describes[field.Name] != "" {
			continue
		}
		changed := base
		differ(t, reflect.ValueOf(&changed).Elem().Field(i))
		require.NotEqual(t, inContainer(t, base), inContainer(t, changed), "%s does not reach the nodes in containers", field.Name)
		require.NotEqual(t, inSimulator(base), inSimulator(changed), "%s does not reach the simulated nodes", field.Name)
	}
}

// differ gives a field another value.
func differ(t *testing.T, v reflect.Value) {
	switch {
	case v.Kind() == reflect.Bool:
		v.SetBool(!v.Bool())
	case v.CanInt():
		v.SetInt(v.Int() + 1)
	case v.CanUint():
		v.SetUint((v.Uint() + 1) % 2)
	default:
		require.Fail(t, "no other value is known", "%v", v.Type())
	}
}

// inContainer is the configuration that a container's process reads from its flags.
func inContainer(t *testing.T, p Profile) storenode.Config {
	peers := make([]docker.Peer, 3)
	for i := range peers {
		peers[i] = docker.Peer{Node: i, Addr: netip.AddrFrom4([4]byte{10, 1, 2, byte(i)})}
	}
	var cfg storenode.Config
	flags := pflag.NewFlagSet("node", pflag.ContinueOnError)
	cfg.RegisterFlags(flags)
	require.NoError(t, flags.Parse(New(p).Container(0, peers).Cmd))
	return cfg
}

// inSimulator is what a simulated node is made of.
func inSimulator(p Profile) []any {
	core, fsync := p.simulated(0, 3)
	return []any{core, fsync}
}

// told is what theory is told of a setting, with three replicas of a key.
func told(t *testing.T, setting string, nodes int) theory.Setting {
	p, err := ProfileByName(setting)
	require.NoError(t, err)
	return p.For(3).Theory(nodes)
}

// deployed is the system of a setting as a run has it.
func deployed(set *subject.Setting, nodes int) *System {
	return set.In(subject.Deployment{Nodes: nodes, N: 3, OpTimeout: time.Second}).System.(*System)
}

// The cores that a simulated cluster is made of have the setting that theory speaks of.
func TestSimulatedNodesHaveTheSetting(t *testing.T) {
	const nodes = 5
	for _, set := range Subject().Settings {
		w, err := sim.New(sim.Config{System: deployed(&set, nodes), Nodes: nodes, Seed: 1})
		require.NoError(t, err)
		for i := range nodes {
			n := w.Node(i).(*node)
			core := (*replica.Config)(unsafe.Pointer(reflect.ValueOf(n.core).Elem().FieldByName("cfg").UnsafeAddr()))
			require.Equal(t, told(t, set.Name, nodes), theory.Setting{
				Nodes: core.Nodes, N: core.N, R: core.R, W: core.W, Agreed: core.Protocol == replica.CASPaxos,
				Logical: core.Stamps == replica.Logical, Causal: core.Stamps == replica.Causal, WriteBack: core.WriteBack, Fsync: n.fsync,
				AntiEntropy: core.AntiEntropy > 0, ReadRepair: core.ReadRepair != replica.ReadRepairOff, Scrub: core.Scrub > 0, Sloppy: core.Sloppy,
			}, "%s, node %d", set.Name, i)
		}
	}
}
