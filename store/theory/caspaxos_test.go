package theory_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/simstore"
	"github.com/assay-chaos/assay/subject"
)

func TestCASPaxosNeedsTimeForTurns(t *testing.T) {
	const ms = time.Millisecond
	for choice, want := range map[subject.Choice]bool{
		{Nodes: 5, OpTimeout: 200 * ms}:        true,
		{Nodes: 5, OpTimeout: 40 * ms}:         false,
		{Nodes: 10, OpTimeout: 200 * ms}:       true,
		{Nodes: 10, N: 2, OpTimeout: 200 * ms}: false,
		{Nodes: 10, N: 2, OpTimeout: 400 * ms}: true,

		{Nodes: 5, OpTimeout: 400 * ms, RoundTrip: 40 * ms}:  false,
		{Nodes: 5, OpTimeout: 1000 * ms, RoundTrip: 40 * ms}: true,
	} {
		choice.Setting = "caspaxos"
		d, err := simstore.Subject().Deployed(choice)
		require.NoError(t, err)
		require.Equal(t, want, d.Expect(checkers.Available).Holds, "%+v", choice)
		require.Equal(t, want, d.Expect(checkers.Converges).Holds, "%+v", choice)
	}
}
