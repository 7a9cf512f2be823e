package timeline

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/testutil/property"
	"github.com/assay-chaos/assay/internal/domain/logline"
	"github.com/assay-chaos/assay/results/rundir"
)

const (
	ms  = int64(1e6)
	sec = int64(1e9)
	// boot is how long the cluster of runWith took to become ready.
	boot = 2 * sec
)

// runWith returns a run in dir with these logs and an empty history.
func runWith(t require.TestingT, dir string, logs ...string) *rundir.Run {
	run := &rundir.Run{Path: dir, History: &history.History{}, LogInfo: &rundir.LogInfo{Timed: true, Start: new(boot)}}
	run.Test.World, run.Test.Nodes = "program", len(logs)
	for n, log := range logs {
		name := fmt.Sprintf("node-%d.log", n)
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(log), 0o600))
		run.Logs = append(run.Logs, rundir.NumberedFile{N: n, File: name})
	}
	return run
}

func open(t testing.TB, run *rundir.Run, violations ...Violation) *Timeline {
	tl, err := Open(run, violations...)
	require.NoError(t, err)
	t.Cleanup(tl.Close)
	return tl
}

func entries(t require.TestingT, tl *Timeline, f Filter) (all []Entry) {
	for e, err := range tl.Entries(f) {
		require.NoError(t, err)
		all = append(all, e)
	}
	return all
}

func printed(t *testing.T, tl *Timeline, f Filter) string {
	text := "\n"
	for _, e := range entries(t, tl, f) {
		text += tl.Line(e) + "\n"
	}
	return text
}

// stamped returns text as a node would log it at a time of the history.
func stamped(at int64, text string) string {
	return string(new(logline.Stamper).Append(nil, boot+at, []byte(text+"\n")))
}

// eventful returns a run with every kind of event, and a violation of two steps.
func eventful(t *testing.T) (*rundir.Run, Violation) {
	run := runWith(t, t.TempDir(),
		stamped(-boot, "booting")+stamped(5*sec, "leader")+stamped(9*sec, "panic: no\n\ngoroutine 1 [running]:")+stamped(9*sec+ms, "main.main()\n\tmain.go:3"),
		stamped(-sec, "booting")+stamped(9*sec, "follower")+stamped(20*sec, "bye"))
	run.History = &history.History{
		Phases: []history.Phase{{Name: history.PhaseBefore, End: 4 * sec}, {Name: history.PhaseFaults, Start: 4 * sec, End: 12 * sec}},
		Faults: []history.Fault{{ID: 0, Kind: "kill", Detail: "n1", Nodes: []int{1}, Start: 4 * sec, End: 7 * sec,
			Effect: history.Proof{OK: true, At: 4*sec + ms, Evidence: "no process"}, Recovery: history.Proof{OK: true}}},
		Ops: []history.Op{{F: history.Write, Call: 6 * sec, Return: history.Never}, {F: history.Read, Node: 1, Call: 8 * sec, Return: 8*sec + 2*ms}},
	}
	run.Account = &harness.Account{
		Roles:   []harness.Role{{Name: "db", Nodes: []int{0, 1}}, {Name: "unused"}},
		Crashes: []harness.Crash{{Node: 0, At: 9*sec + 2*ms, How: "exited with status 2"}},
		Rejoins: []harness.Rejoin{{Node: 1, From: 4 * sec, To: 7*sec + ms}, {Node: 0, To: history.Never}},
	}
	return run, Violation{&checkers.Result{Claim: checkers.Linearizable},
		[]Operation{{Op: 0, Text: "a write", Number: 1}, {Op: 1, Text: "a read", Number: 2}}}
}

func TestEntries(t *testing.T) {
	run, v := eventful(t)
	tl := open(t, run, v)
	require.Empty(t, tl.Notes)
	require.Equal(t, `
  -2.000 n0      | booting
  -1.000 n1      | booting
   0.000 phase   * phase "before" begins
   4.000 phase   * phase "faults" begins
   4.000 fault   * kill #0 (n1) begins
   4.001 fault   * kill #0 took effect: no process
   5.000 n0      | leader
   6.000 step    * step 1 begins: a write
   7.000 heal    * kill #0 (n1) is healed
   7.001 restart * node 1 restarted after fault #0 and is ready
   8.000 step    * step 2 begins: a read
   8.002 step    * step 2 ends
   9.000 n0      | panic: no
         n0      | 
         n0      | goroutine 1 [running]:
         n0      | main.main()
         n0      | 	main.go:3
   9.000 n1      | follower
   9.002 crash   * node 0 exited with status 2
  12.000 phase   * the load ends
  20.000 n1      | bye
`, printed(t, tl, Filter{Window: All}))

	f := Filter{Window: Window{5 * sec, 9*sec + 2*ms}, Nodes: []int{0}, Pattern: regexp.MustCompile("lead|foll")}
	require.Equal(t, `
   5.000 n0      | leader
   6.000 step    * step 1 begins: a write
   8.000 step    * step 2 begins: a read
   8.002 step    * step 2 ends
   9.002 crash   * node 0 exited with status 2
`, printed(t, tl, f))
	require.Empty(t, tl.Active(f))
	f.Nodes = nil
	require.Len(t, tl.Active(f), 1)

	found := entries(t, tl, Filter{Window: Window{9 * sec, 9 * sec}, Pattern: regexp.MustCompile(`main\.go`)})
	require.Len(t, found, 1)
	require.Contains(t, found[0].Text, "panic: no", "a match in any line selects the whole entry")
	require.Empty(t, entries(t, tl, Filter{Window: Window{9*sec + 1, 9*sec + ms}}), "the end of an entry is not an entry")
}

