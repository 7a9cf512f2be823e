//go:build !wasip1

package docker

import (
	"io/fs"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestValidateCluster(t *testing.T) {
	for _, c := range []struct {
		nodes [4]Container // the last is a spare
		want  string
	}{
		{[4]Container{{Hostname: "n0", After: []int{1, 2}}, {Hostname: "db_1.a-b", After: []int{2}}, {Ulimits: map[string]Ulimit{"memlock": {1, -1}}}, {After: []int{0}}}, ""},
		{[4]Container{{After: []int{-1}}}, "node 0: the field After lists node -1"},
		{[4]Container{{}, {After: []int{3}}}, "node 1: the field After lists node 3: use the initial nodes, 0 to 2"},
		{[4]Container{{After: []int{0}}}, "cycle: node 0 after node 0"},
		{[4]Container{{After: []int{1}}, {After: []int{2}}, {After: []int{1}}}, "cycle: node 1 after node 2 after node 1"},
		{[4]Container{{Hostname: "n3"}}, ""},
		{[4]Container{{Hostname: "db"}, {Hostname: "DB"}}, `"DB" is already a name of node 0`},
		{[4]Container{{Hostname: "a\n1.2.3.4 b"}}, "hostname is"},
		{[4]Container{{Hostname: "localhost"}}, "hostname is"},
		{[4]Container{{Hostname: "10.1"}}, "hostname is"},
		{[4]Container{{Hostname: strings.Repeat("a", 64)}}, "hostname is"},
		{[4]Container{{Init: []string{"initdb"}}}, "init is set without a data directory"},
		{[4]Container{{Init: []string{""}, DataDir: "/data"}}, "init begins with an empty string"},
		{[4]Container{{Variants: map[string]Variant{"": {}}}}, "variants has an empty name"},
		{[4]Container{{ShmSize: -1}}, "shm-size is -1"},
		{[4]Container{{WorkDir: "data"}}, `workdir is "data"`},
		{[4]Container{{Ulimits: map[string]Ulimit{"files": {}}}}, `unknown name "files"`},
		{[4]Container{{Ulimits: map[string]Ulimit{"nofile": {-1, 5}}}}, "soft limit -1 and the hard limit 5"},
		{[4]Container{{Ulimits: map[string]Ulimit{"nofile": {1, -2}}}}, "hard limit -2"},
	} {
		for i := range c.nodes {
			c.nodes[i].Ports = []int{1}
		}
		if err := ValidateCluster(c.nodes[:], 3); c.want == "" {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, c.want)
		}
	}
}

func TestDeclaredNamesWin(t *testing.T) {
	nodes := []Container{{Hostname: "n1"}, {Hostname: "db", Aliases: []string{"N2"}}, {}, {}}
	for i, want := range [][]string{{"n1", "n0"}, {"db", "N2"}, {"node2"}, {"n3"}} {
		require.Equal(t, want, hostNames(nodes, i))
	}
}

func TestVariantsApplyInOrder(t *testing.T) {
	n := &node{run: Container{Image: "old", Cmd: []string{"join"}, Env: map[string]string{"A": "base", "B": "base"}, Variants: map[string]Variant{
		harness.FirstStart: {Cmd: []string{"bootstrap"}},
		harness.Upgraded:   {Image: "new", Env: map[string]string{"A": "upgraded"}},
		"rescue":           {Env: map[string]string{"A": "rescue"}},
	}}}
	require.Equal(t, []string{harness.FirstStart}, n.nextVariants(""))
	require.Equal(t, []string{harness.Upgraded, harness.FirstStart}, n.nextVariants(harness.Upgraded))
	n.started = true
	require.Empty(t, n.nextVariants(""))
	n.upgraded = true
	c := n.run.With(n.nextVariants("rescue")...)
	require.Equal(t, "new", c.Image)
	require.Equal(t, []string{"join"}, c.Cmd)
	require.Equal(t, map[string]string{"A": "rescue", "B": "base"}, c.Env)
	require.Equal(t, "base", n.run.Env["A"])
	require.Equal(t, []string{"new", "old"}, imageNames(n))
}

func TestDataDirBelongsToTheUser(t *testing.T) {
	img := withDirectories(Image{User: "db", Files: []File{
		{Path: "/etc/passwd", Data: []byte("db:x:70:71::/:\n")},
		{Path: "/listed", Mode: fs.ModeDir | 0o750},
	}}, []Container{
		{DataDir: "/named/"}, {DataDir: "/named", User: "70"}, {DataDir: "/listed", User: "5:6"},
		{DataDir: "/shared", User: "1"}, {DataDir: "/shared", User: "2"}, {DataDir: "/shared", User: "1"},
	})
	for _, want := range []File{
		{Path: "/tmp", Mode: fs.ModeDir | fs.ModeSticky | 0o777},
		{Path: "/named", Mode: fs.ModeDir | 0o700, UID: 70, GID: 71},
		{Path: "/listed", Mode: fs.ModeDir | 0o750, UID: 5, GID: 6},
		{Path: "/shared", Mode: fs.ModeDir | 0o777},
	} {
		got, _ := lastFile(img.Files, want.Path)
		require.Equal(t, want, got)
	}
}
