package ledger

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
)

func TestGridAsRows(t *testing.T) {
	var l Ledger
	require.Nil(t, l.Grid())

	l.Require(Obligation{scope, checkers.Linearizable, "kill"}, Required)
	l.Require(Obligation{Scope{"docker", "abd"}, checkers.Linearizable, "clock"}, Required)
	l.Add(ending("kill", true, checkers.Held).run(0))
	require.Equal(t, [][]string{{"fault", "linearizable"}, {"clock", "none"}, {"kill", "1"}}, l.Grid())
	require.Equal(t, [][]string{{"fault", "linearizable"}, {"kill", "1"}}, l.GridIn("sim"))
}

func TestEntriesOfEarlierReleases(t *testing.T) {
	var l Ledger
	l.Omit("%d disks", 2)
	l.Expect(Series{Scope: scope, Name: "probe", Extra: true})
	l.Expect(Series{Scope: scope, Name: "outage", Extra: true})
	l.AddIgnored(scope, "probe")

	require.Equal(t, 1, l.Total().Runs)
	require.ElementsMatch(t, []string{"2 disks", "outage, for lack of time"}, l.Omissions())
}
