package matrix

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// A cell leads to a run that broke its own claim, a reason names the seed of its run, and what
// is said of all runs counts what was proved.
func TestWhatIsToldOfRunsIsTheirs(t *testing.T) {
	c := clocksOf(t)
	c.Insist, c.Runs, c.Base.Seed, c.Out = false, 3, 1, t.TempDir()
	c.Claims = []checkers.Claim{checkers.Linearizable, checkers.NoLostWrites, checkers.Converges}
	c.execute = func(_ context.Context, s experiment.Spec, _ experiment.Options) (*trial.Outcome, error) {
		out := &trial.Outcome{Run: &harness.Result{History: &history.History{Ops: make([]history.Op, 7), Faults: []history.Fault{
			{Kind: "clock", Effect: history.Proof{OK: true}, Recovery: history.Proof{OK: true}}, {Kind: "kill", Effect: history.Proof{OK: true}}}}}}
		for i, claim := range c.Claims {
			r := checkers.Result{Claim: claim, Verdict: checkers.Held}
			if s.Seed == uint64(i)+1 {
				r.Verdict, r.Reason = []checkers.Verdict{checkers.Broken, checkers.Broken, checkers.Unknown}[i], "nobody knows"
			}
			out.Results = append(out.Results, r)
		}
		out.Results = append(out.Results, checkers.Result{Claim: checkers.Tested, Verdict: checkers.Held})
		return out, nil
	}
	c.save = func(_ context.Context, s experiment.Spec, o campaign.SaveOptions) (campaign.Saved, error) {
		dir, err := results.Create(o.Root, o.Name(&s))
		return campaign.Saved{Dir: dir}, err
	}
	var last Progress
	c.Progress = func(p Progress) { last = p }
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	require.Equal(t, Progress{Runs: 3, Of: 3, Work: 1}, last, "as many as the matrix tells of")
	require.Contains(t, m.Title, "seeds 1 to 3")
	require.Equal(t, "3 runs including the aimed ones, 21 operations; 1 ordinary run undecided; faults that took effect and were healed: 3 clock", m.Tested)
	for _, r := range m.Rows {
		switch cell := r.Cells[0]; checkers.Claim(r.Group) {
		case checkers.Linearizable:
			require.True(t, strings.HasSuffix(cell.Path, "-clock-1"), cell.Path)
		case checkers.NoLostWrites:
			require.True(t, strings.HasSuffix(cell.Path, "-clock-2"), cell.Path)
		case checkers.Converges:
			require.Contains(t, cell.Note, "seed 3: nobody knows")
		}
	}
}

func TestStaleReadsAreCounted(t *testing.T) {
	h := &history.History{Keys: []string{"x"}, Ops: []history.Op{
		sample.Write(1, 0, 1, history.OK), sample.Write(2, 2, 3, history.OK), sample.Read(1, 4, 5), sample.Read(2, 6, 7), sample.Read(2, 8, 9)}}
	missed, served := stale(h, func(*history.Op) bool { return true })
	require.Equal(t, []int{1, 3}, []int{missed, served})
}