func TestContinues(t *testing.T) {
	for line, want := range map[string]bool{
		"\n": true, "\tat a.B.c(B.java:3)\n": true, "Caused by: x\n": true, "goroutine 7 [select]:\n": true, "created by a.b in goroutine 1\n": true,
		"net/http.(*conn).serve(0xc0, {0x1, 0x2})\n": true, "go.etcd.io/raft/v3.stepLeader\n": true, "panic({0x1?, 0x2?})\n": true,
		"panic: x\n": false, "ready\n": false, "main.go:12: ready\n": false, "level=info msg=a.b()\n": false, `{"a.b":1}`: false,
		"2026.01.01\n": false, "db.open(x) failed\n": false,
	} {
		require.Equal(t, want, continues([]byte(line)), line)
	}
	tl := open(t, runWith(t, t.TempDir(), stamped(0, "a")+"unstamped\n"+stamped(maxPause+1, " much later")))
	require.Equal(t, []Entry{{Kind: Log, Text: "a\nunstamped"}, {At: maxPause + 1, Kind: Log, Text: " much later"}}, entries(t, tl, Filter{Window: All}))
}

func TestFocus(t *testing.T) {
	run, v := eventful(t)
	run.Account.Logs = &harness.LogScan{Never: []harness.LogMatches{{Pattern: "x", First: &harness.LogLine{At: -sec}}}}
	run.Account.Invariants = []harness.InvariantRecord{{Name: "same", Conflict: &harness.Conflict{Later: harness.Fact{At: 5 * sec}}}}
	for _, c := range []struct {
		result checkers.Result
		steps  []Operation
		want   Window
	}{
		{checkers.Result{Claim: checkers.Linearizable}, v.Steps, Window{3 * sec, 8502 * ms}},
		{checkers.Result{Claim: checkers.NoLostWrites, Lost: 1}, v.Steps[:1], Window{3 * sec, End}},
		{checkers.Result{Claim: checkers.Converges}, nil, Window{3 * sec, End}},
		{checkers.Result{Claim: checkers.NoCrash}, nil, Window{6002 * ms, 9502 * ms}},
		{checkers.Result{Claim: checkers.Recovers}, v.Steps[1:], Window{1 * sec, 17 * sec}},
		{checkers.Result{Claim: checkers.NoForbiddenLog, Detail: "x"}, nil, Window{-boot, -500 * ms}},
		{checkers.Result{Claim: checkers.Invariants, Detail: "same"}, nil, Window{2 * sec, 5500 * ms}},
		{checkers.Result{Claim: checkers.Available}, nil, Window{1 * sec, End}},
	} {
		f := open(t, run, Violation{&c.result, c.steps}).Focus(0)
		require.Equal(t, c.want, f.Window, c.result.Claim)
		require.NotEmpty(t, f.Why)
	}
	require.Equal(t, All, open(t, run).Focus(0).Window)
	require.Contains(t, printed(t, open(t, run, Violation{Result: &checkers.Result{Claim: checkers.Invariants, Detail: "same"}}), Filter{Window: All}),
		"5.000 broken  * invariants is broken: same")
	run.LogInfo = nil
	require.Equal(t, All, open(t, run, v).Focus(0).Window, "a window on the wrong clock would hide the cause")
}

