package monitor

import (
	"math"
	"slices"
)

// minTree is an array of keys that finds small ones in O(log n). Level 0 is the array, and
// each level above has the minima of the blocks of the one below.
type minTree [][]int64

const (
	fanOut = 8             // keys of a block: one cache line
	noKey  = math.MaxInt64 // where nothing is to be found
)

// newMinTree asks for n keys in ascending order. Place n exists too, and has noKey.
func newMinTree(n int, key func(i int) int64) minTree {
	var t minTree
	for {
		level := make([]int64, (n/fanOut+1)*fanOut)
		for i := range level {
			level[i] = noKey
			if i < n {
				level[i] = key(i)
			}
		}
		if t = append(t, level); len(level) == fanOut {
			return t
		}
		n, key = len(level)/fanOut, func(i int) int64 { return blockMin(level, i) }
	}
}

func blockMin(level []int64, i int) int64 {
	b := (*[fanOut]int64)(level[i*fanOut:])
	return min(min(b[0], b[1]), min(b[2], b[3]), min(b[4], b[5]), min(b[6], b[7]))
}

func (t minTree) least() int64 { return blockMin(t[len(t)-1], 0) }

func (t minTree) key(i int32) int64 { return t[0][i] }

func (t minTree) set(i int32, key int64) {
	for _, level := range t {
		if level[i] == key {
			return
		}
		level[i] = key
		i /= fanOut
		key = blockMin(level, int(i))
	}
}

// first returns the least place in [from, to) whose key is at most limit, or else to. The
// limit is below noKey.
func (t minTree) first(from, to int32, limit int64) int32 {
	level, i, width := 0, int(from), 1
	for i*width < int(to) && t[level][i] > limit {
		if i++; i%fanOut == 0 {
			level, i, width = level+1, i/fanOut, width*fanOut
		}
	}
	if i*width >= int(to) {
		return to
	}
	for level--; level >= 0; level-- {
		i *= fanOut
		i += slices.IndexFunc(t[level][i:], func(key int64) bool { return key <= limit })
	}
	return min(int32(i), to)
}
