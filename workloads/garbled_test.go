package workloads_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/kv"
)

// recordStore is a correct store whose local reads return records instead of values.
type recordStore struct {
	logStore
	absent string // the response for an absent key
}

func (s recordStore) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	row, err := s.logStore.Inspect(ctx, w, node, keys)
	for i := range row {
		text := s.absent
		if row[i].Present {
			text = `[{"value":1}]`
		}
		row[i] = harness.Replica{}
		kv.Held(&row[i], text)
	}
	return row, err
}

func TestReplicasThatCannotBeParsedAreNoEvidence(t *testing.T) {
	for _, workload := range []string{"register", "feed", "txn-append"} {
		for _, absent := range []string{"", "[]", "null"} {
			s := logStore{}.on(workload, "", checkers.Converges, checkers.NoLostWrites)
			s.Subject.Settings[0].System = recordStore{absent: absent}
			out := execute(t, s)
			for _, claim := range []checkers.Claim{checkers.Converges, checkers.ConvergesWhenRead} {
				r := judgeAlone(s, out, claim)
				require.Equal(t, checkers.Unknown, r.Verdict, out.Story())
				require.Contains(t, r.Reason, "no value of any replica could be parsed: a local read")
			}
			require.Contains(t, out.Result(checkers.NoLostWrites).Reason, "none is missing from the final reads")
			require.NotEqual(t, checkers.Broken, judgeAlone(s, out, checkers.NoPhantoms).Verdict)
			require.True(t, out.Run.Samples[len(out.Run.Samples)-1].Uncompared)
		}
	}
}

func TestACorruptPostIsNotThePost(t *testing.T) {
	store := logStore{applies: func(int, string) string { return "corrupt" }}
	out := execute(t, store.on("feed", "", checkers.Converges))
	require.Equal(t, checkers.Broken, out.Result(checkers.Converges).Verdict, out.Story())
}