func TestOtherRunDirectories(t *testing.T) {
	line := stamped(sec, "x")
	for name, c := range map[string]struct {
		change func(*rundir.Run)
		log    string
		at     int64
		note   string
	}{
		"old, simulated": {func(r *rundir.Run) { r.LogInfo = nil }, line, boot + sec, "cannot be aligned"},
		"old, traced":    {func(r *rundir.Run) { r.LogInfo, r.Trace = nil, &rundir.Trace{Wall: sim.Epoch.UnixNano() + boot} }, line, sec, ""},
		"old, real":      {func(r *rundir.Run) { r.LogInfo, r.Test.World = nil, "docker" }, "x\n", Untimed, "without times"},
		"failed start":   {func(r *rundir.Run) { r.LogInfo.Start, r.History = nil, nil }, line, boot + sec, "never started"},
		"dropped start":  {func(*rundir.Run) {}, string(logline.AppendDropped(nil, 1234)) + line, sec, "first 1,234 bytes of node 0"},
		"dropped end":    {func(r *rundir.Run) { r.LogInfo.Truncated = []int{0} }, line, sec, "end of node 0's log"},
	} {
		run := runWith(t, t.TempDir(), c.log)
		c.change(run)
		tl := open(t, run)
		require.Equal(t, []Entry{{At: c.at, Kind: Log, Text: "x"}}, entries(t, tl, Filter{Window: Window{0, 9 * sec}}), name)
		require.Equal(t, c.note == "", tl.Notes == nil, name)
		require.Contains(t, strings.Join(tl.Notes, " "), c.note, name)
	}
}

// A window is the same as reading everything and discarding the rest, and an excerpt accounts for
// every byte within its budget.
func TestSeeking(t *testing.T) {
	dir := t.TempDir()
	property.Check(t, func(t *rapid.T) {
		var all []Entry
		logs := make([]string, 2)
		for n := range logs {
			at := -boot
			for i := range rapid.IntRange(0, 40).Draw(t, "lines") {
				at += rapid.SampledFrom([]int64{0, 0, ms, sec}).Draw(t, "pause")
				e := Entry{At: at, Kind: Log, Node: n, Text: fmt.Sprint("Line ", i, strings.Repeat("x", rapid.SampledFrom([]int{0, 0, 50, 5000}).Draw(t, "length")))}
				logs[n] += stamped(at, e.Text)
				if rapid.Bool().Draw(t, "continued") {
					logs[n], e.Text = logs[n]+"more\n", e.Text+"\nmore"
				}
				all = append(all, e)
			}
		}
		slices.SortStableFunc(all, func(a, b Entry) int { return cmp.Compare(a.At, b.At) })
		tl, err := Open(runWith(t, dir, logs...))
		require.NoError(t, err)
		defer tl.Close()
		from := rapid.Int64Range(-3, 9).Draw(t, "from")*sec + rapid.Int64Range(0, 3).Draw(t, "ms")*ms
		w := Window{from, from + rapid.Int64Range(0, 4).Draw(t, "length")*sec}
		want := slices.DeleteFunc(slices.Clone(all), func(e Entry) bool { return e.At < w.From || e.At > w.To })
		require.Equal(t, append([]Entry(nil), want...), entries(t, tl, Filter{Window: w}))

		budget := rapid.Int64Range(0, 100_000).Draw(t, "budget")
		part, _, err := tl.Excerpt([]int64{w.From, w.To}, budget, 10)
		require.NoError(t, err)
		require.True(t, slices.IsSortedFunc(part, func(a, b Entry) int { return cmp.Compare(a.At, b.At) }))
		size, gaps := 0, 0
		for _, e := range part {
			if e.Kind == Gap {
				gaps++
				continue
			}
			size += len(e.Text)
			require.True(t, slices.ContainsFunc(all, func(x Entry) bool { return x.At == e.At && x.Node == e.Node && strings.HasPrefix(x.Text, e.Text) }), e)
		}
		require.LessOrEqual(t, int64(size), budget)
		require.Equal(t, tl.LogBytes() > budget, gaps > 0)
	})
}

func TestExcerptKeepsStepsAndNearEvents(t *testing.T) {
	run, v := eventful(t)
	part, omitted, err := open(t, run, v).Excerpt([]int64{4 * sec}, 0, 2)
	require.NoError(t, err)
	var kinds []Kind
	for _, e := range part {
		kinds = append(kinds, e.Kind)
	}
	require.Equal(t, []Kind{Gap, Gap, Phase, Fault, Step, Step, Step}, kinds)
	require.Equal(t, 6, omitted)
}

func TestLongLineIsSplit(t *testing.T) {
	long := strings.Repeat("x", 2*maxEntry+maxEntry/2)
	var joined string
	for _, e := range entries(t, open(t, runWith(t, t.TempDir(), stamped(sec, long))), Filter{Window: Window{sec, sec}}) {
		require.Less(t, len(e.Text), maxEntry+maxEntry/8)
		joined += e.Text
	}
	require.True(t, joined == long)
}

