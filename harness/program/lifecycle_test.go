package program

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/workloads"
)

// shaped is kv with every optional method. Node 1 starts first, and node 0 initializes itself from it.
type shaped struct {
	kv
	operator string
	change   func(node int, c *docker.Container)
}

func (shaped) Program() Program       { panic("no node uses the unnamed program") }
func (s shaped) ClientsEnv() []string { return []string{"OPERATOR=" + s.operator} }

func (shaped) NamedProgram(name string) (Program, error) {
	if name != "old" && name != "new" {
		return Program{}, errors.New("there is none")
	}
	return kv{}.Program(), nil
}

func (s shaped) Container(node int, _ []docker.Peer) docker.Container {
	c := docker.Container{
		Image: "old", Hostname: fmt.Sprint("db-", node), Ports: []int{80}, DataDir: "/data", WorkDir: "/srv",
		Env: map[string]string{"RELEASE": "v1"}, Ulimits: map[string]docker.Ulimit{"nofile": {Soft: 10, Hard: 50}},
		Variants: map[string]docker.Variant{
			harness.FirstStart: {Env: map[string]string{"MODE": "first"}},
			harness.Upgraded:   {Image: "new", Env: map[string]string{"RELEASE": "v2"}},
			"rescue":           {Env: map[string]string{"MODE": "rescue"}},
		},
	}
	if node == 0 {
		c.After, c.Init = []int{1}, []string{"init", "db-1", "n1", "seed"}
	} else {
		c.Aliases = []string{"Seed"}
	}
	if s.change != nil {
		s.change(node, &c)
	}
	return c
}

func (shaped) Roles(int) ([]harness.Role, error) {
	return []harness.Role{{Name: "db", Nodes: []int{0, 1}}}, nil
}
func (shaped) States() []string                                    { return []string{"rescue"} }
func (shaped) Actions() []harness.Action                           { return []harness.Action{{Name: "rescue"}} }
func (shaped) NodeReady(context.Context, harness.World, int) error { return errElsewhere }
func (shaped) Setup(context.Context, harness.World) error          { return errElsewhere }
func (shaped) Version(context.Context, harness.World, int) (string, error) {
	return "", errElsewhere
}
func (shaped) InState(context.Context, harness.World, int, string) (bool, error) {
	return false, errElsewhere
}
func (shaped) Act(context.Context, harness.World, string, int) (string, error) {
	return "", errElsewhere
}

// value waits until a node serves, and reads a key.
func (c cluster) value(node int, key string) string {
	c.t.Helper()
	require.NoError(c.t, c.Await(c.t.Context(), func(ctx context.Context) error { return c.awaitReady(ctx, node) }))
	value, err := c.get(node, key)
	require.NoError(c.t, err)
	return value
}

func (c cluster) act(name string, node int) string {
	c.t.Helper()
	evidence, err := c.System().(harness.Operable).Act(c.t.Context(), c.World, name, node)
	require.NoError(c.t, err)
	return evidence
}

func TestInitRunsOnceForEachDisk(t *testing.T) {
	c, ctx := start(t, Config{System: shaped{operator: "yes"}, Nodes: 2}), t.Context()
	initialized := c.value(0, "initialized")
	require.NotEmpty(t, initialized)
	require.Equal(t, "false", c.value(0, "scratch"), "Init's other changes are discarded")
	require.Contains(t, c.value(0, "descriptors"), "oo many open files")

	require.NoError(t, c.LosePower(ctx, []int{0}, harness.LoseUnsynced, time.Hour))
	require.NoError(t, c.Start(ctx, 0))
	require.Equal(t, initialized, c.value(0, "initialized"))

	require.NoError(t, c.Wipe(ctx, 0))
	require.NoError(t, c.Start(ctx, 0))
	require.Greater(t, c.value(0, "initialized"), initialized)
	require.Equal(t, "db-0 /srv v1 first", c.value(0, "whoami"))
	crashes, err := c.Crashes(ctx)
	require.NoError(t, err)
	require.Empty(t, crashes)

	require.NoError(t, errors.Join(c.Wipe(ctx, 0), c.Kill(ctx, 1, time.Hour)))
	require.ErrorContains(t, c.Start(ctx, 0), "node 0 exited with status 1 in init")
}

