package nemesis

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// shaped has a role that is named like a variant of kill, and a state of its own named leader.
type shaped struct{ harness.System }

func (shaped) Name() string              { return "shaped" }
func (shaped) States() []string          { return []string{"donor", leader} }
func (shaped) Actions() []harness.Action { return []harness.Action{{Name: "compact", Target: "donor"}} }

func (shaped) Roles(int) ([]harness.Role, error) {
	return []harness.Role{{Name: "data", Nodes: []int{0, 1}}, {Name: "late", Nodes: []int{2}, NoClients: true}}, nil
}

func (shaped) InState(context.Context, harness.World, int, string) (bool, error) { return true, nil }

func (shaped) Act(context.Context, harness.World, string, int) (string, error) { return "done", nil }

func TestCanonical(t *testing.T) {
	for list, want := range map[string]string{
		"kill, pause:n0":        "kill, pause:n0",
		"kill:data:all@2s":      "kill:role=data:all@2s",
		"kill:late,pause:late":  "kill:late,pause:role=late",
		"slowdisk:donor":        "slowdisk:state=donor",
		"pause:leader":          "pause:state=leader",
		"action:data:compact":   "action:role=data:compact",
		"all,survivable":        "all,action,survivable",
		"all,action:compact@1x": "all,action:compact@1x",
		"link:delay:5ms:data":   "link:delay:5ms:role=data",
	} {
		got, err := ClusterOf(shaped{}, 3).Canonical(list)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
}

func FuzzCanonical(f *testing.F) {
	for _, list := range []string{"kill:data:all@2s", "all,upgrade", "action:compact:n1,pause:same", "partition:ring:donor", "link:clients:late", "disk:rollback:n7"} {
		f.Add(list)
	}
	c := ClusterOf(shaped{}, 3)
	c.Upgradable = []int{0, 1}
	f.Fuzz(func(t *testing.T, list string) {
		canonical, err := c.Canonical(list)
		if err != nil {
			return
		}
		again, err := c.Canonical(canonical)
		require.NoError(t, err)
		require.Equal(t, canonical, again)
		specs, err := Parse(canonical)
		require.NoError(t, err)
		if schedule, err := c.Schedule(func(Spec) bool { return true }, 1, specs, 4*time.Second); err == nil {
			stored, err := Encode(schedule)
			require.NoError(t, err)
			_, err = Decode(stored)
			require.NoError(t, err)
		}
	})
}
