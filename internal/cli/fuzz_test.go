package cli

import (
	"net/url"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// FuzzArguments covers the small parsers of sizes, fault mixes and page queries.
func FuzzArguments(f *testing.F) {
	for _, seed := range []string{"512MiB", "18446744073709551615GiB", "none,replace+partition", "from=1e300&to=NaN&node=-1&key=k"} {
		f.Add(seed)
	}
	h := &history.History{Keys: []string{"k"}}
	f.Fuzz(func(t *testing.T, text string) {
		if size, err := parseBytes(text); err == nil {
			again, err := parseBytes(strconv.FormatUint(size, 10))
			require.NoError(t, err)
			require.Equal(t, size, again)
		}
		if mixes, err := matrix.ParseMixes(text); err == nil {
			for _, m := range mixes {
				_, err := nemesis.Parse(m.Nemesis)
				require.NoError(t, err)
			}
		}
		if query, err := url.ParseQuery(text); err == nil {
			w := results.ParseWindow(h, query)
			require.GreaterOrEqual(t, w.From, int64(0))
			require.GreaterOrEqual(t, w.To, w.From)
		}
	})
}
