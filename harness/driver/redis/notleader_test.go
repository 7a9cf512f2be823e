package redis

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestStandaloneNodeRefersToItsLeader(t *testing.T) {
	for reply, want := range map[string]struct {
		leader  int
		follows bool
	}{
		"-MOVED 0 n1:6379":        {1, true},
		"-TRY n1:6379":            {1, true},
		"-TRY later":              {-1, true},
		"-MOVED 0 elsewhere:6379": {},
		"-ERR n1 timed out":       {},
	} {
		cluster := clusterOf(2, newFake(t, script{"SET": reply}), newFake(t, nil))
		err := open(t, Driver{NotLeader: "^TRY"}, cluster, 0).Put(t.Context(), "k", "1")

		leader, follows := harness.IsNotLeader(err)
		require.Equal(t, want.follows, follows, reply)
		require.Equal(t, want.leader, leader, reply)
		require.False(t, harness.IsDefinite(err), reply)
	}
}
