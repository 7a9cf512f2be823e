//go:build unix

package gauntlet

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// A space is a set of combinations, each of which has one value of every dimension. No two dimensions have a value in
// common.
type space struct {
	dimensions [][]string
	// conflict reports whether a excludes b. It need not be symmetric.
	conflict func(a, b string) bool
}

// A pair has values of two dimensions, in the order of those.
type pair struct {
	dimensions [2]int
	values     [2]string
}

func (s space) compatible(a, b string) bool { return !s.conflict(a, b) && !s.conflict(b, a) }

func pairsOf(combination []string) (all []pair) {
	for j, b := range combination {
		for i, a := range combination[:j] {
			all = append(all, pair{[2]int{i, j}, [2]string{a, b}})
		}
	}
	return all
}

// pairs returns each two values that do not conflict.
func (s space) pairs() (all []pair) {
	for j, second := range s.dimensions {
		for i, first := range s.dimensions[:j] {
			for _, a := range first {
				for _, b := range second {
					if s.compatible(a, b) {
						all = append(all, pair{[2]int{i, j}, [2]string{a, b}})
					}
				}
			}
		}
	}
	return all
}

// allPairs selects combinations until they have every pair that any combination has. Each adds many new pairs, so a
// prefix is a varied sample.
func (s space) allPairs(seed uint64) (selected [][]string) {
	random := rand.New(rand.NewPCG(seed, 0))
	pairs := s.pairs()
	random.Shuffle(len(pairs), func(i, j int) { pairs[i], pairs[j] = pairs[j], pairs[i] })

	covered := map[pair]bool{}
	for _, p := range pairs {
		if covered[p] {
			continue
		}

		combination := make([]string, len(s.dimensions))
		combination[p.dimensions[0]] = p.values[0]
		combination[p.dimensions[1]] = p.values[1]
		if !s.complete(combination, random, covered) {
			continue // A third dimension has no value that suits both.
		}

		selected = append(selected, combination)
		for _, added := range pairsOf(combination) {
			covered[added] = true
		}
	}
	return selected
}

// complete fills the empty places of a combination, if that is possible. It prefers values that add new pairs.
func (s space) complete(combination []string, random *rand.Rand, covered map[pair]bool) bool {
	next := slices.Index(combination, "")
	if next < 0 {
		return true
	}

	gain := map[string]int{}
	var candidates []string
	for _, value := range s.dimensions[next] {
		if !slices.ContainsFunc(combination, func(other string) bool { return other != "" && !s.compatible(value, other) }) {
			candidates = append(candidates, value)
			gain[value] = newPairs(combination, next, value, covered)
		}
	}
	random.Shuffle(len(candidates), func(i, j int) { candidates[i], candidates[j] = candidates[j], candidates[i] })
	slices.SortStableFunc(candidates, func(a, b string) int { return gain[b] - gain[a] })

	for _, value := range candidates {
		combination[next] = value
		if s.complete(combination, random, covered) {
			return true
		}
	}
	combination[next] = ""
	return false
}

// newPairs counts the pairs that a value would add to an incomplete combination.
func newPairs(combination []string, at int, value string, covered map[pair]bool) (count int) {
	for i, other := range combination {
		p := pair{[2]int{i, at}, [2]string{other, value}}
		if i > at {
			p = pair{[2]int{at, i}, [2]string{value, other}}
		}
		if other != "" && !covered[p] {
			count++
		}
	}
	return count
}

func TestAllPairsAreSelected(t *testing.T) {
	s := space{
		dimensions: [][]string{{"a1", "a2", "a3"}, {"b1", "b2", "b3"}, {"c1", "c2"}, {"d1", "d2", "d3"}},
		// No value of the third dimension suits both a1 and b1.
		conflict: func(a, b string) bool { return a+b == "a1c1" || a+b == "c2b1" },
	}
	impossible := pair{[2]int{0, 1}, [2]string{"a1", "b1"}}
	want := slices.DeleteFunc(s.pairs(), func(p pair) bool { return p == impossible })

	var got []pair
	selected := s.allPairs(*pairsSeed)
	for _, combination := range selected {
		got = append(got, pairsOf(combination)...)
	}

	require.Subset(t, got, want)
	require.Subset(t, want, got)
	require.Less(t, len(selected), 3*3*2*3/3)
}