func TestExtraDataDirsOutliveInitAndVariants(t *testing.T) {
	extra := func(_ int, c *docker.Container) { c.ExtraDataDirs = []string{"/tmp"} }
	c := start(t, Config{System: shaped{operator: "yes", change: extra}, Nodes: 2})
	c.act(harness.Upgraded, 0)
	require.NotEmpty(t, c.value(0, "initialized"))
	require.Equal(t, "true", c.value(0, "scratch"))
}

func TestActionsStartVariants(t *testing.T) {
	c, ctx := start(t, Config{System: shaped{operator: "yes"}, Nodes: 2}), t.Context()
	require.Equal(t, "db-1 /srv v1 first", c.value(1, "whoami"))
	require.NoError(t, c.put(1, "key", "kept"))
	require.Equal(t, "up: false", c.act("restart", 1))
	require.Equal(t, "db-1 /srv v1", c.value(1, "whoami"))

	require.Equal(t, "false", c.value(1, "scratch"))
	c.act("restart", 1)
	require.Equal(t, "true", c.value(1, "scratch"))
	require.Equal(t, "ended by signal 15", c.act(harness.Upgraded, 1))
	require.Equal(t, "false", c.value(1, "scratch"), "another variant discards the files outside DataDir")

	c.act("rescue", 1)
	require.Equal(t, "db-1 /srv v2 rescue", c.value(1, "whoami"))
	for node, want := range []bool{false, true} {
		is, err := c.System().(harness.StateSystem).InState(ctx, c.World, node, "rescue")
		require.NoError(t, err)
		require.Equal(t, want, is)
	}
	c.act("restart", 1)
	require.Equal(t, "db-1 /srv v2", c.value(1, "whoami"))
	require.Equal(t, "kept", c.value(1, "key"))

	require.ErrorContains(t, c.StartVariant(ctx, 1, "rescue"), "stop it first")
	require.ErrorContains(t, c.StartVariant(ctx, 1, "other"), `no variant "other"`)
}

func TestRunSetsUpDurablyAndReadsVersions(t *testing.T) {
	c := start(t, Config{System: shaped{operator: "tables"}, Nodes: 2})
	result, err := harness.Run(t.Context(), harness.Test{
		Name: "shaped", System: c.System(), Clients: 1, OpTimeout: time.Second, Before: 20 * time.Millisecond, Settle: time.Millisecond,
		Workload: workloads.Register(workloads.RegisterOptions{Keys: 1, Rate: 100}),
	}, c.World, harness.Options{})
	require.NoError(t, err)
	require.Equal(t, []harness.NodeVersion{{Node: 0, Start: "db-0 /srv v1 first"}, {Node: 1, Start: "db-1 /srv v1 first"}}, result.Account.Versions)
	require.NoError(t, c.LosePower(t.Context(), []int{0}, harness.LoseUnsynced, time.Millisecond))
	require.Equal(t, "tables", c.value(0, "schema"))
}

func TestStartFailsClearly(t *testing.T) {
	testsize.Long(t)
	for want, s := range map[string]shaped{
		"commands cannot run inside a node": {operator: "commands"},
		"has a cycle":                       {change: func(node int, c *docker.Container) { c.After = []int{1 - node} }},
		`the program "odd" of kv`:           {change: func(_ int, c *docker.Container) { c.Image = "odd" }},
		"node 0 exited with status 1 in init": {operator: "yes", change: func(_ int, c *docker.Container) {
			c.After, c.Hostname = nil, ""
		}},
		"node 1 exited with status 1 before": {operator: "yes", change: func(_ int, c *docker.Container) { c.Cmd = []string{"no"} }},
	} {
		_, err := Start(t.Context(), Config{System: s, Nodes: 2})
		require.ErrorContains(t, err, want)
	}
}

func TestHashCoversEveryNamedProgram(t *testing.T) {
	testsize.Long(t)
	with, err := BuildFor(t.Context(), Config{System: shaped{}, Nodes: 2})
	require.NoError(t, err)
	without, err := BuildFor(t.Context(), Config{System: shaped{change: func(_ int, c *docker.Container) { c.Variants = nil }}, Nodes: 2})
	require.NoError(t, err)
	require.NotEqual(t, with.Nodes, without.Nodes)
}

func TestPlainSystemGainsOnlyNames(t *testing.T) {
	require.False(t, hasLifecycle(kv{}))
	require.IsType(t, clients{}, Clients(kv{}))
	c := start(t, Config{Nodes: 2})
	require.NoError(t, c.put(0, "key@n1", "by name"))
	require.Equal(t, "by name", c.value(1, "key"))
	require.ErrorContains(t, c.put(0, "key@n2", "nowhere"), "500")
}
