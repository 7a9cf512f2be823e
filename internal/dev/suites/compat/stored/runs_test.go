package stored

import (
	"bytes"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/serve"
)

func answers(v *results.Verdicts) map[checkers.Claim]checkers.Verdict {
	all := map[checkers.Claim]checkers.Verdict{}
	for _, r := range v.Results {
		all[r.Claim] = r.Verdict
	}
	return all
}

func TestRunDirectories(t *testing.T) {
	eachRelease(t, func(t *testing.T, r release, dir string) {
		for name, want := range r.runs {
			t.Run(name, func(t *testing.T) {
				path := filepath.Join(dir, "runs", name)
				require.Equal(t, r.historyVersion, read(t, path, "history.assay")[len(history.Magic)])
				run, err := results.Load(path)
				require.NoError(t, err)
				var kinds []string
				for _, f := range run.History.Faults {
					require.True(t, f.Effect.OK && f.Recovery.OK, "%+v", f)
					kinds = append(kinds, f.Kind)
				}
				require.Equal(t, want, storedRun{run.Verdicts.Verdict, run.Verdicts.HistoryHash[:16], len(run.History.Ops), strings.Join(kinds, " ")})
				require.True(t, run.Verdicts.Judged(run.History))
				require.Len(t, run.Replicas.States[0], len(run.History.Keys))
				require.Equal(t, want.verdict == checkers.Broken, run.Trace != nil && len(run.Counterexamples) > 0)

				status := results.ExitStatus(want.verdict, nil)
				stdout, stderr := assay(t, dir, status, "check", "--json", path)
				require.Empty(t, stderr)
				require.Equal(t, answers(run.Verdicts), answers(decode[*results.Verdicts](t, stdout)))

				stdout, _ = assay(t, dir, status, "replay", "-q", path)
				require.Regexp(t, `the same history|a different history .* another build .* The new history was checked`, stdout)
				switch {
				case name == "bank" && !r.turns:
					require.Contains(t, stdout, "a different history")
				case r.hashes:
					require.Contains(t, stdout, "the same history")
				}
				if r.historyVersion == 1 && want.faults != "" { // faults have gained an observation since
					require.Contains(t, stdout, "a different history")
				}
			})
		}
	})
}

