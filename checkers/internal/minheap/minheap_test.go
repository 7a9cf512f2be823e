package minheap

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPopReturnsTheLeastItem(t *testing.T) {
	h := Heap[int]{Items: []int{5, 2, 8}, Less: func(a, b *int) bool { return *a < *b }}
	h.Init()
	require.Equal(t, 2, h.Pop())

	h.Push(6)
	h.Push(1)
	var popped []int
	for len(h.Items) > 0 {
		popped = append(popped, h.Pop())
	}
	require.Equal(t, []int{1, 5, 6, 8}, popped)
}
