package stacks

import (
	"testing"

	"github.com/stretchr/testify/require"
)

var (
	lock  = Frame{"sync.(*Mutex).Lock", "/go/src/sync/mutex.go", 46, Standard}
	step  = Frame{"example.com/raft.(*node).Step", "/mod/raft/node.go", 7, Dependency}
	apply = Frame{"main.apply", "/src/main.go", 12, Own}
)

func TestGrouped(t *testing.T) {
	groups := Grouped([]Goroutine{
		{ID: 1, State: "sync.Mutex.Lock", Stack: Stack{lock}},
		{ID: 2, State: "select", Stack: Stack{step}},
		{ID: 3, State: "IO wait", Stack: Stack{apply}},
		{ID: 4, State: "select", Stack: Stack{apply}},
		{ID: 5, State: "select", Stack: Stack{step, apply}, CreatedBy: apply, Parent: 1},
		{ID: 6, State: "select", Stack: Stack{step, apply}, CreatedBy: apply, Parent: 2},
		{ID: 7, State: "sync.Mutex.Lock", Stack: Stack{lock, apply}},
	})
	var ids [][]uint64
	for _, g := range groups {
		ids = append(ids, g.IDs)
	}
	require.Equal(t, [][]uint64{{7}, {5, 6}, {4}, {3}, {2}, {1}}, ids)
	require.Equal(t, `2 goroutines [select]: 5 6
example.com/raft.(*node).Step(...)
	/mod/raft/node.go:7
main.apply(...)
	/src/main.go:12
created by main.apply
	/src/main.go:12
`, groups[1].String())
}

func TestMainFrames(t *testing.T) {
	require.Equal(t, Stack{step, apply}, Stack{lock, step, step, step, apply}.Main(2))
	require.Equal(t, Stack{lock}, Stack{lock, lock}.Main(1))
	require.Empty(t, Stack(nil).Main(2))
	require.Equal(t, "raft.(*node).Step (node.go:7)", step.Brief())
	require.Equal(t, "raft/v3.run (node.go:1)", Frame{Function: "go.etcd.io/raft/v3.run", File: `C:\raft\node.go`, Line: 1}.Brief())
}

func TestForeignTextIsPrintable(t *testing.T) {
	f := Frame{Function: "a\x1b[2J", File: "b\nc"}
	g := Goroutine{State: "\x1b", Stack: Stack{f}, CreatedBy: f}
	require.NotContains(t, g.String()+f.Brief(), "\x1b")
	require.NotContains(t, g.String()+f.Brief(), "b\nc")
}
