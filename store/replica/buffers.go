package replica

import "slices"

// extend lengthens a slice by one element, which the caller must set. Unlike append, it does not copy a
// large element twice, and it always doubles the capacity.
func extend[T any](s *[]T) *T {
	n := len(*s)
	if n == cap(*s) {
		*s = slices.Grow(*s, n+4)
	}
	*s = (*s)[:n+1]
	return &(*s)[n]
}

// reuse empties a slice and keeps its capacity. It releases what the elements refer to, except for the
// first few, which the next inputs overwrite.
func reuse[T any](s *[]T) {
	const few = 8
	if len(*s) > few {
		clear((*s)[few:])
	}
	*s = (*s)[:0]
}
