package planner

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

func TestLeavingOutAVariantKeepsTheOtherScenarios(t *testing.T) {
	scenarios := func(unfelt string) map[string]bool {
		s := exceptClock(t, "abd", "")
		s.Subject.Settings[0].Unfelt = unfelt
		s.Nemesis = s.Usual("partition,kill,power,pause")
		names := map[string]bool{}
		for _, run := range aimed(t, Request{Spec: s, AnyFault: true}) {
			require.NotContains(t, run.Spec.Nemesis, unfelt)
			names[run.Entry.Name] = true
		}
		return names
	}
	require.Equal(t, scenarios("resource"), scenarios("partition:ring"))
}

func TestLeavingOutAVariantKeepsTheProbes(t *testing.T) {
	s := exceptClock(t, "abd", "")
	s.Subject.Settings[0].Unfelt = "partition:ring,kill:all"
	p := prober{Space: newSpace(Request{Spec: s}, false), ledger: new(ledger.Ledger)}
	p.probeProcedure(catalogue.Failover, s)
	p.probeProcedure(catalogue.Recovery, s)
	require.Len(t, p.runs, 2, p.ledger.Omissions())
}
