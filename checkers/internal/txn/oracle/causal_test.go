package oracle

import (
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// replicated runs transactions on registers at three replicas, where the last writer wins. A
// replica catches up with all others now and then. Rarely a read is served by another replica.
func replicated(r *rand.Rand, n int) (all txns) {
	s := &source{Rand: r, keys: keys}
	var replicas [3][keys]history.Value // values ascend, and 0 is none
	apply := func(replica int, mops history.Txn) {
		for _, m := range mops {
			if m.F == history.Write {
				replicas[replica][m.Key] = max(replicas[replica][m.Key], m.Value)
			}
		}
	}
	lag, strays := 2+r.IntN(30), 20+r.IntN(n)
	for i := range n {
		t := txn{process: r.Int32N(6), call: int64(2 * i), ret: int64(2*i + 1), outcome: history.OK}
		at := int(t.process) % len(replicas)
		if s.oneIn(lag) {
			for _, u := range all {
				apply(at, u.mops)
			}
		}
		for _, key := range r.Perm(keys)[:1+r.IntN(keys)] {
			m, from := s.mop(int32(key), s.oneIn(3)), at
			if s.oneIn(strays) {
				from = r.IntN(len(replicas))
			}
			if v := replicas[from][key]; m.F == history.Read && v != 0 {
				m.Value = v
			}
			t.mops = append(t.mops, m)
		}
		apply(at, t.mops)
		all = append(all, t)
	}
	return all
}

// saturated decides read atomic or causal consistency of such a history as Biswas and Enea do: it
// orders each visible writer before the writer that was read, and looks for a cycle.
func saturated(all txns, level, form int) bool {
	writer := make(map[history.Value]int)
	visible := make([]big.Int, len(all))
	for i, t := range all {
		for _, m := range t.mops {
			if m.F == history.Write {
				writer[m.Value] = i
			}
		}
		for j, u := range all[:i] {
			readFrom := slices.ContainsFunc(t.mops, func(m history.Mop) bool {
				return m.F == history.Read && m.Value != history.Nil && writer[m.Value] == j
			})
			if !readFrom && !u.precedes(t, form) {
				continue
			}
			if visible[i].SetBit(&visible[i], j, 1); level == cc {
				visible[i].Or(&visible[i], &visible[j])
			}
		}
	}
	before := make([]big.Int, len(all))
	for i, t := range all {
		before[i].Or(&before[i], &visible[i])
		for _, m := range t.mops {
			for j := 0; j < i && m.F == history.Read; j++ {
				if visible[i].Bit(j) == 0 || written(all[j].mops, m.Key) == nil {
					continue
				}
				if m.Value == history.Nil {
					return false
				}
				if w := writer[m.Value]; w != j {
					before[w].SetBit(&before[w], j, 1)
				}
			}
		}
	}
	for via := range all {
		for i := range all {
			if before[i].Bit(via) == 1 {
				before[i].Or(&before[i], &before[via])
			}
		}
		if before[via].Bit(via) == 1 {
			return false
		}
	}
	return true
}

// These histories have several batches of stale readers, which the small ones do not.
func TestVisibilityInLongerHistories(t *testing.T) {
	r := rand.New(rand.NewPCG(*seed, 4))
	asked := slices.DeleteFunc(slices.Clone(claims), func(c claim) bool { return c.level != ra && c.level != cc || c.form == strict })
	count := make(map[verdict.Claim]map[verdict.Verdict]int)
	for range 30 {
		all := replicated(r, 300)
		for i, res := range check(all, asked, "") {
			want := map[bool]verdict.Verdict{true: verdict.Held, false: verdict.Broken}[saturated(all, asked[i].level, asked[i].form)]
			require.Equal(t, want, res.Verdict, "%s: %s", res.Claim, res.Reason)
			if count[res.Claim] == nil {
				count[res.Claim] = make(map[verdict.Verdict]int)
			}
			count[res.Claim][want]++
		}
	}
	t.Log(count)
	for c, verdicts := range count {
		require.Len(t, verdicts, 2, c)
	}
}
