package hunt

import (
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// Reads that do not write back tell values which one replica has. On a quick network that is seldom
// seen, but a strike shows it nearly always.
func TestStrikesTurnExposuresIntoViolations(t *testing.T) {
	testsize.Long(t)
	c := small("majority-query-tag", 1, 1)
	c.Base.Nemesis, c.Base.Rate, c.Base.Keys = "", 1000, 4
	c.Pinned = nil
	h := hunterOf(t, c)
	var names []string
	execute := func(s experiment.Spec) []history.Op {
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		h := out.Run.History
		for i := range h.Ops { // a longer run has the same keys under other numbers
			name := h.Keys[h.Ops[i].Key]
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
			h.Ops[i].Key = int32(slices.Index(names, name))
		}
		return h.Ops
	}
	struck, broken := 0, 0
	for calm := h.plan.Main().Calm; calm.Seed <= 10 && (struck < 10 || testsize.Full()); calm.Seed++ {
		parent := h.observe(t.Context(), h.plan.RunOf(calm))
		for i, x := range parent.exposures {
			if parent.failure != nil || x.At < 0 || x.Holders == nil {
				continue
			}
			s, err := h.target(lead{parent: parent, exposure: &parent.exposures[i]})
			if errors.Is(err, errNoTarget) { // The exposure is too late for a run of this length.
				continue
			}
			require.NoError(t, err)
			later := func(op history.Op) bool { return op.Return > x.At+int64(s.Before) }
			require.Equal(t, slices.DeleteFunc(execute(calm), later), slices.DeleteFunc(execute(s), later), "the run is another one before the strike")
			struck++
			if f := h.observe(t.Context(), h.plan.RunOf(s)).failure; f != nil {
				require.Equal(t, checkers.Linearizable, f.Claim)
				broken++
			}
		}
	}
	require.GreaterOrEqual(t, struck, 10)
	require.Greater(t, broken, struck/2, "few of %d strikes break anything", struck)
}

func TestExposuresComeFirstAndNotForEver(t *testing.T) {
	var c targets
	exposed := func(name string) *observation {
		return &observation{exposures: []harness.Exposure{{Name: name, Holders: []int{0}}}}
	}
	for range mostFollowed {
		c.add(exposed("copies:common"))
	}
	first := c.next()
	require.NotNil(t, first.exposure)
	struck := exposed("copies:of a strike")
	struck.from = first
	c.add(struck)
	rare := exposed("copies:rare")
	c.add(rare)
	require.Equal(t, lead{parent: rare, exposure: &rare.exposures[0]}, c.next(), "a new name has to wait for a common one")
	for range mostFollowed - 2 {
		require.NotNil(t, c.next().exposure)
	}
	require.Len(t, c.trails, 2, "a strike is struck at again")
	require.Equal(t, lead{}, c.next(), "exposures take all runs")
}

func TestStrikesKeepToWhatWasAskedFor(t *testing.T) {
	testsize.Long(t)
	for faults, allowed := range map[string]bool{"": true, "kill": true, "kill:one": false, "kill@1s": false, "kill,survivable": false, "partition": false} {
		require.Equal(t, allowed, asked(t, "nemesis", faults).plan.Main().MayTarget(nemesis.Spec{Kind: "kill"}), faults)
	}
}
