package spec

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// lawBudget bounds the searches independently of the machine.
var lawBudget = checkers.Budget{Work: 20_000}

// levelBudget replaces it for random transactions. No law applies to a search that gives up, and lawBudget decides
// only 0.4% more of their levels, in seven times the time.
var levelBudget = checkers.Budget{Work: 2_000}

func TestLawsHoldForRandomHistories(t *testing.T) {
	t.Parallel()
	for _, f := range families {
		if d, _ := checkers.Define(f.claims()[0]); d.Models == nil {
			continue
		}
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			ofLevels := checkers.IsLevel(f.claims()[0])
			budget := lawBudget
			if ofLevels {
				budget = levelBudget
			}

			r := rand.New(rand.NewPCG(3, 3))
			for range testsize.Pick(3, 40) {
				for _, size := range []int{8, 8, 12, 12, 20, 20, 40, 40, 300} {
					in := f.random(r, size)
					t.Run(strconv.Itoa(size), func(t *testing.T) {
						if size == 300 && ofLevels {
							testsize.Long(t) // Each level searches until its budget is spent.
						}
						checkLaws(t, &f, f.claims(), in, budget)
					})
				}
			}
		})
	}
}

// laws relates the results for one input to each other, and to those for derived inputs.
type laws struct {
	*testing.T
	family  *family
	claims  []checkers.Claim
	in      checkers.Input
	budget  checkers.Budget
	results []checkers.Result
}

func checkLaws(t *testing.T, f *family, claims []checkers.Claim, in checkers.Input, budget checkers.Budget) {
	l := laws{T: t, family: f, claims: claims, in: in, budget: budget}
	l.results = l.check(in, claims)
	l.appendingRepairsNothing()
	l.implicationsHold()
	l.namesDoNotMatter()
	l.streamsAgree()
}

func (l laws) check(in checkers.Input, claims []checkers.Claim) []checkers.Result {
	return checkers.Check(in, claims, l.budget, l.family.judgeOptions())
}

func (l laws) fail(law string, got, other checkers.Result) {
	l.Fatalf("%s: %s is %s (%s), but %s is %s (%s):\n%s",
		law, got.Claim, got.Verdict, got.Reason, other.Claim, other.Verdict, other.Reason, describe(l.in))
}

// undecided reports whether a checker gave up on the input, which no law forbids.
func (l laws) undecided(r checkers.Result) bool {
	return r.Verdict == checkers.Unknown && (r.Code == "budget" || l.family.mayBeUnknown(r.Claim, l.in))
}

// decided returns the claims whose result another check can contradict. Checking the others again would only
// exhaust the budget again.
func (l laws) decided() []checkers.Claim {
	return slices.DeleteFunc(slices.Clone(l.claims), func(c checkers.Claim) bool {
		return l.undecided(checkers.ResultOf(l.results, c))
	})
}

func (l laws) appendingRepairsNothing() {
	safety := slices.DeleteFunc(l.decided(), func(c checkers.Claim) bool {
		d, _ := checkers.Define(c)
		return d.Ending || checkers.ResultOf(l.results, c).Verdict == checkers.Broken
	})
	ops := l.in.History.Ops
	for i := 1; i < len(ops); i += 1 + len(ops)/10 {
		prefix := checkers.Input{History: recordedBefore(l.in.History, ops[i].Call)}
		for _, early := range l.check(prefix, safety) {
			if early.Verdict != checkers.Broken || mayReadLaterWrite(early.Claim, prefix.History, l.in.History) {
				continue
			}
			if !l.lostUnwrittenSibling(early.Claim, prefix) {
				l.fail("in a prefix", early, checkers.ResultOf(l.results, early.Claim))
			}
		}
	}
}

// lostUnwrittenSibling reports whether a prefix may break monotonic-reads only because it is taken for a history of
// sets, as one of siblings is until its first write. An element without a recorded addition must remain, but such a
// sibling need not. The finding is not erased, because the whole history breaks no-phantom.
func (l laws) lostUnwrittenSibling(c checkers.Claim, prefix checkers.Input) bool {
	if c != checkers.MonotonicReads || checkers.SeveralValues(prefix.History) || !checkers.SeveralValues(l.in.History) {
		return false
	}

	hasPhantom := func(in checkers.Input) bool {
		return l.check(in, []checkers.Claim{checkers.NoPhantoms})[0].Verdict == checkers.Broken
	}
	return hasPhantom(prefix) && hasPhantom(l.in)
}

