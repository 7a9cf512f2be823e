package nightly

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestUnfinishedAimedRunIsNamed(t *testing.T) {
	n := newNight(config(t))
	ctx, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	require.NoError(t, n.aim(ctx, n.searchEnd()))
	require.Contains(t, n.ledger.Omitted, "an aimed run (power-outages) of abd in sim, for lack of time")
}
