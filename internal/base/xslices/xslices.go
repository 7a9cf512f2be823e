// Package xslices has the operations on slices that the standard package slices lacks. A function that returns a new
// slice returns nil if that is empty.
package xslices

import (
	"cmp"
	"slices"
)

// AppendNew appends the values that s lacks. It never writes to the array of s, so s may be shared.
func AppendNew[S ~[]E, E comparable](s S, values ...E) S {
	for _, v := range values {
		if !slices.Contains(s, v) {
			s = append(slices.Clip(s), v)
		}
	}
	return s
}

// SortedSet returns a new slice with the distinct elements of some slices, in ascending order.
func SortedSet[E cmp.Ordered](all ...[]E) []E {
	set := slices.Concat(all...)
	slices.Sort(set)
	return slices.Compact(set)
}

// Map returns the result of f for each element.
func Map[E, R any](s []E, f func(E) R) (results []R) {
	for _, e := range s {
		results = append(results, f(e))
	}
	return results
}

// Strings converts the elements to plain strings.
func Strings[E ~string](s []E) []string {
	return Map(s, func(e E) string { return string(e) })
}

// Filter returns a new slice with the elements that match.
func Filter[S ~[]E, E any](s S, match func(E) bool) (kept S) {
	for _, e := range s {
		if match(e) {
			kept = append(kept, e)
		}
	}
	return kept
}

// Without returns a new slice with the elements that are none of some values.
func Without[S ~[]E, E comparable](s S, values ...E) S {
	return Filter(s, func(e E) bool { return !slices.Contains(values, e) })
}

// Intersect returns a new slice with the elements of s that other has too.
func Intersect[S ~[]E, E comparable](s, other S) S {
	return Filter(s, func(e E) bool { return slices.Contains(other, e) })
}

// MatchingFirst returns a new slice with the elements that match, followed by the others. Both keep their order.
func MatchingFirst[S ~[]E, E any](s S, match func(E) bool) S {
	return append(Filter(s, match), Filter(s, func(e E) bool { return !match(e) })...)
}

// Find returns the first element that matches, or the zero value.
func Find[E any](s []E, match func(E) bool) (none E) {
	if i := slices.IndexFunc(s, match); i >= 0 {
		return s[i]
	}
	return none
}

// FindOrAppend returns the address of the first element that matches. If there is none, it appends initial and returns
// the address of that. The address is valid until the slice grows again.
func FindOrAppend[S ~[]E, E any](s *S, initial E, match func(E) bool) *E {
	if i := slices.IndexFunc(*s, match); i >= 0 {
		return &(*s)[i]
	}

	*s = append(*s, initial)
	return &(*s)[len(*s)-1]
}

// GroupBy divides the elements into groups of equal keys. The groups are in the order of their first elements.
func GroupBy[S ~[]E, E any, K comparable](s S, key func(E) K) (groups []S) {
	positions := map[K]int{}
	for _, e := range s {
		k := key(e)
		if _, seen := positions[k]; !seen {
			positions[k] = len(groups)
			groups = append(groups, nil)
		}
		groups[positions[k]] = append(groups[positions[k]], e)
	}
	return groups
}

// Count returns the number of elements that match.
func Count[E any](s []E, match func(E) bool) (n int) {
	for _, e := range s {
		if match(e) {
			n++
		}
	}
	return n
}

// Sum adds up the result of f for each element.
func Sum[E any, N ~int | ~int64](s []E, f func(E) N) (sum N) {
	for _, e := range s {
		sum += f(e)
	}
	return sum
}

// Max returns the largest result of f for any element, but at least 0.
func Max[E any, N ~int | ~int64](s []E, f func(E) N) (most N) {
	for _, e := range s {
		most = max(most, f(e))
	}
	return most
}