func TestParse(t *testing.T) {
	for text, want := range map[string]int64{"3.2": 3200 * ms, "3.2s": 3200 * ms, "3.2 s": 3200 * ms, "-500ms": -500 * ms, "1m3s": 63 * sec, "0": 0} {
		got, err := ParseTime(text)
		require.NoError(t, err)
		require.Equal(t, want, got, text)
	}
	for _, text := range []string{"", "x", "1e3", "1.2.3", "99999999999999"} {
		_, err := ParseTime(text)
		require.Error(t, err, text)
	}
	run, _ := eventful(t)
	tl := open(t, run)
	for names, want := range map[string][]int{"1": {1}, "n1,0,1": {0, 1}, "db": {0, 1}} {
		got, err := tl.ParseNodes(strings.Split(names, ","))
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
	for _, name := range []string{"2", "-1", "", "unused"} {
		_, err := tl.ParseNodes([]string{name})
		require.ErrorContains(t, err, `it has n0 and n1, and the role "db"`)
	}
}

func FuzzParseTime(f *testing.F) {
	f.Add("-1.25")
	f.Fuzz(func(t *testing.T, text string) {
		if at, err := ParseTime(text); err == nil && max(at, -at) < 1e15 {
			again, err := ParseTime(Seconds(at))
			require.NoError(t, err)
			require.InDelta(t, at, again, 1)
		}
	})
}

// Whatever a log holds, its entries are in order, and are printed as inert text.
func FuzzLog(f *testing.F) {
	f.Add([]byte("1.000000000 \x1b[31mred\x1b[0m \x1b]0;title\a \u009b2J \u202eabc \xff\r\x7f\n::error::x\n0.500000000 ##[error]x"), true)
	f.Add([]byte("a\n\tb\n\x00"), false)
	f.Add([]byte("1.000000000 ##[error]x\n"), true)
	dir := f.TempDir()
	f.Fuzz(func(t *testing.T, log []byte, timed bool) {
		run := runWith(t, dir, string(log))
		run.LogInfo.Timed = timed
		tl := open(t, run)
		last := int64(Beginning)
		for _, e := range entries(t, tl, Filter{Window: All}) {
			require.GreaterOrEqual(t, e.At, last)
			last = e.At
			encoded := AppendJSON(nil, e)
			for line := range strings.Lines(tl.Line(e)) {
				require.Regexp(t, `^ *[-?.0-9]* n0 +\| `, line)
			}
			for _, out := range []string{tl.Line(e), string(encoded)} {
				require.NotContains(t, out, "##[")
				require.False(t, strings.ContainsFunc(out, func(r rune) bool { return !unicode.IsPrint(r) && r != '\n' && r != '\t' }), "%q", out)
			}
			var decoded struct{ Text string }
			require.NoError(t, json.Unmarshal(encoded, &decoded))
			require.Equal(t, string([]rune(e.Text)), decoded.Text)
		}
		entries(t, tl, Filter{Window: Window{0, sec}})
		_, _, err := tl.Excerpt([]int64{0}, 20, 1)
		require.NoError(t, err)
	})
}

// BenchmarkTimeline reads 100 MB of logs: five nodes that write for 100 s.
func BenchmarkTimeline(b *testing.B) {
	const size, text = 20e6, `{"level":"debug","caller":"raft/raft.go:1042","msg":"received MsgAppResp","from":2,"index":%d}`
	logs := make([]string, 5)
	for n := range logs {
		var log bytes.Buffer
		for i := 0; log.Len() < size; i++ {
			log.WriteString(stamped(100*sec/size*int64(log.Len())+int64(n), fmt.Sprintf(text, i)))
		}
		logs[n] = log.String()
	}
	tl := open(b, runWith(b, b.TempDir(), logs...))
	for _, c := range []struct {
		name   string
		filter Filter
		format func([]byte, Entry) []byte
	}{
		{"window", Filter{Window: Window{50 * sec, 53500 * ms}}, tl.AppendLine},
		{"all", Filter{Window: All}, tl.AppendLine},
		{"json", Filter{Window: All}, AppendJSON},
		{"grep", Filter{Window: All, Pattern: regexp.MustCompile("(?m)elected")}, tl.AppendLine},
		{"grep-any", Filter{Window: All, Pattern: regexp.MustCompile("(?m)(?i)leader|elect")}, tl.AppendLine},
	} {
		b.Run(c.name, func(b *testing.B) {
			var line []byte
			for b.Loop() {
				for e, err := range tl.Entries(c.filter) {
					if err != nil {
						b.Fatal(err)
					}
					line = c.format(line[:0], e)
				}
			}
		})
	}
	b.Run("page", func(b *testing.B) {
		for b.Loop() {
			_, _, err := tl.Excerpt([]int64{10 * sec, 50 * sec, 51 * sec}, 128<<10, 300)
			require.NoError(b, err)
		}
	})
}
