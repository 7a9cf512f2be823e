package main

import (
	"encoding/json"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

func TestEveryReportIsAvailableAsJSON(t *testing.T) {
	testsize.Long(t)
	now := time.Now()
	engine := httptest.NewServer(&volumes{now: now, runs: map[string]time.Time{"dead": now.Add(-time.Hour)}})
	defer engine.Close()
	t.Setenv("DOCKER_HOST", "tcp://"+engine.Listener.Addr().String())

	const broken = "--setting majority-lww --nemesis clock --seed 3 --duration 1s --nodes 3"
	run, dir := brokenRun(t), t.TempDir()
	withoutReport := []string{"cluster", "completion", "convert", "init", "node", "serve"}
	needMore := []string{"bisect", "inspect", "members"} // a repository, a compiler or a cluster
	cases := map[string]struct{ args, want string }{
		"check":   {run, `"verdict"`},
		"cleanup": {"--dry-run", `"volumes": 1`},
		"compare": {run + " " + run, `"differs": false`},
		"explain": {run + " --runs 1", `"claim"`},
		"faults":  {"", `"supported": true`},
		"hunt":    {broken + " --runs 2 --shrink-time 0 --out shards", "majority-lww"},
		"logs":    {run, `"at_ns"`},
		"matrix":  {broken + " --runs 1 --prices=false --out=", `"command"`},
		"merge":   {"shards --shrink-time 0", "majority-lww"},
		"nightly": {"--world sim --setting abd --for 5s", `"stages"`},
		"replay":  {run, `"same_history": true`},
		"rerun":   {run + " --runs 2", `"conclusion"`},
		"run":     {broken, `"verdict": "broken"`},
		"shrink":  {run + " --for 100ms", `"verdict": "broken"`},
		"version": {"", `"version"`},
	}
	for _, c := range program().Root().Commands() {
		name := c.Name()
		if !c.IsAvailableCommand() || slices.Contains(withoutReport, name) {
			continue
		}
		require.NotNil(t, c.Flag("json"), name)
		if slices.Contains(needMore, name) {
			continue
		}
		require.Contains(t, cases, name)
		args := strings.Fields(name + " " + cases[name].args)
		stdout, stderr, code := assay(t, dir, append(args, "--json")...)
		require.Less(t, code, results.ExitFailed, "%s: %s", name, stderr)
		require.Contains(t, stdout, cases[name].want, name)
		for in := json.NewDecoder(strings.NewReader(stdout)); in.More(); {
			require.NoError(t, in.Decode(new(map[string]any)), "%s: %s", name, stdout)
		}
		switch name {
		case "nightly": // its verdict depends on how many runs fit into the time
		case "hunt": // a second hunt would leave merge with two reports
			_, _, plain := assay(t, t.TempDir(), args...)
			require.Equal(t, plain, code, name)
		default:
			_, _, plain := assay(t, dir, args...)
			require.Equal(t, plain, code, name)
		}
	}
}
