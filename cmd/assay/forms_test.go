package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

const formsDir = "../../harness/history/testdata/forms"

// form is a file of a kind that people have, and what check has to say of it.
type form struct {
	file, args string
	code       int
	says       []string
	never      string // what it must not say
}

const (
	held    = results.ExitHeld
	broken  = results.ExitBroken
	unknown = results.ExitUnknown
	refused = results.ExitFailed
)

var forms = []form{
	// Lines and times. Neither is believed in silence where they contradict each other.
	{"times-say-concurrent.edn", "--model register", refused, []string{"times-say-concurrent.edn:5: ", "time 400 is before that of line 4, 900", "--order lines or --order time"}, ""},
	{"times-say-concurrent.edn", "--model register --order time", held, nil, ""},
	{"times-say-concurrent.edn", "--model register --order lines", broken, nil, ""},
	{"clients-one-after-other-held.edn", "--model register", refused, []string{":5: ", "--order"}, ""},
	{"clients-one-after-other-held.edn", "--model register --order time", held, nil, ""},
	{"index-decides.edn", "--model register", held, nil, ""},

	{"negative-times.jsonl", "--model register", broken, []string{"0–100 ns"}, ""},
	{"index-per-process-held.jsonl", "--model register", held, nil, ""},
	{"index-per-process-broken.jsonl", "--model register", broken, []string{"read 1, although 2"}, ""},
	{"index-twice.edn", "--model register", refused, []string{":3: :index 0 also appears on line 1", "--order lines"}, ""},
	{"index-twice.edn", "--model register --order lines", broken, nil, ""},
	{"txn-keys-times.edn", "--model multi-register", refused, []string{":3: ", "--order"}, ""},
	{"nemesis-no-time.jsonl", "--model register", broken, []string{"read 2, which"}, ""},
	{"nemesis-no-time.edn", "--model register --order time", broken, []string{"read 2, which"}, ""},
	{"nemesis-no-index.edn", "--model register", broken, []string{"read 7, which"}, ""},
	{"index-backwards.edn", "--model register", broken, []string{"read nothing, although 1"}, ""},
	{"time-in-seconds.jsonl", "--model register", broken, []string{"read nothing, although 1 had been acknowledged 250 ms earlier"}, ""},
	{"time-in-seconds.jsonl", "--model register --order lines", broken, []string{"read nothing, although 1"}, ""},
	{"time-as-text.jsonl", "--model register", refused, []string{":3: time 9007199254740994 is before that of line 2, 9007199254740995"}, ""},
	{"time-as-text.jsonl", "--model register --order time", held, nil, ""},
	{"timestamp.jsonl", "--model register", refused, []string{":5: time 12 is before that of line 4, 40"}, ""},
	{"timestamp.jsonl", "--model register --order time", held, nil, ""},
	{"time-never-set.jsonl", "--model register", broken, []string{"read nothing, although 1"}, ""},

	// Keys of different kinds are different keys.
	{"key-kinds.edn", "--model register", held, []string{"2 operations on 2 keys"}, ""},
	{"txn-key-kinds.edn", "--model multi-register", held, nil, ""},

	// Independent keys.
	{"tuple-register.edn", "--model register", refused, []string{":1: write of [11 5]", "--independent"}, ""},
	{"tuple-register.edn", "--model register --independent", broken, []string{"on key 12\n", "6 had been acknowledged"}, "more keys"},
	{"tuple-cas.edn", "--model cas-register", refused, []string{"--independent"}, ""},
	{"tuple-cas.edn", "--model cas-register --independent", held, []string{"on 2 keys"}, ""},
	{"tagged-tuples.edn", "--model register", held, []string{"on 2 keys"}, ""},
	{"maelstrom-lin-kv.edn", "--model cas-register --independent", broken, []string{"read 3, although 1 had been acknowledged"}, ""},
	{"value-keyword.edn", "--model register --independent", refused, []string{"omit --independent"}, ""},

	// Banks.
	{"bank-map-broken.edn", "--model bank", broken, []string{"read [23 20], a total of 43, but it had seen 50"}, ""},
	{"bank-map-broken.edn", "--claims conserved", broken, []string{"a total of 43, but it had seen 50"}, ""},
	{"bank-map-held.edn", "--model bank", held, nil, ""},
	{"bank-map-held.edn", "--claims conserved", held, nil, ""},
	{"bank-named-accounts.edn", "--model bank", broken, []string{"{savings 23, checking 20}"}, ""},
	{"bank-named-accounts.edn", "--claims linearizable", broken, []string{"a total of 43"}, ""},
	{"bank-of-strings.json", "--model bank", held, nil, ""},

	{"node-name.edn", "--model register", broken, []string{"read 4 through node n2, which no operation had written"}, ""},

	// Text.
	{"jepsen-history.txt", "--model cas-register", broken, []string{"read 2, which no operation had written"}, ""},
	{"jepsen-0.1.log", "--model register", broken, []string{"read 5, which"}, ""},
	{"jepsen-gmt.log", "--model register", broken, []string{"read 2, which"}, ""},
	{"jepsen-json.log", "--model multi-register", broken, []string{"no operation had written 2 to 8"}, ""},
	{"timestamps-in-brackets.log", "--model register", broken, []string{"read 3, which"}, ""},

	// A reason where the value would be.
	{"info-text-value.edn", "--model register", held, nil, ""},
	{"fail-vector-value.edn", "--model bank", held, nil, ""},

	{"counted-text-reason-held.edn", "--claims counted", held, nil, ""},
	{"counted-text-reason-broken.edn", "--claims counted", broken, []string{"read 5, but the additions sum to between 10 and 11"}, ""},
	{"counter-reason.edn", "--model counter", held, nil, ""},
	{"independent-reason.edn", "--model register --independent", held, nil, ""},
	{"answers-ok.jsonl", "--model register", broken, []string{"read 1, although 2"}, ""},

	// Texts are not added up, and what is not there is not nil.
	{"conserved-text-balances.jsonl", "--claims conserved", unknown, []string{"a bank holds numbers", `"10"`}, ""},
	{"result-field.jsonl", "--model register", refused, []string{"result-field.jsonl:2: ", `record it as "value"`}, ""},

	// Forms where nobody asks.
	{"object-tag.edn", "--model register", held, nil, ""},
	{"nemesis-vector-f.edn", "--model register", held, nil, ""},
	{"error-control-byte.edn", "--model register", held, nil, ""},
	{"error-latin-1.edn", "--model register", held, nil, ""},
	{"value-latin-1.edn", "--model register", refused, []string{":1: ", "byte 0xe9 is not valid UTF-8"}, ""},
	{"error-latin-1.jsonl", "--model register", unknown, []string{"no operation received a response"}, ""},
	{"value-latin-1.jsonl", "--model register", refused, []string{":1: ", "byte 0xe9 is not valid UTF-8"}, ""},
	{"error-twice.jsonl", "--model register", broken, []string{"read 2, which"}, ""},
	{"nemesis-unreadable.txt", "--model register", held, nil, ""},
	{"nemesis-no-value.txt", "--model register", held, nil, ""},
	{"unreadable-forms.edn", "--model register", held, nil, ""},

	// Faults.
	{"nemesis-kill-start.edn", "--model register", broken, []string{"during       kill #0 (:all), 0.003–0.008 s"}, "nemesis #"},
	{"nemesis-other-words.edn", "--model register", broken, []string{"during       partition #0 (:half), 0.003–0.008 s"}, ""},
	{"nemesis-combined.edn", "--model register", broken, []string{"pause #0 (:one), 0.003–0.008 s", "and 1 more"}, ""},
	{"nemesis-processes.edn", "--model register", broken, []string{`kill #0 (kv ["n1"]), 0.003–0.008 s`}, "start"},
	{"nemesis-failed.edn", "--model register", broken, nil, "meanwhile"},
	{"nemesis-stop-first.edn", "--model register", broken, nil, "meanwhile"},

	// Words.
	{"story-later-failed-write.edn", "--model register", broken, []string{"read 7, which no operation had written: an attempt 60 s later failed"}, "had failed"},
	{"story-counter.edn", "--model counter", broken, []string{"read 5, but the additions sum to 2"}, "had written"},

	// Values.
	{"value-keyword.edn", "--model register", broken, []string{"read :blue, which no operation had written"}, ""},
	{"value-mixed.edn", "--model multi-register", broken, []string{`no operation had written "17" to k1`}, ""},
	{"number-notations.edn", "--model register", held, nil, ""},
	{"number-read-as-text.jsonl", "--model register", refused, []string{`:4: "1" is read as one type and written as another`}, ""},
	{"seen-least-number.edn", "--model cas-register", held, nil, ""},
	{"value-and-version.edn", "--model register", refused, []string{":4: a read of [17 3], but writes have single values"}, ""},
	{"set-with-counts.edn", "--model set", refused, []string{":4: a read of {7 1}, but elements are added"}, ""},
	{"booleans.jsonl", "--model register", broken, []string{`read "false"`}, ""},

	// JSON.
	{"array.json", "--model register", broken, []string{"read 4, which"}, ""},
	{"processes-by-name.jsonl", "--model register", broken, []string{"client 1 read 3, which"}, ""},
	{"begins-with-zero.jsonl", "--model register", broken, []string{"use --initial 0"}, ""},
	{"begins-with-zero.jsonl", "--model register --initial 0", held, nil, "--initial"},
	{"half-surrogates.jsonl", "--model register", refused, []string{":1: a string with an unpaired surrogate"}, ""},
	{"utf-16.jsonl", "--model register", broken, []string{"read 2, which"}, ""},
	{"nemesis.jsonl", "--model register", held, nil, ""},

	// Files that hold no history.
	{"results.edn", "--model register", refused, []string{"Jepsen's results", "history.edn"}, ""},
	{"events-in-a-field.json", "--model register", refused, []string{`:1: the events are in a list under "events"`}, ""},
	{"python-dicts.txt", "--model register", refused, []string{":1: invalid JSON: the name 'type' is not in double quotes"}, ""},

	// Sets.
	{"set-reads-failed.edn", "--model set", held, nil, ""},
	{"set-reads-failed.edn", "--claims no-lost-element", unknown, []string{"no read began after an element"}, ""},
	{"set-no-answer.edn", "--model set", unknown, []string{"no operation received a response"}, ""},
	{"set-no-answer.edn", "--model list", unknown, []string{"no operation received a response"}, ""},
	{"set-read-nothing.edn", "--model set", broken, []string{"1 had been added"}, ""},
	{"jepsen-set.edn", "--model set", broken, []string{"read [2], although 1 had been added"}, ""},

	// Transactions, told by their shape.
	{"txn-by-shape.edn", "--model multi-register", broken, nil, ""},
	{"elle-rw-register.edn", "--model multi-register", broken, nil, ""},
	{"elle-no-function.edn", "--model multi-register", broken, []string{"[r x nothing]"}, ""},
	{"list-append.edn", "--model multi-register", refused, []string{"try --model txn"}, ""},
	{"list-append.edn", "", broken, []string{"checked as --model txn", "T0 → T1 (rw)", "This is G2-item", "strict-snapshot-isolation"}, ""},
	{"list-append.edn", "--model list-append --claims snapshot-isolation", held, nil, ""},
	{"txn-by-shape.edn", "--model txn", broken, []string{"(real-time)"}, ""},
	{"elle-completions.json", "--claims snapshot-isolation", broken, []string{"G-nonadjacent"}, ""},
	{"elle-completions.json", "--claims strict-parallel-snapshot-isolation", held, nil, ""},
	{"elle-stale-register.edn", "--claims session-serializable", held, nil, ""},
	{"elle-stale-register.edn", "--claims serializable --assume linearizable-keys", broken, []string{"linearizable-keys"}, ""},
	{"elle-stale-register.edn", "--assume linear", refused, []string{"unknown assumption"}, ""},

	// Queues, logs, identifiers and broadcasts.
	{"queue.edn", "--model register", refused, []string{"wrong model"}, ""},
	{"queue.edn", "--model queue", broken, nil, ""},
	{"drain-reordered.edn", "--model queue", broken, nil, ""},
	{"drain-reordered.edn", "", held, []string{"use --model queue"}, ""},
	{"drain-reordered.edn", "--model total-queue", held, nil, ""},
	{"drain-lost.edn", "--model total-queue", broken, nil, ""},
	{"drain-unknown.edn", "--model queue", held, nil, ""},
	{"maelstrom-kafka.edn", "--model log", held, nil, ""},
	{"kafka-skip.edn", "--model kafka", broken, nil, ""},
	{"maelstrom-unique-ids.edn", "--model unique-ids", broken, nil, ""},
	{"maelstrom-broadcast.edn", "--model broadcast", held, nil, ""},
	{"maelstrom-broadcast.edn", "--model set", broken, nil, ""},

	// Operations of Porcupine.
	{"porcupine-kv.json", "--model kv", broken, []string{`client 1 appended "b"`}, ""},
	{"porcupine-kv.json", "", refused, []string{"fit --model kv"}, ""},
	{"etcd-robustness.json", "--model register", refused, []string{"try --model etcd"}, ""},
	{"etcd-robustness.json", "", broken, []string{"the revision went back from 7 to 6"}, ""},
	{"etcd-report", "--witness", held, []string{`put(k, "2")`}, ""},
	{"etcd-report", "--model etcd", held, nil, ""},
	{"etcd-watches", "", broken, []string{"received a progress notice for revision 5 on watch 3", "skipped delete /k/a at revision 5"}, ""},
	{"etcd-watches", "--claims linearizable,watch-ordered,watch-unique,watch-atomic,watch-in-range,watch-no-phantom", held, nil, ""},
	{"watch.jsonl", "", broken, []string{"skipped put w0=2 at revision 3"}, ""},
	{"watch.jsonl", "--claims watch-no-phantom", held, nil, ""},
	{"etcd-report/client-2/operations.json", "", unknown, []string{"check the whole report directory"}, ""},

	{"jepsen-0.3.edn", "--model cas-register", held, nil, ""},
	{"knossos.edn", "--model cas-register --initial 0", broken, nil, ""},
	{"bank-map-held.edn", "--model register", refused, []string{"wrong model", "try --model bank"}, ""},
}

