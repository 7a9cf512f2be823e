package checkers

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/weak"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// judged is a promise as it is tested here: a claim, of sessions with the order
// of versions that it takes as certain.
type judged struct {
	claim Claim
	order weak.Order
}

func (j judged) verdict(in Input) Result {
	return JudgeOptions{Sessions: SessionOptions{Order: j.order}, Staleness: StalenessOptions{Age: 3}}.checker(j.claim)(in, Budget{})
}

// implication is that whatever breaks the weaker promise also breaks the stronger.
type implication struct {
	strong, weak judged
	oneKey       bool // only where the history has one key
}

// implications are those of the registry that are about registers, and those that hold
// in part.
//
// Sources: M. Herlihy and J. Wing, "Linearizability", TOPLAS 1990 (linearizable
// implies sequential, and regular by L. Lamport, "On interprocess communication",
// 1986); P. Viotti and M. Vukolić, "Consistency in non-transactional distributed
// storage systems", ACM Computing Surveys 49(1), 2016 (sequential implies the
// session guarantees). The others follow from the definitions:
//
//   - what a regular register may not do is see a value that a write acknowledged
//     before the read had replaced. A session's own acknowledged write, a write
//     seen and acknowledged, and a bound of age are cases of that.
//   - sequential consistency knows no real time, so it implies the session
//     guarantees only with the order that sessions alone make certain.
//   - a reader that sees an earlier write of one key than it has seen already has
//     gone back, so with one key monotonic reads imply monotonic writes.
func implications() []implication {
	var all []implication
	for _, d := range registry {
		for _, weak := range d.Implies {
			if w, _ := Define(weak); w.About(ModelRegister) {
				all = append(all, implication{strong: judged{claim: d.Claim}, weak: judged{claim: weak}})
			}
		}
	}
	for _, c := range []Claim{ReadYourWrites, MonotonicReads, MonotonicWrites, WritesFollowReads} {
		bySessions := judged{claim: c, order: weak.SessionOrder}
		all = append(all, implication{strong: judged{claim: c}, weak: bySessions},
			implication{strong: judged{claim: Sequential}, weak: bySessions, oneKey: c == MonotonicWrites || c == WritesFollowReads})
	}
	return append(all, implication{strong: judged{claim: MonotonicReads}, weak: judged{claim: MonotonicWrites}, oneKey: true})
}

// What breaks a weaker promise breaks every stronger one.
func TestLattice(t *testing.T) {
	testsize.Long(t)
	const histories = 24_000
	implications := implications()
	broken := make([]int, len(implications)) // of the weaker one
	gap := make([]int, len(implications))    // the stronger one broken alone
	for n := range histories {
		r := checktest.Weak{Rand: rand.New(rand.NewPCG(uint64(n), 77)), Ops: 12 + 30*(n/2%4/3), Keys: 1 + n%2, Deletes: n%3 == 0, CAS: n%3 == 1}
		in := Input{History: r.History()}
		verdicts := make(map[judged]Result)
		of := func(j judged) Result {
			if _, known := verdicts[j]; !known {
				verdicts[j] = j.verdict(in)
			}
			return verdicts[j]
		}
		for i, x := range implications {
			if x.oneKey && r.Keys > 1 {
				continue
			}
			strong, weak := of(x.strong), of(x.weak)
			switch {
			case weak.Verdict == Broken:
				broken[i]++
				require.NotEqual(t, Held, strong.Verdict, "%s: %s is broken (%s), but %s holds", checktest.Notation(in.History.Ops), x.weak.claim, weak.Reason, x.strong.claim)
			case strong.Verdict == Broken && weak.Verdict == Held:
				gap[i]++
			}
		}
	}
	for i, x := range implications {
		require.Greater(t, broken[i], 10, "%v was broken too seldom to say anything", x.weak)
		require.Positive(t, gap[i], "%v was never broken alone: is %v any weaker?", x.strong, x.weak)
	}
}
