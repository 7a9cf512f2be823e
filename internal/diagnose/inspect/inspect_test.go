package inspect

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/program"
)

func regular(path string, inode uint64, text string) program.File {
	return program.File{Path: path, Inode: inode, Size: int64(len(text)), Data: map[int64][]byte{0: []byte(text)}}
}

func link(path, target string) program.File {
	return program.File{Path: path, Type: fs.ModeSymlink, Target: target}
}

func TestExport(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "written")
	files := []program.File{
		{Path: "/data", Type: fs.ModeDir},
		regular("/data/log", 1, "entry"),
		{Path: "/data/sparse", Size: 6, Data: map[int64][]byte{2: []byte("x")}},
		link("/data/absolute", "/data/log"), link("/data/above", "../../../data/log"), link("/data/root", "/.."),
	}
	require.NoError(t, exportTree(dir, files))
	for name, want := range map[string]string{"sparse": "\x00\x00x\x00\x00\x00", "absolute": "entry", "above": "entry", "root/data/log": "entry"} {
		got, err := os.ReadFile(filepath.Join(dir, "data", name))
		require.NoError(t, err)
		require.Equal(t, want, string(got), name)
	}
	require.ErrorIs(t, exportTree(dir, files), fs.ErrExist)
	require.ErrorContains(t, checkEmpty(dir), "is not empty")
	require.Error(t, checkEmpty(filepath.Join(dir, "data", "log")))
}

func TestExportStaysInside(t *testing.T) {
	for _, files := range [][]program.File{
		{regular("/../outside", 1, "x")},
		{link("/up", ".."), regular("/up/outside", 1, "x")},
		{link("/name", "../outside"), regular("/name", 1, "x")},
	} {
		parent := t.TempDir()
		_ = exportTree(filepath.Join(parent, "written"), files)
		entries, err := os.ReadDir(parent)
		require.NoError(t, err)
		require.Len(t, entries, 1, files)
	}
}

func TestFileTable(t *testing.T) {
	log, hosts := regular("/log", 1, "abcde"), regular("/hosts", 5, "x")
	moved := regular("/new", 8, "x")
	log.Unsynced, hosts.Provided = 2, true
	require.Equal(t, `  /cut   0 bytes  size not synced
  /log   5 bytes  2 not synced
  /meta  3 bytes  name not synced
  /ok    1 byte
  /new   1 byte   directory not synced
  /old   removed  removal not synced
  /tmp   removed  directory not synced
`, fileTable(&program.NodeState{
		Written: []program.File{regular("/cut", 7, ""), hosts, log, regular("/meta", 2, "new"), regular("/ok", 6, "x"), moved},
		Durable: []program.File{regular("/cut", 7, "x"), hosts, regular("/log", 1, "abc"), regular("/meta", 3, "old"), regular("/ok", 6, "x"), regular("/old", 4, ""), moved},
		Reordered: []program.File{regular("/cut", 7, "x"), hosts, regular("/log", 1, "abc"), regular("/ok", 6, "x"),
			regular("/old", 4, ""), regular("/tmp", 8, "x")},
	}))
}

func TestFirstDifference(t *testing.T) {
	stored := &history.History{Keys: []string{"k"}, Faults: []history.Fault{{Kind: "kill", Start: 15, End: 35}}, Ops: []history.Op{
		{Call: 10, Return: 40, F: history.Read, Outcome: history.OK, Out: 1},
		{Call: 20, Return: 30, F: history.Write, Outcome: history.OK, Arg: 1},
	}}
	for want, change := range map[int64]func(h *history.History){
		40: func(h *history.History) { h.Ops[0].Out = 2 },
		25: func(h *history.History) { h.Ops[0].Out, h.Ops[1].Return = 2, 25 },
		20: func(h *history.History) { h.Ops = h.Ops[:1] },
		10: func(h *history.History) { h.Ops[0].Node = 1 },
		15: func(h *history.History) { h.Faults = nil },
		0:  func(h *history.History) { h.Keys = []string{"k", "unused"} },
	} {
		replay := &history.History{Keys: stored.Keys, Faults: stored.Faults, Ops: slices.Clone(stored.Ops)}
		change(replay)
		differs := firstDifference(stored, replay)
		require.Equal(t, want, differs)
		require.False(t, (&Inspection{differs: differs, at: want}).Matches())
		require.Equal(t, want > 0, (&Inspection{differs: differs, at: want - 1}).Matches())
	}
}
