package spec

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// decidedSize is the number of operations up to which every history must get a verdict.
const decidedSize = 12

func TestCheckersAgreeWithOracles(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	for _, f := range families {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			c := newComparison(&f)
			for in := range f.small {
				c.add(in, true)
			}
			r := rand.New(rand.NewPCG(1, 1))
			for i := range testsize.Pick(1_500, 45_000) {
				n := 1 + r.IntN(f.randomSize)
				if i%3 == 0 {
					n = decidedSize - r.IntN(8)
				}
				in := f.random(r, n)
				c.add(in, n <= f.randomSize)
				if f.untimed && i%4 == 0 {
					c.add(withoutTimes(in), n <= f.randomSize)
				}
			}
			for _, claim := range c.claims {
				t.Run(string(claim), c.tallies[claim].report)
			}
		})
	}
}

// withoutTimes puts all operations in one tick, so that only their processes order them.
func withoutTimes(in checkers.Input) checkers.Input {
	h := *in.History
	h.Ops = mapped(h.Ops, func(o history.Op) history.Op {
		o.Call, o.Return = step, step
		return o
	})
	in.History = &h
	return in
}

// comparison compares the checkers of a family with its oracles, and counts the verdicts.
type comparison struct {
	family  *family
	claims  []checkers.Claim
	tallies map[checkers.Claim]*tally
}

func newComparison(f *family) comparison {
	c := comparison{family: f, claims: f.claims(), tallies: map[checkers.Claim]*tally{}}
	for _, claim := range c.claims {
		c.tallies[claim] = &tally{verdicts: map[checkers.Verdict]int{}, defects: map[string]defect{}}
	}
	return c
}

// add checks an input. If it is too large to compare with the oracles, it only has to be decided.
func (c comparison) add(in checkers.Input, compare bool) {
	for _, r := range checkers.Check(in, c.claims, checkers.Budget{}, c.family.judgeOptions()) {
		counts := c.tallies[r.Claim]
		counts.verdicts[r.Verdict]++
		if r.Verdict == checkers.Unknown && len(in.History.Ops) <= decidedSize {
			if !c.family.excuses(r, in) {
				counts.record(fmt.Sprintf("unknown (%s)", r.Code), in, r)
			}
			continue
		}
		excused := r.Verdict == checkers.Unknown && c.family.mayBeUnknown(r.Claim, in)
		if compare && !excused && !c.agrees(r, in) {
			counts.record(fmt.Sprintf("wrongly %s", r.Verdict), in, r)
		}
	}
}

// agrees reports whether the oracle confirms a result. A violation may rest on every order of tied operations,
// except those in which a read precedes the write of its value.
func (c comparison) agrees(r checkers.Result, in checkers.Input) bool {
	violates, broken := c.family.oracles[r.Claim], r.Verdict == checkers.Broken
	if !broken || !strings.HasPrefix(r.Reason, "every order") {
		return violates(in) == broken
	}
	phantom := c.family.phantom
	if phantom == nil {
		phantom = c.family.oracles[checkers.NoPhantoms]
	}
	for order := range view.TiesOf(in.History).Orders() {
		in.History = order.History
		possible := phantom == nil || !phantom(in)
		if possible && !violates(in) {
			return false
		}
	}
	return true
}

// A tally has the results of one claim in one family.
type tally struct {
	verdicts map[checkers.Verdict]int
	defects  map[string]defect // by kind
}

// A defect counts the unacceptable results of one kind, and keeps the smallest example.
type defect struct {
	count, size int
	example     string
}

func (y *tally) record(kind string, in checkers.Input, r checkers.Result) {
	d := y.defects[kind]
	if d.count == 0 || len(in.History.Ops) < d.size {
		d.size = len(in.History.Ops)
		d.example = describe(in) + "  reason: " + r.Reason
	}
	d.count++
	y.defects[kind] = d
}

func (y *tally) report(t *testing.T) {
	held, broken := y.verdicts[checkers.Held], y.verdicts[checkers.Broken]
	t.Logf("%d held, %d broken, %d unknown", held, broken, y.verdicts[checkers.Unknown])
	assert.Positive(t, held, "the claim never held")
	assert.Positive(t, broken, "the claim never broke")
	for _, kind := range slices.Sorted(maps.Keys(y.defects)) {
		t.Errorf("%d histories are %s; the smallest:\n%s", y.defects[kind].count, kind, y.defects[kind].example)
	}
}
