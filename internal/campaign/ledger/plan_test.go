package ledger

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
)

func TestOmissionsFollowFromEntriesWithoutEvidence(t *testing.T) {
	l := Ledger{Omitted: []string{"a sentence of an earlier release"}}
	for _, setting := range []string{"a", "b", "c"} {
		for _, fault := range []string{"power", "disk"} {
			l.Plan(Part(Scope{"docker", setting}, Fault, fault), Plan{Obstacle: "there is no FUSE"})
		}
	}
	l.Credit(Obligation{Scope{"docker", "c"}, checkers.NoCrash, "power"}, Evidence{Held: 1})
	want := []string{
		"a sentence of an earlier release",
		"a and b in docker: disk and power, because there is no FUSE",
		"c in docker: disk, because there is no FUSE",
	}
	require.Equal(t, want, l.Omissions())

	text, err := json.Marshal(l)
	require.NoError(t, err)
	var released struct{ Omitted []string }
	require.NoError(t, json.Unmarshal(text, &released))
	require.Equal(t, want, released.Omitted)
	var read Ledger
	require.NoError(t, json.Unmarshal(text, &read))
	require.Equal(t, l, read)
}
