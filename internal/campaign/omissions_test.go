package campaign_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

func TestOmitFaults(t *testing.T) {
	const defaults = "partition,kill,power,action"
	for world, want := range map[string][]string{
		experiment.Sim:    nil,
		experiment.Docker: {"the default faults in docker leave out power"},
	} {
		s, _ := campaign.Defaults(sut.Subject(), world)
		s.Setting = "abd"
		s.Nemesis = s.Usual(defaults)
		var l ledger.Ledger
		campaign.OmitFaults(&l, s, defaults)
		require.Equal(t, want, l.Omitted, world)
	}
}
