package assay_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// unplaced is a store whose nodes cannot say which keys are theirs.
type unplaced struct {
	*sut.System
	alter func(node int, r *harness.Replica) // may be nil
}

func newSystem(n, r, w int) (harness.System, error) {
	p, err := sut.ProfileByName("majority-lww")
	p.N, p.R, p.W = n, r, w
	return unplaced{System: sut.New(p)}, err
}

func (s unplaced) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	row, err := s.System.Inspect(ctx, w, node, keys)
	for i := range row {
		if s.alter != nil && keys[i] == "r0" {
			s.alter(node, &row[i])
		}
		row[i].Elsewhere = false
	}
	return row, err
}

func quorumStore() *assay.Subject {
	store := &assay.Subject{Name: "store", Settings: []assay.Setting{{
		Name: "lww", Quorums: "3/2/2",
		Configure: func(c subject.Configuration) (harness.System, error) { return newSystem(c.N, c.R, c.W) },
		Promises:  []assay.Promise{{Claim: "no-stale-read", Except: "clock", If: "r + w > n"}},
	}}}
	store.Settings[0].Duration = 2 * time.Second
	return store
}

func TestQuorumsReachTheStore(t *testing.T) {
	testsize.Long(t)
	store := quorumStore()
	assay.Test(t, store, "register", assay.Quorums("5/quorum/quorum"), assay.Nemesis("none"))
	assay.Test(t, store, "register", assay.Quorums("3/one/one"), assay.Breaks(checkers.FreshReads))
}

// The quorum tutorial shows this call.
func TestQuorumsUnderDefaultFaults(t *testing.T) {
	testsize.Long(t)
	store := quorumStore()
	assay.Test(t, store, "register", assay.Quorums("5/quorum/quorum"))
}

func TestRegressionCasesFollowOnlyDefaultQuorums(t *testing.T) {
	for name, c := range map[string]struct{ chosen, want int }{
		"the default":           {0, 2},
		"the default, replayed": {1, 2},
		"another choice":        {3, 3},
	} {
		before := quorumStore()
		before.Settings[0].Quorums = "3/1/2"
		s := experiment.Default(before, experiment.Sim)
		s.Setting, s.R = "lww", c.chosen
		s.Claims = []checkers.Claim{checkers.FreshReads}
		s.SetDuration(time.Second)
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		known := campaign.Known{Test: campaign.CaseOf(out)}
		again, err := known.Spec(quorumStore(), s.Budget)
		require.NoError(t, err)
		require.Equal(t, c.want, again.R, name)
	}
}

func TestMatrixCatchesFalseRule(t *testing.T) {
	for rule, want := range map[string]int{"r + w > n": results.ExitHeld, "r + w >= n": results.ExitBroken} {
		store := quorumStore()
		store.Settings[0].Promises[0].If = rule
		m, err := matrix.Run(t.Context(), matrix.Config{
			Base: matrix.Base(store), Settings: store.Names(), Mixes: []matrix.Mix{matrix.MixOf("partition")}, Runs: 2,
			Quorums: []quorum.Sizes{{N: 3, R: 1, W: 2}, {N: 3, R: 2, W: 2}},
		})
		require.NoError(t, err)
		require.Equal(t, want, m.ExitStatus(), rule)
	}
}

func TestConvergenceWithMoreNodesThanReplicas(t *testing.T) {
	for _, c := range []struct {
		want   checkers.Verdict
		reason string
		alter  func(node int, r *harness.Replica)
	}{
		{checkers.Held, "3 replicas on", nil},
		{checkers.Broken, "it is on only 2 nodes", func(node int, r *harness.Replica) {
			r.Present, r.Value = node < 2, 1
		}},
		{checkers.Broken, "and node 2 holds 2", func(node int, r *harness.Replica) {
			r.Present, r.Value, r.Stamp = node < 4, 1, ""
			if node >= 2 {
				r.Value = 2
			}
		}},
		{checkers.Unknown, "more than 3 nodes hold", func(_ int, r *harness.Replica) {
			if r.Elsewhere { // a leftover at a fallback node
				r.Present, r.Value = true, 1
			}
		}},
	} {
		store := quorumStore()
		store.Settings[0].Configure = func(q subject.Configuration) (harness.System, error) {
			system, err := newSystem(q.N, q.R, q.W)
			return unplaced{system.(unplaced).System, c.alter}, err
		}
		s := experiment.Default(store, experiment.Sim)
		s.Setting, s.Nodes, s.W, s.Settle = "lww", 5, quorum.All, time.Second
		s.Claims = []checkers.Claim{checkers.Converges}
		s.SetDuration(time.Second)
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		result := out.Result(checkers.Converges)
		require.Equal(t, c.want, result.Verdict, result.Reason)
		require.Contains(t, result.Reason, c.reason)
		require.Equal(t, 3, out.Record().W, "all replicas, not all nodes")
		require.Contains(t, strings.Join(s.Command(), " "), "--w all")
	}
}

func TestInvalidQuorumSettings(t *testing.T) {
	for want, change := range map[string]func(*assay.Setting){
		"set Quorums":      func(s *assay.Setting) { s.Quorums = "" },
		"set Configure":    func(s *assay.Setting) { s.Configure = nil },
		"3/4/1 has R = 4":  func(s *assay.Setting) { s.Quorums = "3/4/1" },
		`unknown name "x"`: func(s *assay.Setting) { s.Promises[0].If = "x > 1" },
		"can have no rule": func(s *assay.Setting) { s.Promises[0].Claim = checkers.NoCrash },
	} {
		store := quorumStore()
		change(&store.Settings[0])
		require.ErrorContains(t, store.Validate(), want)
	}
}

func TestChosenQuorumsSelectTheGrid(t *testing.T) {
	store := quorumStore()
	store.Settings = append(store.Settings, store.Settings[0])
	store.Settings[1].Name, store.Grid = "strongest", "lww"
	s := experiment.Default(store, experiment.Sim)
	require.Equal(t, "strongest", s.DefaultSetting())
	s.R = 1
	require.Equal(t, "lww", s.DefaultSetting())
}