func TestCommandsOnABrokenRun(t *testing.T) {
	testsize.Long(t)
	first := filepath.Join(unpack(t, releases[0]), "runs", "calm")
	eachRelease(t, func(t *testing.T, r release, dir string) {
		stdout, stderr := assay(t, dir, results.ExitBroken, "shrink", "--json", "--time", "100ms", "--out", "small", "runs/broken")
		require.Equal(t, checkers.Broken, answers(decode[*results.Verdicts](t, stdout))[checkers.Linearizable])
		if r.historyVersion == 1 {
			require.Contains(t, stderr, "now has a different history")
		}

		stdout, _ = assay(t, dir, 0, "compare", first, "runs/broken")
		require.Regexp(t, `linearizable +held +broken`, stdout)

		stdout, _ = assay(t, dir, 0, "logs", "runs/broken")
		require.Contains(t, stdout, "| boot 1")
		require.Contains(t, stdout, "* step 1 begins")

		assay(t, dir, 0, "convert", "-q", "runs/broken", "new.jsonl")
		run, err := results.Load(filepath.Join(dir, "runs", "broken"))
		require.NoError(t, err)
		require.True(t, run.Verdicts.Judged(imported(t, dir, "new.jsonl")))

		s, err := serve.New(dir, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		defer s.Close()
		for target, want := range map[string]string{"/": "runs/broken", "/run/runs/broken": "no-stale-read", "/run/runs/members": "n4 joins"} {
			w := httptest.NewRecorder()
			s.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://127.0.0.1"+target, nil))
			if to := w.Header().Get("Location"); to != "" {
				w = httptest.NewRecorder()
				s.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://127.0.0.1"+to, nil))
			}
			require.Equal(t, http.StatusOK, w.Code, target)
			require.True(t, strings.Contains(w.Body.String(), want), "%s lacks %q", target, want)
		}
	})
}

func imported(t *testing.T, path ...string) *history.History {
	t.Helper()
	h, err := exchange.Importer{}.Import(bytes.NewReader(read(t, path...)), "history")
	require.NoError(t, err)
	return h
}

func TestChangedHistoryIsNoticed(t *testing.T) {
	testsize.Long(t)
	eachRelease(t, func(t *testing.T, _ release, dir string) {
		path := filepath.Join(dir, "runs", "broken", "history.assay")
		original := read(t, path)
		for name, change := range map[string]func(*history.History){
			"an operation":       func(h *history.History) { h.Ops[9].Return++ },
			"a fault's effect":   func(h *history.History) { h.Faults[0].Effect.OK = false },
			"a fault's duration": func(h *history.History) { h.Faults[1].InForce = history.Proof{OK: true, At: h.Faults[1].End - 1} },
			"no faults":          func(h *history.History) { h.Faults = nil },
		} {
			h, err := history.Decode(bytes.NewReader(original))
			require.NoError(t, err)
			change(h)
			var changed bytes.Buffer
			require.NoError(t, history.Encode(&changed, h), name)
			require.NoError(t, os.WriteFile(path, changed.Bytes(), 0o644))
			for _, command := range []string{"check", "replay"} {
				_, stderr := assay(t, dir, results.ExitFailed, command, "runs/broken")
				require.Regexp(t, "that was checked|belongs to a different history", stderr, name)
			}
		}
	})
}

func TestHistoryFiles(t *testing.T) {
	eachRelease(t, func(t *testing.T, r release, dir string) {
		run, err := results.Load(filepath.Join(dir, "runs", "broken"))
		require.NoError(t, err)
		for _, format := range []string{"assay", "jsonl", "edn"} {
			file := filepath.Join(dir, "histories", "broken."+format)
			h := imported(t, file)
			require.Len(t, h.Ops, r.runs["broken"].ops, format)
			if format != "edn" { // which cannot hold everything
				require.True(t, run.Verdicts.Judged(h), format)
			}
			stdout, _ := assay(t, dir, results.ExitBroken, "check", "--json", "--claims", "linearizable", file)
			require.Equal(t, checkers.Broken, answers(decode[*results.Verdicts](t, stdout))[checkers.Linearizable])
		}
		assay(t, dir, results.ExitBroken, "check", "--model", "register", "runs/broken/counterexample-linearizable.jsonl")
	})
}

func TestHistoriesWithUncertainTimes(t *testing.T) {
	for i, r := range releases[6:] {
		dir := filepath.Join(unpack(t, r), "histories")
		version := `"version":2`
		if i == 0 {
			version = `"version":1`
		}
		require.Contains(t, string(read(t, dir, "unitless.jsonl")), version)

		for _, name := range []string{"untimed", "unitless"} {
			require.EqualValues(t, 3, read(t, dir, name+".assay")[len(history.Magic)])

			for _, file := range []string{name + ".assay", name + ".jsonl"} {
				h := imported(t, dir, file)
				require.Len(t, h.Ops, 1, file)
				require.Equal(t, name == "untimed", h.Untimed, file)
				require.Equal(t, name == "unitless", h.UnitGuessed, file)
			}
		}
	}
}

func TestLaterVersionsAreRefused(t *testing.T) {
	dir := unpack(t, releases[1])
	const schema, later = `"schema": 1`, `"schema": 99`
	for _, test := range []struct{ file, old, new, command string }{
		{"runs/broken/test.json", schema, later, "check runs/broken"},
		{"runs/broken/verdicts.json", schema, later, "check runs/broken"},
		{"runs/broken/verdicts.json", schema, schema + `, "history_hash_version": 99`, "check runs/broken"},
		{"runs/broken/replicas.json", schema, later, "check runs/broken"},
		{"runs/broken/replicas.json", schema, schema + `, "history_hash_version": 99`, "replay runs/broken"},
		{"runs/broken/account.json", schema, later, "check runs/broken"},
		{"runs/broken/trace.json", schema, later, "replay runs/broken"},
		{"runs/broken/history.assay", history.Magic + "\x02", history.Magic + "\x63", "check runs/broken"},
		{"histories/broken.jsonl", `"version":1`, `"version":99`, "check histories/broken.jsonl"},
		{"nightly/failing.json", schema, later, "nightly --world sim --settings abd --budget 5s --dir nightly"},
		{"nightly/2026-01-01/summary.json", schema, later, "compare nightly/2026-01-01 nightly/2026-01-01"},
		{"shards/sim-one-one-1-shard-0-of-2/hunt.json", schema, later, "merge shards"},
		{"cases/broken/linearizable-1-9ce47a.json", schema, later, "hunt --setting one-one --seeds 1 --known cases/broken"},
	} {
		restore := replace(t, filepath.Join(dir, test.file), test.old, test.new)
		_, stderr := assay(t, dir, results.ExitFailed, strings.Fields(test.command)...)
		require.Contains(t, stderr, filepath.FromSlash(test.file))
		require.Regexp(t, ` 99, and this assay reads versions? 1 .*: upgrade assay`, stderr)
		restore()
	}
}
