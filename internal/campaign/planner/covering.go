package planner

import (
	"math/rand/v2"
)

// A Factor is one independent choice of a run. It has the probability of each of its levels.
type Factor []float64

// FactorOf returns the factor whose levels are the indexes of a list. Equal elements share the level of the first.
func FactorOf[T comparable](list []T) Factor {
	f, first := make(Factor, len(list)), map[T]int{}
	for i, element := range list {
		if _, seen := first[element]; !seen {
			first[element] = i
		}
		f[first[element]] += 1 / float64(len(list))
	}
	return f
}

// rowsPerArray is the number of rows after which a new array begins. It bounds the cost of a row.
const rowsPerArray = 48

// Combination returns a level of each factor for the run with some turn, counted from 0. Successive turns are the rows
// of a covering array: each pair of levels occurs about as often as its probability says, without the long gaps of
// random choices. A row depends only on the arguments.
//
// Source: Cohen, Dalal, Fredman, Patton, The AETG system, IEEE TSE 1997.
func Combination(factors []Factor, seed uint64, turn int) []int {
	a := array{factors: factors, rng: rand.New(rand.NewPCG(seed, uint64(turn/rowsPerArray)))}
	for range turn%rowsPerArray + 1 {
		a.addRow()
	}
	return a.rows[len(a.rows)-1]
}

type array struct {
	factors []Factor
	rng     *rand.Rand
	rows    [][]int
}

// addRow decides the factors in random order. Each gets the level that is furthest below its share among the earlier
// rows, where a row weighs more for each decided factor in which it equals the new one.
func (a *array) addRow() {
	row, agreements := make([]int, len(a.factors)), make([]int, len(a.rows))
	for _, i := range a.rng.Perm(len(a.factors)) {
		used := make([]int, len(a.factors[i]))
		for r, earlier := range a.rows {
			used[earlier[i]] += (1 + agreements[r]) * (1 + agreements[r])
		}
		row[i] = a.leastUsed(a.factors[i], used)
		for r, earlier := range a.rows {
			if earlier[i] == row[i] && a.factors[i][row[i]] < 1 {
				agreements[r]++
			}
		}
	}
	a.rows = append(a.rows, row)
}

// leastUsed returns the level with the least use for its probability. Unused levels are drawn by their probability.
func (a *array) leastUsed(f Factor, used []int) int {
	best, lowest := -1, 0.0
	for level, probability := range f {
		if probability == 0 {
			continue
		}
		load := (float64(used[level]) + a.rng.Float64()) / probability
		if best < 0 || load < lowest {
			best, lowest = level, load
		}
	}
	return best
}
