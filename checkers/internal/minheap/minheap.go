// Package minheap is a typed priority queue on top of [container/heap].
package minheap

import (
	"container/heap"
	"slices"
)

// Heap is a priority queue. The order of equal items depends only on the sequence of calls.
type Heap[T any] struct {
	// Items has the least item first. After changing it directly, call [Heap.Init].
	Items []T
	Less  func(a, b *T) bool
}

// Init establishes the heap's order in O(n).
func (h *Heap[T]) Init() { heap.Init(adapter[T]{h}) }

// Push adds an item.
func (h *Heap[T]) Push(item T) { heap.Push(adapter[T]{h}, item) }

// Pop removes and returns the least item. The heap must not be empty.
func (h *Heap[T]) Pop() T { return heap.Pop(adapter[T]{h}).(T) }

// adapter implements [heap.Interface].
type adapter[T any] struct{ *Heap[T] }

func (a adapter[T]) Len() int { return len(a.Items) }

func (a adapter[T]) Less(i, j int) bool { return a.Heap.Less(&a.Items[i], &a.Items[j]) }

func (a adapter[T]) Swap(i, j int) { a.Items[i], a.Items[j] = a.Items[j], a.Items[i] }

func (a adapter[T]) Push(item any) { a.Items = append(a.Items, item.(T)) }

func (a adapter[T]) Pop() any {
	last := len(a.Items) - 1
	item := a.Items[last]
	a.Items = slices.Delete(a.Items, last, last+1)
	return item
}
