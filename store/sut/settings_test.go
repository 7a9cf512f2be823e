package sut

import (
	"net/netip"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/simstore"
	storenode "github.com/assay-chaos/assay/store/node"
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
	case v.Kind() == reflect.String:
		v.SetString(v.String() + "x")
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
	return []any{p.simulated().Core(0, 3), p.simulated().Fsync}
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

// varied returns the profile of a setting with variations, on a cluster whose nodes hold all keys.
func varied(t *testing.T, setting string, nodes int, with ...string) Profile {
	settings := Subject().Settings
	i := slices.IndexFunc(settings, func(s subject.Setting) bool { return s.Name == setting })
	d := settings[i].In(subject.Deployment{Nodes: nodes, OpTimeout: time.Second, With: with})
	require.NoError(t, d.Unfit)
	return d.System.(*System).Profile()
}

// A real node resolves the flags of its keyspaces to the rules that a simulated node is given.
func TestKeyspacesAreTheSameInBothWorlds(t *testing.T) {
	for _, name := range Subject().Names() {
		p := varied(t, name, 3, "keyspaces")
		cfg := inContainer(t, p)
		core := cfg.Core()
		core.Addrs = nil
		require.NotEmpty(t, core.Keyspaces)
		require.Equal(t, p.simulated().Core(0, 3), core, name)
	}
}

func TestConversionsKeepEveryField(t *testing.T) {
	require.Equal(t, reflect.TypeFor[simstore.Profile]().NumField(), reflect.TypeFor[Profile]().NumField())

	base := varied(t, "abd", 3, "keyspaces")
	require.Equal(t, base, profileOf(base.simulated()))
	for field := range reflect.TypeFor[Profile]().Fields() {
		if !field.IsExported() {
			continue
		}
		changed := base
		value := reflect.ValueOf(&changed).Elem().FieldByName(field.Name)
		differ(t, value)
		require.Equal(t, value.Interface(), reflect.ValueOf(changed.simulated()).FieldByName(field.Name).Interface())
		require.Equal(t, changed, profileOf(changed.simulated()), field.Name)
	}
}

// The worlds find optional abilities by their methods, so one that is not forwarded would be lost silently.
func TestSystemForwardsEveryMethod(t *testing.T) {
	for method := range reflect.TypeFor[*simstore.System]().Methods() {
		_, ok := reflect.TypeFor[*System]().MethodByName(method.Name)
		require.True(t, ok, method.Name)
	}
}
