package experiment_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/store/sut"
)

// of is a run of a workload on the setting that it is usually run with.
func of(t *testing.T, workload, faults string, seed uint64) experiment.Spec {
	t.Helper()
	s := spec(reference.For(workload), faults, seed)
	s.Workload = workload
	return s
}

func execute1(t *testing.T, s experiment.Spec) *trial.Outcome {
	t.Helper()
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Held, out.Result(checkers.Tested).Verdict, out.Result(checkers.Tested).Reason)
	return out
}

// What a workload's usual setting promises holds, under everything.
func TestWorkloadsHold(t *testing.T) {
	testsize.Long(t)
	for _, workload := range []string{"set", "counter", "append", "bank", "feed", "lock-fenced"} {
		t.Run(workload, func(t *testing.T) {
			for _, nodes := range []int{3, 5} {
				for seed := range testsize.Pick[uint64](1, 5) {
					s := of(t, workload, "all", seed)
					if workload == "lock-fenced" {
						// It is slow, and each node has to be asked often enough.
						s = locked(t, workload, "all", seed)
						s.Clients, s.Keys = 3*nodes, 3*nodes
					}
					s.Nodes = nodes
					for _, r := range execute1(t, s).Results {
						require.Equal(t, checkers.Held, r.Verdict, "%d nodes, seed %d: %s: %s", nodes, seed, r.Claim, r.Reason)
					}
				}
			}
		})
	}
}

// How often each claim was broken in a few runs.
func brokenIn(t *testing.T, runs int, make func(seed uint64) experiment.Spec) map[checkers.Claim]int {
	t.Helper()
	n := map[checkers.Claim]int{}
	for seed := range uint64(runs) {
		for _, r := range execute1(t, make(seed)).Results {
			if r.Verdict == checkers.Broken {
				n[r.Claim]++
			}
		}
	}
	return n
}

// A setting without compare-and-set loses updates, with no fault at all, so the
// test above could have failed.
func TestWorkloadsBreakWithoutCAS(t *testing.T) {
	for workload, want := range map[string]map[checkers.Claim]int{
		"set":     {checkers.Linearizable: 3, checkers.NoLostElements: 3},
		"append":  {checkers.Linearizable: 3, checkers.NoLostElements: 3},
		"counter": {checkers.Linearizable: 3, checkers.Counted: 3},
		"bank":    {checkers.Linearizable: 3, checkers.Conserved: 3},
	} {
		require.Equal(t, want, brokenIn(t, 3, func(seed uint64) experiment.Spec {
			s := of(t, workload, "", seed)
			s.Setting = "abd"
			return s
		}), workload)
	}
}

// The cache fails what eventual consistency promises, and passes what caches do:
// with the best of ledgers, and with no fault.
func TestBalanceIsACache(t *testing.T) {
	for _, faults := range []string{"", "all"} {
		for seed := range uint64(5) {
			s := of(t, "balance", faults, seed)
			s.Claims = []checkers.Claim{checkers.Converges, checkers.ConvergesWhenRead}
			out := execute1(t, s)
			require.Equal(t, checkers.Broken, out.Result(checkers.Converges).Verdict)
			r := out.Result(checkers.ConvergesWhenRead)
			require.Equal(t, checkers.Held, r.Verdict, r.Reason)
		}
	}
	// The feed is the other way round: nobody has to read.
	s := of(t, "feed", "all", 1)
	require.Equal(t, checkers.Held, execute1(t, s).Result(checkers.Converges).Verdict)
	// And the details of a ledger that tells different things stay different.
	require.NotZero(t, brokenIn(t, 5, func(seed uint64) experiment.Spec {
		s := of(t, "balance", "kill,partition", seed)
		s.Setting = "read-repair-only"
		return s
	})[checkers.ConvergesWhenRead])
}

// A feed needs anti-entropy to converge, and durable posts to lose none.
func TestFeedBreaks(t *testing.T) {
	for setting, c := range map[string]struct {
		faults string
		claim  checkers.Claim
	}{
		"read-repair-only": {"partition", checkers.Converges},
		"abd-nofsync":      {"kill", checkers.NoLostWrites},
	} {
		require.NotZero(t, brokenIn(t, testsize.Pick(4, 10), func(seed uint64) experiment.Spec {
			s := of(t, "feed", c.faults, seed)
			s.Setting = setting
			return s
		})[c.claim], setting)
	}
}

// A feed tells how soon posts are seen.
func TestFeedTellsHowSoonPostsAreSeen(t *testing.T) {
	r := execute1(t, of(t, "feed", "link:delay:50ms", 1)).Result(checkers.NoLostWrites)
	require.NotEmpty(t, r.Figures)
	require.NotEmpty(t, r.Visibility)
	last := r.Visibility[len(r.Visibility)-1]
	require.Equal(t, last.Of, last.Seen, "in the end all followers see it: %+v", last)
	late := false
	for _, v := range r.Visibility {
		late = late || v.Seen < v.Of
	}
	require.True(t, late, "and not at once: %+v", r.Visibility)
}

// locked is a run long enough for leases to end during a pause.
func locked(t *testing.T, workload, faults string, seed uint64) experiment.Spec {
	s := of(t, workload, faults, seed)
	s.SetDuration(10 * time.Second)
	return s
}

