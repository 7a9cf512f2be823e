package harness

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestTraitsAreStoredByName(t *testing.T) {
	require.Equal(t, AtSite, Traits(1)<<(len(traitNames)-1), "each trait has a name")
	data, err := json.Marshal(Kills | RemovesNode | Brief)
	require.NoError(t, err)
	require.Equal(t, `"kills,removes-node,brief"`, string(data))

	var read Traits
	require.NoError(t, json.Unmarshal([]byte(`"pauses,of-a-later-release"`), &read))
	require.Equal(t, Pauses, read)
}

func TestAccountTraits(t *testing.T) {
	a := &Account{Planned: []PlannedFault{
		{Kind: "pause"}, // never began
		{ID: new(0), Kind: "brownout", Traits: Pauses},
		{ID: new(1), Kind: "disk", Variant: "slow", Traits: SlowsDisk},
		{ID: new(2), Kind: "kill", Variant: "quick"},
	}}
	for name, c := range map[string]struct {
		account *Account
		fault   history.Fault
		want    Traits
	}{
		"recorded":                  {a, history.Fault{ID: 0, Kind: "brownout"}, Pauses},
		"the wording is ignored":    {a, history.Fault{ID: 1, Kind: "disk", Detail: "truncate n1"}, SlowsDisk},
		"an account without traits": {a, history.Fault{ID: 2, Kind: "kill"}, Kills | Restarts | Brief},
		"no account":                {nil, history.Fault{Kind: "disk", Detail: "rollback n1"}, OnFiles | Restarts | Kills | RollsBack},
		"an unknown kind":           {nil, history.Fault{Kind: "brownout"}, 0},
	} {
		require.Equal(t, c.want, c.account.Traits(&c.fault), name)
	}
}

func FuzzTraits(f *testing.F) {
	f.Add([]byte("kills,restarts,,unknown"))
	f.Fuzz(func(t *testing.T, text []byte) {
		var first, second Traits
		require.NoError(t, first.UnmarshalText(text))
		require.NoError(t, second.UnmarshalText([]byte(first.String())))
		require.Equal(t, first, second)
	})
}

func TestSitePattern(t *testing.T) {
	const name = "after-rename/data/snap/N.db"
	for pattern, matches := range map[SitePattern]bool{
		"": true, name: true, "after-rename/*": true, "*.db": true, "*-rename/*/snap/*": true, "aft*": true,
		"before-rename/*": false, "after-rename/data": false, "*/wal/*": false,
	} {
		require.NoError(t, pattern.Validate())
		require.Equal(t, matches, pattern.Match(name), pattern)
	}
	for _, pattern := range []SitePattern{"rename/*", "N.db", "failpoint", "after-write/["} {
		require.Error(t, pattern.Validate(), pattern)
	}
}