// What people have is judged rightly or refused with what to do, never judged by a
// misunderstanding.
func TestFormsThatPeopleHave(t *testing.T) {
	testsize.Long(t)
	tried := make(map[string]bool)
	for _, f := range forms {
		tried[f.file] = true
		t.Run(f.file+" "+f.args, func(t *testing.T) {
			t.Parallel()
			args := append([]string{"check", "-v", "--time", "60s"}, strings.Fields(f.args)...)
			stdout, stderr, code := assay(t, formsDir, append(args, f.file)...)
			require.Equal(t, f.code, code, "%s%s", stdout, stderr)
			for _, say := range f.says {
				require.Contains(t, stdout+stderr, say)
			}
			if code == broken {
				checkCounterexamples(t, formsDir, f.file, strings.Fields(f.args))
			}
			if f.never != "" {
				require.NotContains(t, strings.ReplaceAll(stdout, f.file, ""), f.never)
			}
		})
	}
	files, err := os.ReadDir(formsDir)
	require.NoError(t, err)
	for _, f := range files {
		require.True(t, tried[f.Name()], "%s is tried by nothing", f.Name())
	}
}

// A directory of Jepsen's store stands for the history in it.
func TestCheckJepsenStore(t *testing.T) {
	dir := t.TempDir()
	put := func(from, to string) {
		b, err := os.ReadFile(filepath.Join(formsDir, from))
		require.NoError(t, err)
		to = filepath.Join(dir, to)
		require.NoError(t, os.MkdirAll(filepath.Dir(to), 0o755))
		require.NoError(t, os.WriteFile(to, b, 0o644))
	}
	put("results.edn", "store/a/results.edn")
	put("jepsen-0.1.log", "store/a/jepsen.log")
	put("results.edn", "store/latest/results.edn")
	put("node-name.edn", "store/latest/history.edn")
	put("jepsen-0.1.log", "store/latest/jepsen.log")
	put("results.edn", "none/results.edn")
	for name, says := range map[string]string{"store/a": "read 5", "store/latest": "read 4 through node n2"} {
		stdout, stderr, code := assay(t, dir, "check", "-v", "--model", "register", name)
		require.Equal(t, broken, code, stderr)
		require.Contains(t, stdout, says)
	}
	for name, says := range map[string]string{"store": "store/latest", "none": "history.edn"} {
		_, stderr, code := assay(t, dir, "check", "--model", "register", name)
		require.Equal(t, refused, code)
		require.Contains(t, stderr, says)
	}
}

