package explain

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/domain/confidence"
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
// never ran and has no evidence.
func (t *tally) profiles(w *witness) (byBlock []*profile, distinct int) {
	known, runs := map[string]*profile{}, slices.Concat(t.failing, t.passing)
	byBlock = make([]*profile, len(t.blocks))
	counts, key := make([]float64, len(runs)), []byte(nil)
	for b := range t.blocks {
		if !t.ran(b) && w.strength(b, &t.blocks[b]) == unseen {
			continue
		}
		key = key[:0]
		for i, run := range runs {
			counts[i], key = float64(run[b]), binary.AppendUvarint(key, uint64(run[b]))
		}
		if byBlock[b] = known[string(key)]; byBlock[b] == nil {
			failing, passing := counts[:len(t.failing)], counts[len(t.failing):]
			p := &profile{standardError: 1} // the interval of no data is the whole range
			if len(runs) > 0 {
				p.failing, p.passing = mean(failing), mean(passing)
				p.score, p.standardError = confidence.Excess(failing, passing)
			}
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
	block    *instrument.Block
	strength strength     // of that block
	calls    float64      // the highest score of its entries
	lines    map[int]bool // that served the counterexample
}

// minCompared is the least size of each group from which scores are computed.
const minCompared = 3

// candidates returns the functions that ran or have evidence, each with its best block, and counts
// those that the continuations ran.
func candidates(t *tally, w *witness, profiles []*profile) (all []*function, executed int) {
	named, ran := map[string]*function{}, map[string]bool{}
	for i, p := range profiles {
		if p == nil {
			continue
		}
		b := &t.blocks[i]
		f, s := named[b.Function], w.strength(i, b)
		if f == nil {
			f = &function{profile: p, block: b, strength: s, lines: map[int]bool{}}
			named[b.Function], all = f, append(all, f)
		}
		if cmp.Or(cmp.Compare(s, f.strength), cmp.Compare(p.low(), f.low()), cmp.Compare(f.block.Line, b.Line)) > 0 {
			f.profile, f.block, f.strength = p, b, s
		}
		if b.Entry {
			f.calls = max(f.calls, p.score)
		}
		if w.ran != nil && w.ran[i] {
			f.lines[b.Line] = true
		}
		if p.failing+p.passing > 0 {
			ran[b.Function] = true
		}
	}
	return all, len(ran)
}

// key returns the values by which a function is ranked, the most important first. Higher is more suspicious.
//
// The score counts only if its interval excludes 0, and not at all for a lost write, whose code runs alike
// whether or not the power fails afterwards. Among equals, code that is specific to the last operation
// comes first, because that operation shows the violation. Then the main module precedes its dependencies,
// and a function that ran more lines for the counterexample has more room for a bug.
func (f *function) key(w *witness) []float64 {
	if f.strength == unseen {
		return []float64{0, rounded(f.low())}
	}
	var excess, specific, own float64
	if !w.lostWrite() {
		excess = max(0, rounded(f.low()))
	}
	if !w.earlier[f.block.Function] {
		specific = 1
	}
	if !strings.Contains(f.block.File, "@") { // the version of a dependency
		own = 1
	}
	return []float64{float64(min(f.strength, onStack)), excess, specific, own, float64(len(f.lines))}
}

// rank orders the functions by their evidence and their best block's score, and counts those that ran.
//
// Functions that always run together have equal scores. Among them, one that both groups call but in
// which they take different branches comes first, because the others may only follow from its choice.
// See B. Liblit et al., Scalable statistical bug isolation, PLDI 2005.
func rank(t *tally, w *witness) (suspects []rundir.Suspect, executed int) {
	suspects = []rundir.Suspect{}
	if min(len(t.failing), len(t.passing)) < minCompared {
		t = &tally{blocks: w.blocks}
	}
	profiles, distinct := t.profiles(w)
	all, executed := candidates(t, w, profiles)
	all = slices.DeleteFunc(all, func(f *function) bool { return f.strength == unseen && f.score < 1e-9 })
	order := func(a, b *function) int { return slices.Compare(b.key(w), a.key(w)) }
	slices.SortFunc(all, func(a, b *function) int {
		return cmp.Or(order(a, b), cmp.Compare(rounded(a.calls), rounded(b.calls)), cmp.Compare(a.block.Function, b.block.Function))
	})
	for i, f := range all[:min(len(all), rundir.MaxSuspects)] {
		s := rundir.Suspect{Rank: i + 1, Function: f.block.Function, File: f.block.File, Line: f.block.Line,
			Evidence: f.strength.evidence(), Score: rounded(f.score),
			Low: rounded(f.low()), High: rounded(min(1, f.score+confidence.Deviations(1)*f.standardError)),
			Significant: f.score > confidence.Deviations(distinct)*f.standardError,
			Failing:     rounded(f.failing), Passing: rounded(f.passing)}
		if f.strength == atWrite {
			s.Line = w.wrote[s.Function]
		}
		if i > 0 && order(all[i-1], f) == 0 {
			s.Rank = suspects[i-1].Rank
		}
		suspects = append(suspects, s)
	}
	return suspects, executed
}

// rounded removes the noise of floating-point sums, which would otherwise break ties.
func rounded(x float64) float64 { return math.Round(x*1e6) / 1e6 }
