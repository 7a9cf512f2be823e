package explain

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/campaign/confidence"
	"github.com/assay-chaos/assay/results/rundir"
)

// tally holds the executions of each block, by continuation.
type tally struct {
	blocks           []instrument.Block
	failing, passing [][]uint32
}

func (t *tally) add(c *instrument.Cover, failed bool) {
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

// ran reports whether any continuation executed a block.
func (t *tally) ran(block int) bool {
	in := func(run []uint32) bool { return run[block] > 0 }
	return slices.ContainsFunc(t.failing, in) || slices.ContainsFunc(t.passing, in)
}

// profiles returns the profile of each block, and the number of distinct ones. It is nil for a block that
// never ran.
func (t *tally) profiles() (byBlock []*profile, distinct int) {
	known, runs := map[string]*profile{}, slices.Concat(t.failing, t.passing)
	byBlock = make([]*profile, len(t.blocks))
	counts, key := make([]float64, len(runs)), []byte(nil)
	for b := range t.blocks {
		if !t.ran(b) {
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
	*profile // of its best block; nil if none is significant
	block    *instrument.Block
	calls    float64 // the highest score of its entries
}

// minCompared is the least size of each group from which scores are computed.
const minCompared = 3

// candidates returns the functions with a block whose score is significant, given the number of blocks. It also
// counts the functions that ran.
func candidates(t *tally) (all []*function, executed int) {
	profiles, distinct := t.profiles()
	named := map[string]*function{}
	for i, p := range profiles {
		if p == nil {
			continue
		}
		b := &t.blocks[i]
		f := named[b.Function]
		if f == nil {
			f = new(function)
			named[b.Function] = f
		}
		if b.Entry {
			f.calls = max(f.calls, p.score)
		}
		switch {
		case rounded(p.score) <= confidence.Deviations(distinct)*p.standardError:
		case f.profile == nil:
			f.profile, f.block, all = p, b, append(all, f)
		case cmp.Or(cmp.Compare(p.low(), f.low()), cmp.Compare(f.block.Line, b.Line)) > 0:
			f.profile, f.block = p, b
		}
	}
	return all, len(named)
}

// rank orders the significant functions by the lower bound of their best block's score, and counts those that ran.
//
// Functions that always run together have equal scores. Among them, one that both groups call but in
// which they take different branches comes first, because the others may only follow from its choice.
// See B. Liblit et al., Scalable statistical bug isolation, PLDI 2005.
func rank(t *tally) (suspects []rundir.Suspect, executed int) {
	suspects = []rundir.Suspect{}
	if min(len(t.failing), len(t.passing)) < minCompared {
		return suspects, 0
	}
	all, executed := candidates(t)
	order := func(a, b *function) int { return cmp.Compare(rounded(b.low()), rounded(a.low())) }
	slices.SortFunc(all, func(a, b *function) int {
		return cmp.Or(order(a, b), cmp.Compare(rounded(a.calls), rounded(b.calls)), cmp.Compare(a.block.Function, b.block.Function))
	})
	for i, f := range all[:min(len(all), rundir.MaxSuspects)] {
		s := rundir.Suspect{Rank: i + 1, Function: f.block.Function, File: f.block.File, Line: f.block.Line,
			Score: rounded(f.score), Significant: true, Failing: rounded(f.failing), Passing: rounded(f.passing),
			Low: rounded(f.low()), High: rounded(min(1, f.score+confidence.Deviations(1)*f.standardError))}
		if i > 0 && order(all[i-1], f) == 0 {
			s.Rank = suspects[i-1].Rank
		}
		suspects = append(suspects, s)
	}
	return suspects, executed
}

// rounded removes the noise of floating-point sums, which would otherwise break ties.
func rounded(x float64) float64 { return math.Round(x*1e6) / 1e6 }
