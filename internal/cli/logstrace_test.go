package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/diagnose/timeline"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// tracedStore is the store that package program is tested with.
type tracedStore struct{ env map[string]string }

func (tracedStore) Name() string { return "kv" }
func (tracedStore) Program() program.Program {
	return program.Program{Package: "github.com/assay-chaos/assay/harness/program/testdata/kv"}
}
func (s tracedStore) Clients() program.Program { return s.Program() }
func (s tracedStore) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Ports: []int{80}, DataDir: "/data", Env: s.env}
}
func (tracedStore) Ready(context.Context, string) error { return errors.ErrUnsupported }
func (tracedStore) Open(context.Context, harness.World, int) (harness.Client, error) {
	return nil, errors.ErrUnsupported
}
func (tracedStore) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

func TestLogsTrace(t *testing.T) {
	testsize.Long(t)
	env := map[string]string{}
	p := two(t)
	p.Subjects = append(p.Subjects, &subject.Subject{Name: "kv", Settings: []subject.Setting{{Name: "only", System: tracedStore{env}}}})
	record := func(args string) string {
		out := t.TempDir()
		_ = call(t, p, append(strings.Fields(args), "run", "-q", "--seed", "1", "--duration", "2s", "--rate", "20", "--claims", "linearizable", "--out", out)...)
		found, err := filepath.Glob(filepath.Join(out, "*"))
		require.NoError(t, err)
		require.Len(t, found, 1)
		return found[0]
	}
	dir := record("--subject kv --nodes 1")
	logs := func(args ...string) (stdout, stderr string, err error) {
		var out, notes strings.Builder
		root := p.Root()
		root.SetOut(&out)
		root.SetErr(&notes)
		root.SetArgs(append([]string{"logs"}, args...))
		err = root.ExecuteContext(t.Context())
		return out.String(), strings.Join(strings.Fields(notes.String()), " "), err
	}

	// Each write is one call of put, between the operation's call and return.
	run, err := results.Load(dir)
	require.NoError(t, err)
	var writes []history.Op
	for _, op := range run.History.Ops {
		if op.F == history.Write {
			writes = append(writes, op)
		}
	}
	require.Greater(t, len(writes), 5)
	out, _, err := logs(dir, "--trace", `^main\.put$`, "--json")
	require.NoError(t, err)
	var times []int64
	for line := range strings.Lines(out) {
		var e struct {
			At   int64 `json:"at_ns"`
			Call *timeline.CallSite
		}
		require.NoError(t, json.Unmarshal([]byte(line), &e))
		if e.Call != nil {
			require.Equal(t, "main.serve.func2", e.Call.Caller)
			require.True(t, strings.HasSuffix(e.Call.File, "testdata/kv/main.go"), e.Call.File)
			times = append(times, e.At)
		}
	}
	require.Len(t, times, len(writes))
	for _, op := range writes {
		require.Condition(t, func() bool {
			return slices.ContainsFunc(times, func(at int64) bool { return op.Call < at && at < op.Return })
		}, "%+v", op)
	}

	out, notes, err := logs(dir, "--trace", `main\.(put|file)$`, "--from", "0", "--grep", "from main.put", "--trace-limit", "2")
	require.NoError(t, err)
	require.Len(t, regexp.MustCompile(`(?m)^ +\d\.\d+ call +\* n0 main\.file main\.go:\d+ from main\.put main\.go:\d+$`).FindAllString(out, -1), 2, out)
	for _, want := range []string{"2 calls shown", "--grep hides", fmt.Sprintf("%d more are omitted", len(writes)-2), "were inlined"} {
		require.Contains(t, notes, want)
	}

	for want, args := range map[string][]string{
		"\n  main.answer":                  {dir, "--trace", "main.anwser"},
		"matches `main.\\(\\*none\\).x`":   {dir, "--trace", "main.(*none).x"},
		"missing closing )":                {dir, "--trace", "("},
		"the value is empty":               {dir, "--trace="},
		"it must be from 1":                {dir, "--trace", "put", "--trace-limit", "0"},
		"needs --trace":                    {dir, "--trace-limit", "5"},
		"traced only with --world program": {record("--subject other"), "--trace", "put"},
	} {
		_, _, err := logs(args...)
		require.ErrorContains(t, err, want)
	}

	env["GOGC"] = "1" // The garbage collector reads the clock, which takes time.
	_, _, err = logs(dir, "--trace", "put")
	require.ErrorContains(t, err, "has a different history")
}
