//go:build !wasip1

package realworld

import (
	"io/fs"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
)

func TestDeclaredNamesWin(t *testing.T) {
	nodes := []node.Container{{Hostname: "n1"}, {Hostname: "db", Aliases: []string{"N2"}}, {}, {}}
	for i, want := range [][]string{{"n1", "n0"}, {"db", "N2"}, {"node2"}, {"n3"}} {
		require.Equal(t, want, hostNames(nodes, i))
	}
}

func TestVariantsApplyInOrder(t *testing.T) {
	n := &member{run: node.Container{Image: "old", Cmd: []string{"join"}, Env: map[string]string{"A": "base", "B": "base"}, Variants: map[string]node.Variant{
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
	img := withDirectories(node.Image{User: "db", Files: []node.File{
		{Path: "/etc/passwd", Data: []byte("db:x:70:71::/:\n")},
		{Path: "/listed", Mode: fs.ModeDir | 0o750},
	}}, []node.Container{
		{DataDir: "/named/"}, {DataDir: "/named", User: "70"}, {DataDir: "/listed", User: "5:6"},
		{DataDir: "/shared", User: "1"}, {DataDir: "/shared", User: "2"}, {DataDir: "/shared", User: "1"},
	})
	for _, want := range []node.File{
		{Path: "/tmp", Mode: fs.ModeDir | fs.ModeSticky | 0o777},
		{Path: "/named", Mode: fs.ModeDir | 0o700, UID: 70, GID: 71},
		{Path: "/listed", Mode: fs.ModeDir | 0o750, UID: 5, GID: 6},
		{Path: "/shared", Mode: fs.ModeDir | 0o777},
	} {
		got, _ := lastFile(img.Files, want.Path)
		require.Equal(t, want, got)
	}
}

// The same code is the world local, whose user has asked for no Docker.
func TestRefusalsNameNoEngine(t *testing.T) {
	for _, c := range []harness.Capability{harness.CanSkewTimers, "levitate"} {
		require.NotRegexp(t, "docker|engine", new(World).Supports(c).Error())
	}
}

func TestImageMayFill(t *testing.T) {
	c, seed := node.Container{DataDir: "/data/"}, []node.File{{Path: "/data/seed"}}
	require.False(t, mayFill(node.Image{Files: []node.File{{Path: "/database"}}}, c))
	require.True(t, mayFill(node.Image{Ref: "etcd"}, c))
	require.True(t, mayFill(node.Image{Files: seed}, c))
	require.True(t, mayFill(node.Image{}, node.Container{DataDir: "/data", Files: seed}))
}

func TestJoinedLogBeginsANewLine(t *testing.T) {
	for _, first := range []string{"a", "a\n"} {
		require.Equal(t, "a\nb\n", string(joinLogs([]byte(first), []byte("b\n"))))
	}
}