// mayReadLaterWrite reports whether a level lets a transaction of a prefix read from one that follows the prefix.
// Such a level can be broken in the prefix, and hold in the whole history.
func mayReadLaterWrite(c checkers.Claim, prefix, whole *history.History) bool {
	realTime := strings.HasPrefix(string(c), "strict-") && c != verdict.ReadUncommitted.Strict()
	if !checkers.IsLevel(c) || realTime {
		return false
	}

	type write struct {
		key   int32
		value history.Value
	}
	later := make(map[write]bool)
	for _, o := range whole.Ops[len(prefix.Ops):] {
		for _, m := range whole.TxnOf(&o) {
			if !m.F.ReadOnly() {
				later[write{m.Key, m.Value}] = true
			}
		}
	}

	readsLater := func(m history.Mop) bool {
		isLater := func(v history.Value) bool { return later[write{m.Key, v}] }
		return (m.F == history.Read && isLater(m.Value)) || slices.ContainsFunc(m.List, isLater)
	}
	return slices.ContainsFunc(prefix.Ops, func(o history.Op) bool {
		return o.Outcome == history.OK && slices.ContainsFunc(prefix.TxnOf(&o), readsLater)
	})
}

// recordedBefore returns a history as it was just before a time.
func recordedBefore(whole *history.History, t int64) *history.History {
	h := *whole
	h.Ops = nil
	for _, o := range whole.Ops {
		if o.Return >= t {
			o.Outcome, o.Return, o.Out = history.Info, history.Never, history.Nil
		}
		if o.Call < t {
			h.Ops = append(h.Ops, o)
		}
	}
	return &h
}

func (l laws) implicationsHold() {
	known := slices.Clone(l.results)
	isKnown := func(c checkers.Claim) bool {
		return slices.ContainsFunc(known, func(r checkers.Result) bool { return r.Claim == c })
	}
	for _, stronger := range l.results {
		if stronger.Verdict != checkers.Held {
			continue
		}
		d, _ := checkers.Define(stronger.Claim)
		unchecked := slices.DeleteFunc(slices.Clone(d.Implies), isKnown)
		known = append(known, l.check(l.in, unchecked)...)
		for _, claim := range d.Implies {
			if weaker := checkers.ResultOf(known, claim); weaker.Verdict == checkers.Broken {
				l.fail("by implication", stronger, weaker)
			}
		}
	}
}

func (l laws) namesDoNotMatter() {
	for _, r := range l.check(renamed(l.in, l.family.options), l.decided()) {
		l.agree("after renaming", r)
	}
}

func (l laws) agree(how string, r checkers.Result) {
	original := checkers.ResultOf(l.results, r.Claim)
	if r.Verdict != original.Verdict && !l.undecided(r) {
		l.fail(how, r, original)
	}
}

// streamsAgree covers all that can be streamed: linearizability of registers, and isolation levels.
func (l laws) streamsAgree() {
	read := func(to history.Sink) (cut, err error) {
		var file bytes.Buffer
		require.NoError(l, history.Encode(&file, l.in.History))
		return history.Stream(&file, to)
	}
	options := l.family.options
	for _, claim := range l.decided() {
		var results []checkers.Result
		var err error
		registers := options.Model == checkers.ModelRegister || options.Model == checkers.ModelCASRegister
		switch {
		case claim == checkers.Linearizable && registers:
			results = make([]checkers.Result, 1)
			results[0], _, err = checkers.CheckStream(read, options, l.budget)
		case checkers.IsLevel(claim):
			results, _, err = checkers.CheckTxnStream(read, []checkers.Claim{claim}, options, l.budget)
		}
		if errors.Is(err, history.ErrNoStream) { // the command then loads the file
			continue
		}
		require.NoError(l, err)
		for _, r := range results {
			l.agree("as a stream", r)
		}
	}
}
