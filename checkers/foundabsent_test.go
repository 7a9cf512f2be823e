package checkers_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	. "github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// brokenClaims returns the claims about a model, other than linearizability, that an input breaks.
func brokenClaims(in Input, model string) (broken []Claim) {
	var of Options
	if model != Siblings { // They are recognized by their operations.
		of.Model = model
	}
	opts := JudgeOptions{
		Fresh: of, Values: of, Durability: DurabilityOptions{Options: of, Overlap: true},
		Sessions: SessionOptions{Options: of}, Staleness: StalenessOptions{Options: of, Age: 3},
	}
	claims := slices.DeleteFunc(ClaimsAbout(model), func(c Claim) bool { return c == Linearizable })

	for _, r := range Check(in, claims, Budget{}, opts) {
		if r.Verdict == Broken {
			broken = append(broken, r.Claim)
		}
	}
	return broken
}

// withFoundAbsent returns a copy of a history in which the deletes at some indices have found their key absent.
func withFoundAbsent(h *history.History, ops ...int) *history.History {
	marked := *h
	marked.Ops = slices.Clone(h.Ops)
	for _, i := range ops {
		marked.Ops[i].SetFoundAbsent()
	}
	return &marked
}

func TestDeleteThatFoundNothingIsNotDue(t *testing.T) {
	kept := checktest.Parse(t, "w1@1-2:0 d@3-4:0 r1@10-11:0")
	end := checktest.ReplicasOf("1", "1")
	require.Subset(t, brokenClaims(Input{History: kept, Replicas: end}, ModelRegister), []Claim{NoLostWrites, ReadYourWrites})

	kept = withFoundAbsent(kept, 1)
	require.Empty(t, brokenClaims(Input{History: kept, Replicas: end}, ModelRegister))

	// The key had a value, so a linearizable store must not have given that answer.
	strong := Check(Input{History: kept}, []Claim{Linearizable}, Budget{}, JudgeOptions{})
	require.Equal(t, Broken, strong[0].Verdict)
}

// Unlike a delete of unknown outcome, it cannot take effect after its answer.
func TestDeleteThatFoundNothingExplainsOnlyEarlierWrites(t *testing.T) {
	end := checktest.ReplicasOf("nil", "nil")

	earlier := withFoundAbsent(checktest.Parse(t, "w1@1-2 d@3-4"), 1)
	require.Empty(t, brokenClaims(Input{History: earlier, Replicas: end}, ModelRegister))

	later := withFoundAbsent(checktest.Parse(t, "d@1-2 w1@3-4"), 0)
	require.Contains(t, brokenClaims(Input{History: later, Replicas: end}, ModelRegister), NoLostWrites)
}

func TestAddReplacesARemoveThatFoundNothing(t *testing.T) {
	h := checktest.InTurn(
		history.Op{F: history.Remove, Arg: 1}, history.Op{F: history.Add, Arg: 1}, history.Op{F: history.ReadAll},
	)
	for i := range h.Ops {
		h.Ops[i].Process = 0
		h.Ops[i].Out = history.Nil
	}

	end := [][]harness.Replica{{{Values: history.List{}}}}
	broken := brokenClaims(Input{History: withFoundAbsent(h, 0), Replicas: end}, ModelSet)
	require.Subset(t, broken, []Claim{ReadYourWrites, NoLostWrites})
}

func TestNodeThatDoesNotDeleteDoesNotHold(t *testing.T) {
	// Node 1 rejects deletes of a value that it serves. The other deletes are acknowledged.
	const (
		deletedBefore    = "d@1-2#1"
		deletedElsewhere = "d@1-2#0"
		deletedAfter     = "d@510-511#1"
	)

	for name, tc := range map[string]struct {
		before     string
		rejections int
		after      string
		probes     []harness.RemovalProbe
		want       Verdict
	}{
		"it has stopped":            {deletedBefore, 10, "", nil, Unknown},
		"it has resumed":            {deletedBefore, 10, deletedAfter, nil, Held},
		"it may have been stale":    {deletedBefore, 9, "", nil, Held},
		"its only delete was stale": {deletedElsewhere, 1, "", nil, Held},
		"it deletes only later":     {deletedElsewhere, 1, deletedAfter, nil, Held},
		"it has rejected nothing":   {deletedElsewhere, 0, "", nil, Held},
		"it has never deleted":      {deletedElsewhere, 10, "", nil, Unknown},
		"it fails the probe":        {deletedBefore, 1, "", []harness.RemovalProbe{{Node: 1}}, Unknown},
		"it passes the probe":       {deletedBefore, 10, "", []harness.RemovalProbe{{Node: 1, Acknowledged: true}}, Held},
		"another passes the probe":  {deletedBefore, 10, "", []harness.RemovalProbe{{Node: 0, Acknowledged: true}}, Unknown},

		"its probe has no result":       {deletedBefore, 1, "", []harness.RemovalProbe{{Node: 1, Inconclusive: "timeout"}}, Unknown},
		"it has resumed before a probe": {deletedBefore, 1, deletedAfter, []harness.RemovalProbe{{Node: 1, Inconclusive: "timeout"}}, Held},
	} {
		text := tc.before + " w1@3-4#0"
		var rejected []int
		for i := range tc.rejections {
			text += fmt.Sprintf(" r1@%d-%[1]d#1 d@%d-%[2]d#1", 10*i+10, 10*i+15)
			rejected = append(rejected, 2*i+3)
		}
		text += " r1@500-501#1 " + tc.after + " w2@520-521#0"

		in := Input{History: withFoundAbsent(checktest.Parse(t, text), rejected...), Replicas: checktest.ReplicasOf("2", "2")}
		if tc.probes != nil {
			in.Account = &harness.Account{Nodes: 2, Members: []int{0, 1}, RemovalProbes: tc.probes}
		}

		for _, r := range Check(in, []Claim{NoLostWrites, FreshReads}, Budget{}, JudgeOptions{}) {
			require.Equal(t, tc.want, r.Verdict, "%s: %s: %s", name, r.Claim, r.Reason)

			if tc.want == Held && tc.rejections == 10 && r.Claim == NoLostWrites {
				require.Contains(t, r.Reason, "at least 10 removals were rejected", name)
			}
		}
	}
}