// A run directory knows its model; and of a run whose history is cut off nothing is
// said that rests on its end, nor is it replayed as if it were whole.
func TestRunWhoseHistoryIsCut(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	_, stderr, code := assay(t, dir, "run", "-q", "--setting", "abd", "--nemesis", "kill", "--seed", "1", "--duration", "4s", "--out", ".")
	require.Equal(t, held, code, stderr)
	const run = "sim-abd-3-2-2-kill-1"
	_, stderr, code = assay(t, dir, "check", run)
	require.Equal(t, held, code, stderr)
	file := filepath.Join(dir, run, "history.assay")
	info, err := os.Stat(file)
	require.NoError(t, err)
	require.NoError(t, os.Truncate(file, info.Size()*3/5))

	stdout, _, code := assay(t, dir, "check", "--claims", "no-lost-write,recovers,no-phantom,linearizable", run)
	require.Equal(t, unknown, code, stdout)
	require.NotContains(t, stdout, "broken")
	require.Contains(t, stdout, "depends on the end of the run")
	for _, part := range [][]string{{"--claims", "no-phantom", run}, {"--model", "register", file}} {
		stdout, _, code = assay(t, dir, append([]string{"check"}, part...)...)
		require.Equal(t, unknown, code, "what holds up to the cut: %s", stdout)
	}
	_, stderr, code = assay(t, dir, "replay", "-q", run)
	require.Equal(t, refused, code)
	require.Contains(t, stderr, "the stored history is truncated")
}

// The table of tools in docs/how-to/check-history.md names no file that nothing is known of.
func TestDocumentedFormsAreTried(t *testing.T) {
	doc, err := os.ReadFile("../../docs/how-to/check-history.md")
	require.NoError(t, err)
	named := regexp.MustCompile(`testdata/forms/([\w.-]+)\)`).FindAllStringSubmatch(string(doc), -1)
	require.Greater(t, len(named), 10)
	for _, m := range named {
		require.True(t, slices.ContainsFunc(forms, func(f form) bool { return f.file == m[1] }), m[1])
	}
}
