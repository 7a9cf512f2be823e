package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	//lint:ignore SA1019 The implementation is internal to harness.
	"github.com/assay-chaos/assay/harness/docker/agent"
	"github.com/assay-chaos/assay/results"
)

// volumes is an engine that has a volume of a dead run and one of a run that ended just
// now. On a real one the next run in containers, whoever starts it, would be as quick as
// the command.
type volumes struct {
	mu   sync.Mutex
	now  time.Time            // its clock stands still
	runs map[string]time.Time // made when, by name of the run
}

func (v *volumes) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	v.mu.Lock()
	defer v.mu.Unlock()
	_, path, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/v"), "/")
	answer := any([]any{})
	switch {
	case r.Method == http.MethodDelete:
		delete(v.runs, strings.TrimPrefix(r.URL.Path, "/volumes/data-"))
	case path == "version":
		answer = map[string]any{"ApiVersion": "1.41", "MinAPIVersion": "1.24", "Os": "linux", "Arch": "amd64"}
	case path == "info":
		answer = map[string]any{"SystemTime": v.now.Format(time.RFC3339Nano)}
	case strings.HasSuffix(r.URL.Path, "/volumes"):
		all := []any{}
		for run, made := range v.runs {
			if f := r.FormValue("filters"); !strings.Contains(f, agent.LabelRun+"=") || strings.Contains(f, agent.LabelRun+"="+run) {
				all = append(all, map[string]any{"Name": "data-" + run, "Labels": map[string]string{agent.LabelRun: run}, "CreatedAt": made.Format(time.RFC3339)})
			}
		}
		answer = map[string]any{"Volumes": all}
	}
	w.Header().Set("Api-Version", "1.41")
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(answer)
}

func TestCleanup(t *testing.T) {
	now := time.Now().Truncate(time.Second)
	engine := &volumes{now: now, runs: map[string]time.Time{"dead": now.Add(-time.Hour), "young": now}}
	server := httptest.NewServer(engine)
	defer server.Close()
	t.Setenv("DOCKER_HOST", "tcp://"+server.Listener.Addr().String())
	for _, c := range []struct{ args, want string }{
		{"cleanup --dry-run", "would remove run dead (data-dead, 60 min old)"},
		{"cleanup", "removed run dead (data-dead, 60 min old)"},
		{"cleanup", "nothing to remove\n"},
	} {
		stdout, stderr, code := assay(t, t.TempDir(), strings.Fields(c.args)...)
		require.Zero(t, code, stderr)
		require.True(t, strings.HasPrefix(stdout, c.want), "%s: %s", c.args, stdout)
		require.Contains(t, stdout, "skipped 1 run that may be live, or ended less than 10 s ago\n")
	}
	require.Len(t, engine.runs, 1)
}

// Without an engine nobody knows what was left, which is not the same as nothing.
func TestCleanupWithoutEngine(t *testing.T) {
	t.Setenv("DOCKER_HOST", "unix:///nowhere/engine.sock")
	stdout, stderr, code := assay(t, t.TempDir(), "cleanup")
	require.Equal(t, results.ExitFailed, code)
	require.Empty(t, stdout)
	require.Contains(t, stderr, "cleanup: docker: no container engine reachable at unix:///nowhere/engine.sock")
}
