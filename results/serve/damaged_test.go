package serve

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/simstore"
	"github.com/assay-chaos/assay/results"
)

// Whatever stands in the files of a run directory, reading it ends, with an error or
// with something to show: each value of each file is changed in turn.
func TestChangedFiles(t *testing.T) {
	dir := smallRun(t)
	sound, err := results.Load(dir)
	require.NoError(t, err)
	require.NotNil(t, sound.Trace)
	for _, name := range []string{"test.json", "verdicts.json", "replicas.json", "trace.json"} {
		path := filepath.Join(dir, name)
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		shown := 0
		all := changes(t, text)
		for i, change := range slices.Sorted(maps.Keys(all)) {
			if i%testsize.Pick(7, 1) != 0 {
				continue
			}
			require.NoError(t, os.WriteFile(path, all[change], 0o644))
			t.Run(name+" "+change, func(t *testing.T) {
				if show(t, dir, sound) {
					shown++
				}
			})
		}
		t.Logf("%s: %d changes were shown", name, shown)
		require.NotZero(t, shown)
		require.NoError(t, os.WriteFile(path, text, 0o644))
	}
}

// A damaged run is listed as that: it may be the one that is looked for.
func TestDamagedRunIsListed(t *testing.T) {
	dir := smallRun(t)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "test.json"), []byte(`{"schema": 1, "na`), 0o644))
	_, page, _ := get(t, start(t, filepath.Dir(dir)), "/")
	require.Contains(t, page, "damaged")
	require.Contains(t, page, "1 of 1 run")
}

func smallRun(t *testing.T) string {
	s := experiment.Default(simstore.Subject(), experiment.Sim)
	s.Setting, s.Nemesis, s.Seed = "majority-lww", "clock,partition", 3
	s.SetDuration(400 * time.Millisecond)
	s.Settle, s.OpTimeout = 100*time.Millisecond, 100*time.Millisecond
	d, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	_, err = experiment.Execute(t.Context(), s, experiment.Options{Dir: d})
	require.NoError(t, err)
	return d.Path()
}

// show does all that is done with a run that was read; false if it is refused.
func show(t *testing.T, dir string, other *results.Run) bool {
	run, err := results.Load(dir)
	if err != nil {
		require.NotEmpty(t, err.Error())
		return false
	}
	_ = results.Story(run)
	// An error is an answer too.
	_ = results.ExplorePage(io.Discard, run, url.Values{}, "/part/x")
	_ = results.Explore(io.Discard, run, results.ParseWindow(run.History, url.Values{}))
	if c, err := results.CompareRuns(run, other); err == nil {
		require.NoError(t, c.Text(io.Discard, 80))
	}
	return true
}

// changes gives a JSON text with one value after the other replaced, by what was
// changed. Of a list only the first and the last entry are.
func changes(t *testing.T, text []byte) map[string][]byte {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	var root any
	require.NoError(t, d.Decode(&root))
	out := map[string][]byte{}
	keep := func(what string) {
		p, err := json.Marshal(root)
		require.NoError(t, err)
		out[what] = p
	}
	var walk func(at string, v any, set func(any))
	walk = func(at string, v any, set func(any)) {
		for _, other := range others(v) {
			set(other)
			keep(fmt.Sprintf("%s=%.40v", at, other))
		}
		set(v)
		switch v := v.(type) {
		case map[string]any:
			for k, x := range v {
				walk(at+"."+k, x, func(y any) { v[k] = y })
			}
		case []any:
			for i := range v {
				if i == 0 || i == len(v)-1 {
					walk(fmt.Sprintf("%s[%d]", at, i), v[i], func(y any) { v[i] = y })
				}
			}
		}
	}
	walk("", root, func(v any) { root = v })
	return out
}

// others are what a value may have become.
func others(v any) []any {
	switch v := v.(type) {
	case json.Number:
		return []any{nil, -1, 1 << 40, json.Number("9223372036854775807")}
	case string:
		return []any{"\x00<script>"}
	case []any:
		if len(v) > 0 {
			return []any{nil, v[:len(v)-1], slices.Concat(v, v)}
		}
	}
	return []any{nil}
}
