package campaign

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

func TestSameFailure(t *testing.T) {
	stale := ledger.KeyOf("abd", failure.Kind{Claim: checkers.Linearizable})
	panics := ledger.KeyOf("abd", failure.Kind{Claim: checkers.NoCrash, Detail: "nil map"})
	seen := func(key ledger.Key, ingredients ...string) Identity {
		return Identity{Key: key, Profile: ingredient.Profile{Maybe: ingredients}, Final: true}
	}
	const network, restart = ingredient.Network, ingredient.Restart

	for name, c := range map[string]struct {
		a, b Identity
		same bool
	}{
		"another claim":                {seen(stale), seen(panics), false},
		"unknown ingredients":          {Identity{Key: stale}, seen(stale, "clock"), true},
		"a kill and a partition":       {seen(stale, restart, network), seen(stale, network), true},
		"a kill and a disk error":      {seen(stale, restart, network), seen(stale, "disk", network), false},
		"skew and a partition":         {seen(stale, "clock", ingredient.Deletes), seen(stale, network, ingredient.Deletes), false},
		"one panic under two faults":   {seen(panics, "clock"), seen(panics, network), true},
		"before an examination":        {Identity{Key: stale, Profile: ingredient.Profile{Maybe: []string{"clock"}}}, Identity{Key: stale}, true},
		"one does without the other's": {Identity{Key: stale, Profile: ingredient.Profile{Needs: []string{"clock"}}}, Identity{Key: stale}, false},
	} {
		require.Equal(t, c.same, c.a.Same(c.b), name)
		require.Equal(t, c.same, !c.b.IsNew([]Identity{c.a}), name)
	}
}

func TestTheNetworkIsNoCauseOfAProvisionalFailure(t *testing.T) {
	const network, restart = ingredient.Network, ingredient.Restart
	seen := func(ingredients ...string) Identity {
		return Identity{Profile: ingredient.Profile{Maybe: ingredients}, Final: true, Provisional: true}
	}
	kill, partition := seen(restart, network), seen(network)
	require.True(t, kill.Same(kill))
	require.True(t, partition.Same(kill), "a kill also cuts the network")
	require.False(t, kill.Same(partition), "the restart cannot have caused it")

	race := Identity{Profile: ingredient.Profile{Needs: []string{network}}}
	require.False(t, race.Same(Identity{}))
	race.Provisional = true
	require.True(t, race.Same(Identity{}), "network faults may only make it more frequent")
}
