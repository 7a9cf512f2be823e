package explain

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/domain/confidence"
	"github.com/assay-chaos/assay/results/rundir"
)

// tally holds the executions of each block, by continuation.
type tally struct {
	blocks           []program.Block
	failing, passing [][]uint32
}

func (t *tally) add(c *program.Cover, failed bool) {
	t.blocks = c.Blocks
	counts := make([]uint32, len(c.Counts))
	for i, n := range c.Counts {
		counts[i] = uint32(min(n, math.MaxUint32))
	}
	if failed {
		t.failing = append(t.failing, counts)
	} else {
		t.passing = append(t.passing, counts)
	}
}

// profile has the statistics that blocks with the same counts in every continuation share.
type profile struct {
	score, standardError float64
	failing, passing     float64 // means
}

func (p *profile) low() float64 { return max(-1, p.score-confidence.Deviations(1)*p.standardError) }

// profiles returns the profile of each block, nil for one that never ran, and the number of distinct ones.
func (t *tally) profiles() (byBlock []*profile, distinct int) {
	known, runs := map[string]*profile{}, slices.Concat(t.failing, t.passing)
	byBlock = make([]*profile, len(t.blocks))
	counts, key := make([]float64, len(runs)), []byte(nil)
	for b := range t.blocks {
		if !slices.ContainsFunc(runs, func(run []uint32) bool { return run[b] > 0 }) {
			continue
		}
		key = key[:0]
		for i, run := range runs {
			counts[i], key = float64(run[b]), binary.AppendUvarint(key, uint64(run[b]))
		}
		if byBlock[b] = known[string(key)]; byBlock[b] == nil {
			failing, passing := counts[:len(t.failing)], counts[len(t.failing):]
			p := &profile{failing: mean(failing), passing: mean(passing)}
			p.score, p.standardError = confidence.Excess(failing, passing)
			byBlock[b], known[string(key)] = p, p
		}
	}
	return byBlock, len(known)
}

func mean(values []float64) (sum float64) {
	for _, v := range values {
		sum += v
	}
	return sum / float64(len(values))
}

// function is a candidate of the ranking.
type function struct {
	*profile // of its best block
	block    *program.Block
	calls    float64 // the highest score of its entries
}

// minCompared is the least size of each group from which a ranking is made.
const minCompared = 3

// rank orders the functions by the lower bound of their best block's score, and counts those that ran.
//
// Functions that always run together have equal scores. Among them, one that both groups call but in
// which they take different branches comes first, because the others may only follow from its choice.
// See B. Liblit et al., Scalable statistical bug isolation, PLDI 2005.
func rank(t *tally) (suspects []rundir.Suspect, executed int) {
	suspects = []rundir.Suspect{}
	if min(len(t.failing), len(t.passing)) < minCompared {
		return suspects, 0
	}
	profiles, distinct := t.profiles()
	var all []*function
	named := map[string]*function{}
	for i, p := range profiles {
		if p == nil {
			continue
		}
		b := &t.blocks[i]
		f := named[b.Function]
		if f == nil {
			f = &function{profile: p, block: b}
			named[b.Function], all = f, append(all, f)
		}
		if cmp.Or(cmp.Compare(p.low(), f.low()), cmp.Compare(f.block.Line, b.Line)) > 0 {
			f.profile, f.block = p, b
		}
		if b.Entry {
			f.calls = max(f.calls, p.score)
		}
	}
	all = slices.DeleteFunc(all, func(f *function) bool { return f.score < 1e-9 })
	slices.SortFunc(all, func(a, b *function) int {
		return cmp.Or(cmp.Compare(rounded(b.low()), rounded(a.low())), cmp.Compare(rounded(a.calls), rounded(b.calls)), cmp.Compare(a.block.Function, b.block.Function))
	})
	for i, f := range all[:min(len(all), rundir.MaxSuspects)] {
		s := rundir.Suspect{Rank: i + 1, Function: f.block.Function, File: f.block.File, Line: f.block.Line,
			Score: rounded(f.score), Low: rounded(f.low()), High: rounded(min(1, f.score+confidence.Deviations(1)*f.standardError)),
			Significant: f.score > confidence.Deviations(distinct)*f.standardError, Failing: rounded(f.failing), Passing: rounded(f.passing)}
		if i > 0 && s.Low == suspects[i-1].Low {
			s.Rank = suspects[i-1].Rank
		}
		suspects = append(suspects, s)
	}
	return suspects, len(named)
}

// rounded removes the noise of floating-point sums, which would otherwise break ties.
func rounded(x float64) float64 { return math.Round(x*1e6) / 1e6 }
