package harness

import (
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestUnusedKeysAreSampled(t *testing.T) {
	h := &history.History{
		Ops:  []history.Op{{F: history.Write, Key: 7, Outcome: history.Fail}, {F: history.Transact, Key: -1}},
		Txns: []history.Txn{{{F: history.Write, Key: 20}}},
	}
	for name, c := range map[string]struct {
		keys    int
		present []string
		reads   int
	}{
		"few are unused":          {30, []string{"7", "21"}, 30},
		"many are unused":         {500, []string{"7", "20"}, 2 + unusedSample},
		"an unused one is stored": {500, []string{"7", "21", "499"}, 2 + unusedSample + 500},
	} {
		keys, reads := make([]string, c.keys), 0
		for i := range keys {
			keys[i] = strconv.Itoa(i)
		}
		row, err := readSampled(keys, namedKeys(h, c.keys), func(keys []string) (row []Replica, _ error) {
			for _, key := range keys {
				row, reads = append(row, Replica{Present: slices.Contains(c.present, key)}), reads+1
			}
			return row, nil
		})
		require.NoError(t, err)
		require.Equal(t, c.reads, reads, name)
		for i, key := range keys {
			require.Equal(t, slices.Contains(c.present, key), row[i].Present, "%s: key %s", name, key)
		}
	}
}
