package formats

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCheck(t *testing.T) {
	f := Format{"sample", "schema", 2, 4}
	for version := 2; version <= 4; version++ {
		require.NoError(t, f.Check("a.json", version))
	}
	err := f.Check("a.json", 5)
	require.ErrorIs(t, err, ErrLater)
	require.EqualError(t, err, "a.json has schema 5, and this assay reads versions 2 to 4 of the sample format: upgrade assay, or read it with the version that wrote it")
	for _, version := range []int{-1, 0, 1} {
		err := f.Check("a.json", version)
		require.ErrorContains(t, err, "not written by a release of assay")
		require.NotErrorIs(t, err, ErrLater)
	}
}

func TestDecodeJSONChecksTheVersionFirst(t *testing.T) {
	var v struct{ N int }
	require.ErrorIs(t, Hunt.DecodeJSON("a", []byte(`{"n": "text", "schema": 99}`), &v), ErrLater)
	require.ErrorContains(t, Hunt.DecodeJSON("a", []byte(`{"n": "text", "schema": 1}`), &v), "a is damaged")
	require.NoError(t, Hunt.DecodeJSON("a", []byte(`{"n": 7, "new": true, "schema": 1}`), &v))
	require.Equal(t, 7, v.N)
}

func FuzzDecodeJSON(f *testing.F) {
	for _, seed := range []string{`{"schema": 1}`, `{"schema": 2}`, `{"schema": "1"}`, `null`, `[`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var v struct{ Schema int }
		if err := Hunt.DecodeJSON("a", data, &v); err == nil {
			require.NoError(t, Hunt.Check("a", v.Schema))
		} else if errors.Is(err, ErrLater) {
			require.Zero(t, v)
		}
	})
}

func TestDocsListEveryFormat(t *testing.T) {
	page, err := os.ReadFile("../../../CHANGELOG.md")
	require.NoError(t, err)
	for _, f := range All {
		reads := fmt.Sprint(f.Current)
		if f.Oldest < f.Current {
			reads = fmt.Sprintf("%d to %d", f.Oldest, f.Current)
		}
		row := fmt.Sprintf(`(?m)^\| %s \|[^|]*\|[^|]*\| %s \|`, regexp.QuoteMeta(f.Name), reads)
		require.True(t, regexp.MustCompile(row).Match(page), "no row for %+v", f)
	}
}

func TestHistoryChange(t *testing.T) {
	require.Empty(t, HistoryChange("ab", "ab"))
	require.Contains(t, HistoryChange("ab", "cd"), `differs from the recorded one ("cd", was "ab")`)
	require.Contains(t, HistoryChange("", "cd"), "records no history hash")
}
