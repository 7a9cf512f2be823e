package serve

import (
	"bytes"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results"
)

func open(t testing.TB, dir string) *Server {
	s, err := New(dir, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, s.Close()) })
	return s
}

func requestIndex(t testing.TB, s *Server, query string) string {
	w := httptest.NewRecorder()
	s.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://localhost/?"+query, nil))
	require.Equal(t, http.StatusOK, w.Code)
	return w.Body.String()
}

// backdate sets the modification time of everything in dir that was modified after a time to that time.
func backdate(t testing.TB, dir string, to time.Time) {
	require.NoError(t, filepath.Walk(dir, func(name string, info fs.FileInfo, err error) error {
		if err != nil || !info.ModTime().After(to) {
			return err
		}
		return os.Chtimes(name, to, to)
	}))
}

// After each change, a running server shows the same index as a new one.
func TestIndexFollowsChanges(t *testing.T) {
	dir := t.TempDir()
	run, matrix := filepath.Join(dir, "a", "run"), filepath.Join(dir, "matrix")
	saveRun(t, dir, testOn(1), checkers.Broken)
	remove := func(dir, name string) { require.NoError(t, os.RemoveAll(filepath.Join(dir, name))) }
	s := open(t, dir)
	for i, step := range []struct {
		name   string
		change func()
	}{
		{"new run", func() { saveRun(t, filepath.Dir(run), testOn(2), checkers.Held) }},
		{"test edited", func() { editInPlace(t, run, "test.json", "abd", "xyz") }},
		{"verdicts edited", func() { editInPlace(t, run, "verdicts.json", "held", "unknown") }},
		{"verdicts deleted", func() { remove(run, "verdicts.json") }},
		{"run finished", func() {
			require.NoError(t, os.Link(filepath.Join(dir, "run", "verdicts.json"), filepath.Join(run, "verdicts.json")))
		}},
		{"run moved", func() { require.NoError(t, os.Rename(run, run+"2")) }},
		{"run deleted", func() { remove(dir, "a") }},
		{"campaign started", func() { saveFile(t, matrix, "matrix.unfinished", nil) }},
		{"new report", func() {
			saveFile(t, matrix, "matrix.html", nil)
			saveFile(t, matrix, "matrix.json", []byte(`{"schema": 1, "exit": 0}`))
		}},
		{"campaign finished", func() { remove(matrix, "matrix.unfinished") }},
		{"report edited", func() { editInPlace(t, matrix, "matrix.json", "0", "1") }},
		{"report deleted", func() { remove(dir, "matrix") }},
	} {
		backdate(t, dir, time.Unix(int64(1e9+10*i), 0))
		before := requestIndex(t, s, "")
		require.Same(t, s.find().Runs[0], s.find().Runs[0], "no cache before: %s", step.name)
		requestIndex(t, s, "setting=none")
		requestIndex(t, s, "sort=-run")
		require.Equal(t, before, requestIndex(t, s, ""), "a query modified the cache before: %s", step.name)

		step.change()
		after := requestIndex(t, s, "")
		require.NotEqual(t, before, after, step.name)
		require.Equal(t, requestIndex(t, open(t, dir), ""), after, step.name)
	}
}

func editInPlace(t *testing.T, dir, name, from, to string) {
	text, err := os.ReadFile(filepath.Join(dir, name))
	require.NoError(t, err)
	saveFile(t, dir, name, bytes.ReplaceAll(text, []byte(from), []byte(to)))
}

// Two writes in quick succession may leave the same modification time.
func TestStampOfRecentFile(t *testing.T) {
	s := stamp{file: t.TempDir()}
	require.NoError(t, os.Chtimes(s.file, day(1), day(1)))
	require.True(t, s.update(day(1).Add(time.Second)))
	require.True(t, s.update(day(2)))
	require.False(t, s.update(day(2)))
}

// BenchmarkIndex repeats a request for the index of 10,000 runs, a tenth of which are broken.
func BenchmarkIndex(b *testing.B) {
	originals, dir := folder(b), b.TempDir()
	held, err := results.Peek(filepath.Join(originals, heldRun))
	require.NoError(b, err)
	broken, err := results.Peek(filepath.Join(originals, brokenRun))
	require.NoError(b, err)
	for i := range 10_000 {
		run := held
		if i%10 == 0 {
			run = broken
		}
		run.Test.Seed = uint64(i)
		run.Test.Started = time.Unix(int64(i), 0)
		path := filepath.Join(dir, "runs", fmt.Sprint(i))
		require.NoError(b, os.MkdirAll(filepath.Join(path, "logs"), 0o755))
		require.NoError(b, results.WriteJSON(filepath.Join(path, "test.json"), run.Test))
		require.NoError(b, results.WriteJSON(filepath.Join(path, "verdicts.json"), run.Verdicts))
	}
	backdate(b, dir, time.Now().Add(-time.Hour))
	s := open(b, dir)
	require.Contains(b, requestIndex(b, s, ""), "9000 of 10,000 runs")

	b.Run("unchanged", func(b *testing.B) {
		for b.Loop() {
			requestIndex(b, s, "")
		}
	})
	b.Run("one-run-changed", func(b *testing.B) {
		for b.Loop() {
			require.NoError(b, results.WriteJSON(filepath.Join(dir, "runs", "1", "verdicts.json"), held.Verdicts))
			requestIndex(b, s, "")
		}
	})
}
