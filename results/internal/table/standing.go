package table

import (
	"slices"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// outcome is the result of a claim in a row, over all mixes. The most urgent comes first.
type outcome int

const (
	promiseBroken outcome = iota
	claimBroken
	claimUndecided
	claimHeld
	partlyHeld // Under some mixes, the claim is not promised or has no runs.
	notCaught  // The claim is promised under no mix, and no run broke it.
	notChecked
)

// standing is an outcome with its circumstances.
type standing struct {
	outcome outcome
	// under names the faults of a broken or undecided claim, as in "under partitions". It is "" if no fault was
	// needed, or the matrix has only one mix.
	under string
	// sole means that one mix broke the claim, and that it held under every mix without those faults.
	sole bool
}

func (m *Matrix) standing(claim, row string) standing {
	mixes := map[*mark][]string{}
	for _, mix := range m.Columns {
		k := m.cellAt(claim, row, mix).mark()
		mixes[k] = append(mixes[k], mix)
	}
	undecided := slices.Concat(mixes[marks[Undecided]], mixes[marks[RunFailed]], mixes[marks[Silent]])
	undecided = xslices.AppendNew(undecided, m.unmet(claim, row)...)
	notHeld := xslices.Without(m.Columns, mixes[heldMark]...)

	switch broken := mixes[brokenMark]; {
	case mixes[alarmMark] != nil || m.ledgerBroke(claim, row):
		return standing{outcome: promiseBroken, under: under(causes(mixes[alarmMark], m.Columns))}
	case broken != nil:
		found := causes(broken, m.Columns)
		sole := len(found) == 1 && undecided == nil && slices.Equal(found, notIncluding(notHeld, found))
		return standing{outcome: claimBroken, under: under(found), sole: sole && mixes[heldMark] != nil}
	case undecided != nil:
		return standing{outcome: claimUndecided, under: under(causes(undecided, m.Columns))}
	case mixes[heldMark] != nil && len(notHeld) == 0:
		return standing{outcome: claimHeld}
	case mixes[heldMark] != nil:
		return standing{outcome: partlyHeld}
	case mixes[marks[NotSeen]] != nil:
		return standing{outcome: notCaught}
	}
	return standing{outcome: notChecked}
}

// unmet returns the faults under which no run decided a promise. A cell can hold although a fault of its mix
// never took effect. The faults that only aimed runs have are in no column, so they are named among the gaps instead.
func (m *Matrix) unmet(claim, row string) (faults []string) {
	if m.Ledger == nil {
		return nil
	}
	own := func(o ledger.Obligation) bool {
		return o.Setting == row && string(o.Claim) == claim && !m.Ledger.Evidence[o].AimedOnly
	}
	return xslices.Map(xslices.Filter(m.Ledger.Unmet(), own), func(o ledger.Obligation) string { return o.Fault })
}

// ledgerBroke also knows the promises that were broken outside the cells, while costs were measured.
func (m *Matrix) ledgerBroke(claim, row string) bool {
	own := func(k ledger.Key) bool { return k.Setting == row && string(k.Claim) == claim }
	return m.Ledger != nil && slices.ContainsFunc(m.Ledger.Failures.Keys(), own)
}

// rowsWith returns the rows in which a claim has one of some outcomes.
func (m *Matrix) rowsWith(claim string, outcomes ...outcome) []string {
	return xslices.Filter(m.settings(), func(row string) bool {
		return slices.Contains(outcomes, m.standing(claim, row).outcome)
	})
}