// A lease is broken by what time can do, and a fencing token is not. Without faults
// the lease holds.
func TestLeasesBreak(t *testing.T) {
	testsize.Long(t)
	runs := testsize.Pick(4, 12)
	lease := func(workload, faults string) int {
		return brokenIn(t, runs, func(seed uint64) experiment.Spec { return locked(t, workload, faults, seed) })[checkers.Linearizable]
	}
	require.Zero(t, lease("lock", ""))
	for _, faults := range []string{"pause", "clock"} {
		require.NotZero(t, lease("lock", faults), faults)
		require.Zero(t, lease("lock-fenced", faults), faults)
	}
}

// The bank under a partition: the side without a majority refuses, within the time
// limit, and the other serves. Neither shows money that is not there.
func TestMinoritySideOfTheBankRefuses(t *testing.T) {
	s := of(t, "bank", "", 1)
	s.Nodes = 5
	s.Clients = 10
	s.Schedule = []harness.Episode{{For: s.During, Fault: nemesis.NewPartition("bank", "majority", []int{4, 3, 2, 1, 0})}}
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	for _, c := range []checkers.Claim{checkers.Linearizable, checkers.Conserved, checkers.Recovers} {
		require.Equal(t, checkers.Held, out.Result(c).Verdict, out.Result(c).Reason)
	}
	h := out.Run.History
	require.Len(t, h.Faults, 1)
	from, to := h.Faults[0].Effect.At, h.Faults[0].Start+int64(s.During-s.OpTimeout)
	served := map[string]int{}
	for i := range h.Ops {
		o := &h.Ops[i]
		if o.Call < from || o.Call > to {
			continue
		}
		side := "minority"
		if o.Node < 3 {
			side = "majority"
		}
		served[fmt.Sprint(side, " ", o.F, " ", o.Outcome)]++
		if side == "minority" {
			require.NotEqual(t, history.OK, o.Outcome)
			require.LessOrEqual(t, o.Return-o.Call, int64(s.OpTimeout), "it refuses within the time limit")
		}
	}
	require.Greater(t, served["majority transfer ok"], 100, "%v", served)
	require.Greater(t, served["majority read-all ok"], 100, "%v", served)
	require.NotZero(t, served["minority transfer fail"]+served["minority transfer info"], "%v", served)
	require.NotZero(t, served["minority read-all fail"], "%v", served)
}

// Two runs of one seed are the same to the byte, whatever clients do.
func TestWorkloadsAreDeterministic(t *testing.T) {
	testsize.Long(t)
	for _, w := range reference.Offers() {
		for _, setting := range []string{reference.For(w.Name), "majority-lww"} {
			s := of(t, w.Name, "all", 5)
			s.Setting = setting
			s.SetDuration(2 * time.Second)
			s.OpTimeout = 300 * time.Millisecond
			if s.Validate() != nil {
				continue // it cannot do without compare-and-set
			}
			a, err := experiment.Execute(t.Context(), s, experiment.Options{})
			require.NoError(t, err)
			b, err := experiment.Execute(t.Context(), s, experiment.Options{})
			require.NoError(t, err)
			require.Equal(t, a.Hash, b.Hash, w.Name)
			require.Equal(t, a.Results, b.Results, w.Name)
			s.Seed++
			c, err := experiment.Execute(t.Context(), s, experiment.Options{})
			require.NoError(t, err)
			require.NotEqual(t, a.Hash, c.Hash, w.Name)
		}
	}
}

// What does not fit is refused, with what to take instead.
func TestUnfitWorkloads(t *testing.T) {
	s := of(t, "lock", "", 1)
	s.Setting = "abd"
	require.ErrorContains(t, s.Validate(), "use --setting caspaxos")
	require.True(t, s.Unfit())
	s = of(t, "feed", "", 1)
	s.Nodes, s.N = 5, 3
	require.ErrorContains(t, s.Validate(), "use --n 5, or 3 nodes")
	s = of(t, "bank", "", 1)
	s.Nodes, s.N = 5, 3
	require.NoError(t, s.Validate(), "a bank under compare-and-set is one key")
	s.Setting = "abd"
	require.ErrorContains(t, s.Validate(), "use --n 5, or 3 nodes")
	s = of(t, "bank", "", 1)
	s.Workload = "casino"
	require.ErrorContains(t, s.Validate(), "lock-fenced")
	s = of(t, "bank", "", 1)
	s.Claims = []checkers.Claim{checkers.Counted}
	require.ErrorContains(t, s.Validate(), "cannot be checked on the workload bank; these can: linearizable, no-lost-write, converges")
}

// Theory has something to say of every claim that a workload is judged by.
func TestEveryJudgedClaimIsExpected(t *testing.T) {
	for _, w := range reference.Offers() {
		for _, setting := range []string{"caspaxos", "abd", "one-one"} {
			s := spec(setting, "", 1)
			s.Workload = w.Name
			if s.Validate() != nil {
				continue
			}
			require.NotEmpty(t, s.Judged())
			for _, c := range s.Judged() {
				x, err := s.Expect(c)
				require.NoError(t, err)
				require.NotContains(t, x.Reason, "nothing is known", "%s on %s: %s", w.Name, setting, c)
			}
		}
	}
}

// What nobody named and a short run cannot tell does not make it unknown; what
// somebody named does.
func TestTooLittleForAClaimThatNobodyNamed(t *testing.T) {
	s := experiment.Default(sut.Subject(), experiment.Sim)
	s.Setting, s.Nemesis, s.Seed = "write-one-read-all", "partition", 1
	s.SetDuration(5 * time.Second)
	require.Contains(t, s.Claimed(), checkers.ServesBySide)
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Held, out.Verdict)

	s.Claims = []checkers.Claim{checkers.ServesBySide}
	out, err = experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Unknown, out.Verdict)
}