// Such a delete may or may not have had an effect, so a claim must be broken under both assumptions.
func TestFoundAbsentBreaksNoFurtherClaim(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	excused := 0

	for range testsize.Pick(2000, 100_000) {
		done := checktest.Weak{Rand: random, Ops: 14, Keys: 2, Deletes: true, CAS: random.IntN(4) == 0}.History()
		at := slices.IndexFunc(done.Ops, func(o history.Op) bool { return o.F == history.Delete })
		if at < 0 {
			continue
		}

		marked := withFoundAbsent(done, at)
		ignored := withFoundAbsent(done)
		ignored.Ops[at].Outcome = history.Fail

		broken := brokenClaims(Input{History: marked}, ModelCASRegister)
		ifDone := brokenClaims(Input{History: done}, ModelCASRegister)
		require.Subset(t, ifDone, broken, "if operation %d took effect in %s", at, checktest.Notation(done.Ops))
		if len(broken) < len(ifDone) {
			excused++
		}

		ifIgnored := brokenClaims(Input{History: ignored}, ModelCASRegister)
		require.Subset(t, ifIgnored, broken, "if operation %d had no effect in %s", at, checktest.Notation(done.Ops))
	}
	require.NotZero(t, excused)
}

// A singleCopy is a correct store of one key, except that it reports some removals as absent, and ignores half of those.
type singleCopy struct {
	*rand.Rand
	h      history.History
	values history.List
	read   map[int32]history.List // by process
}

func (s *singleCopy) perform(model string, at int64) {
	o := history.Op{
		Process: s.Int32N(3), Call: at, Return: at + 1, Outcome: history.OK, Arg: history.Nil, Arg2: history.Nil, Out: history.Nil,
	}
	o.Node = int16(o.Process)

	// A set changes one of a few elements. A change of siblings replaces those that its process has read.
	element := history.Value(1 + s.IntN(2))
	replaced := func(v history.Value) bool { return v == element }
	add, remove := history.Add, history.Remove
	if model != ModelSet {
		element = history.Value(at)
		replaced = func(v history.Value) bool { return slices.Contains(s.read[o.Process], v) }
		add, remove = history.Write, history.Delete
	}

	switch o.F = [...]history.F{history.ReadAll, add, remove}[s.IntN(3)]; o.F {
	case history.ReadAll:
		s.read[o.Process] = slices.Clone(s.values)
		if len(s.values) > 0 {
			o.Out = history.Value(len(s.h.Lists))
			s.h.Lists = append(s.h.Lists, s.read[o.Process])
		}
	case add:
		o.Arg = element
		s.values = append(slices.DeleteFunc(s.values, replaced), element)
		slices.SortFunc(s.values, cmp.Compare)
	case remove:
		if model == ModelSet {
			o.Arg = element
		}
		if s.IntN(3) > 0 {
			o.SetFoundAbsent()
		}
		if !o.FoundAbsent() || s.IntN(2) == 0 {
			s.values = slices.DeleteFunc(s.values, replaced)
		}
	}
	s.h.Ops = append(s.h.Ops, o)
}

func TestRemovalsThatFoundNothingAreNotDue(t *testing.T) {
	for _, model := range []string{ModelSet, Siblings} {
		random := rand.New(rand.NewPCG(1, 1))
		excused := 0

		for range testsize.Pick(500, 20_000) {
			s := &singleCopy{Rand: random, h: history.History{Keys: []string{"k"}}, read: map[int32]history.List{}}
			for i := range int64(16) {
				s.perform(model, 10*(i+1))
			}
			end := harness.Replica{Present: len(s.values) > 0, Values: append(history.List{}, s.values...)}
			in := Input{History: &s.h, Replicas: [][]harness.Replica{{end}, {end}}}
			require.Empty(t, brokenClaims(in, model), "%s: %v, lists %v", model, s.h.Ops, s.h.Lists)

			for i := range s.h.Ops {
				if o := &s.h.Ops[i]; o.FoundAbsent() {
					o.Out = history.Nil
				}
			}
			excused += len(brokenClaims(in, model))
		}
		require.NotZero(t, excused, model)
	}
}
