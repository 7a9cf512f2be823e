package checkers

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/system"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func TestNoCrash(t *testing.T) {
	panicked := harness.Crash{Node: 2, At: 3_200_000_000, How: "exited with status 2",
		Log: "serving\npanic: index out of range [3]\n\ngoroutine 1 [running]:\nmain.main()\n"}
	stopped := harness.Crash{Node: 1, At: 1e9, How: "exited with status 1", DiskError: "EIO"}
	refused := harness.Crash{Node: 0, At: 4e9, How: "refused to start", Log: "opening the log\n record 7 is damaged \n\n"}
	for _, c := range []struct {
		name    string
		account *harness.Account
		want    Verdict
		reason  string
	}{
		{"a history from elsewhere", nil, Unknown, "the processes were not monitored: crashes are detected only in a run of assay"},
		{"none", &harness.Account{Nodes: 3}, Held, "no process crashed on 3 nodes"},
		{"a world that cannot tell", &harness.Account{Nodes: 3, Unwatched: "no engine"}, Unknown,
			"crash detection failed: no engine"},
		{"a panic", &harness.Account{Nodes: 3, Crashes: []harness.Crash{panicked}}, Broken,
			"node 2 exited with status 2, 3.2 s into the run; its log ends: panic: index out of range [3]"},
		{"a signal that is told already", &harness.Account{Nodes: 3, Crashes: []harness.Crash{{Node: 1, At: 1e9, How: "exited with status 2: SIGABRT: abort",
			Log: "serving\nSIGABRT: abort\nPC=0x1\n\ngs 0x0\n"}}}, Broken,
			"node 1 exited with status 2: SIGABRT: abort, 1 s into the run"},
		{"a panic in the simulator", &harness.Account{Nodes: 3, Crashes: []harness.Crash{{Node: 1, At: 1e9, How: "panicked: oh",
			Log: "0.5 boot\n1.0 panicked: oh\nand more\n\tmain.(*node).Request (store.go:31)\n\tsim.(*World).run (world.go:144)\n"}}}, Broken,
			"node 1 panicked: oh, 1 s into the run, in main.(*node).Request (store.go:31)"},
		{"a node that does not start, and says why", &harness.Account{Nodes: 3, Crashes: []harness.Crash{refused, panicked, panicked}}, Broken,
			"node 0 refused to start, 4 s into the run; its log ends: record 7 is damaged (the first of 3 crashes on 2 nodes)"},
		{"a hint follows the fatal line", &harness.Account{Nodes: 3, Crashes: []harness.Crash{{At: 1e9, How: "exited with status 1",
			Log: "FATAL:  the lock file is empty\nHINT:  Remove it.\n"}}}, Broken,
			"node 0 exited with status 1, 1 s into the run; its log ends: FATAL:  the lock file is empty … HINT:  Remove it."},
		{"the fatal line is further back than the log", &harness.Account{Nodes: 3, Crashes: []harness.Crash{{At: 1e9, How: "ended by signal 11",
			Fatal: "crashed by signal: 11", Log: "end of the report\n"}}}, Broken,
			"node 0 ended by signal 11, 1 s into the run; its log ends: crashed by signal: 11 … end of the report"},
		{"an earlier process in the simulator", &harness.Account{Nodes: 3, Crashes: []harness.Crash{{At: 1e9, How: "refused to start: no log",
			Log: "0.1 FATAL: earlier\n1.0 refused to start: no log\n"}}}, Broken,
			"node 0 refused to start: no log, 1 s into the run; its log ends: 1.0 refused to start: no log"},
		{"a node that stops when its disk fails", &harness.Account{Nodes: 3, Crashes: []harness.Crash{stopped}}, Held,
			"processes stopped only because of faults (1 time): after EIO node 1 exited with status 1, 1 s into the run"},
		{"a node that refuses damaged files", &harness.Account{Nodes: 3, Crashes: []harness.Crash{{Node: 1, At: 1e9, How: "refused to start", Damaged: true}}}, Held,
			"processes stopped only because of faults (1 time): after damage to its files node 1 refused to start, 1 s into the run"},
		{"each excuse is told", &harness.Account{Nodes: 3, Crashes: []harness.Crash{stopped, {Node: 1, At: 2e9, How: harness.OOMKilled, OutOf: harness.Memory}, stopped}}, Held,
			"processes stopped only because of faults (3 times): after EIO node 1 exited with status 1, 1 s into the run (the first of 2 crashes on 1 node); " +
				"under a limit of memory node 1 was killed for want of memory, 2 s into the run"},
		{"that excuses no other", &harness.Account{Nodes: 3, Crashes: []harness.Crash{stopped, refused}}, Broken,
			"node 0 refused to start, 4 s into the run; its log ends: record 7 is damaged"},
		{"without a log", &harness.Account{Nodes: 3, Crashes: []harness.Crash{{Node: 1, How: "was killed for want of memory", At: 1e9}}}, Broken,
			"node 1 was killed for want of memory, 1 s into the run"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := system.CheckNoCrash(Input{History: checktest.Run(), Account: c.account}, Budget{})
			require.Equal(t, c.want, r.Verdict)
			require.Equal(t, c.reason, r.Reason)
		})
	}
}

func TestAdviceOnAbortsIsGivenWhereItCanChangeTheVerdict(t *testing.T) {
	diskError := harness.PlannedFault{ID: new(0), Traits: harness.FailsDisk}
	partition := harness.PlannedFault{ID: new(0), Traits: harness.Partitions}

	for name, c := range map[string]struct {
		fault   harness.PlannedFault
		crash   harness.Crash
		want    Verdict
		advised bool
	}{
		"after a disk error": {diskError, harness.Crash{MayBeAbort: true}, Broken, true},
		"in an outage":       {partition, harness.Crash{MayBeAbort: true, Outage: true}, Held, true},
		"under an init":      {diskError, harness.Crash{}, Broken, false},
		"on another node":    {diskError, harness.Crash{MayBeAbort: true, Node: 1}, Broken, false},
		"a logged abort":     {diskError, harness.Crash{MayBeAbort: true, DiskError: "EIO"}, Held, false},
		"without any excuse": {partition, harness.Crash{MayBeAbort: true}, Broken, false},
	} {
		t.Run(name, func(t *testing.T) {
			c.crash.At = 2e9
			in := Input{
				History: &history.History{Faults: []history.Fault{{Nodes: []int{0}, Start: 1e9, End: 3e9}}},
				Account: &harness.Account{Nodes: 2, Planned: []harness.PlannedFault{c.fault}, Crashes: []harness.Crash{c.crash}},
			}

			r := system.CheckNoCrash(in, Budget{})
			require.Equal(t, c.want, r.Verdict)
			require.Equal(t, c.advised, strings.Contains(r.Reason, "tini --"), r.Reason)
		})
	}
}

// The disk is healed at 1 s, and the process exits at 9 s.
func TestLateExitAfterADiskError(t *testing.T) {
	account := &harness.Account{
		Planned: []harness.PlannedFault{{ID: new(int), Traits: harness.FailsDisk}},
		Crashes: []harness.Crash{{At: 9e9, How: "exited with status 1", DiskError: "EIO"}},
	}
	for written, want := range map[int64]Verdict{1.5e9: Held, 5e9: Unknown, 10e9: Held} {
		h := &history.History{
			Faults: []history.Fault{{Nodes: []int{0}, End: 1e9}},
			Ops:    []history.Op{{F: history.Write, Call: written, Return: written + 1, Outcome: history.OK}},
		}
		r := system.CheckNoCrash(Input{History: h, Account: account}, Budget{})
		require.Equal(t, want, r.Verdict, "a write at %d: %s", written, r.Reason)

		starved := *account
		starved.Crashes = []harness.Crash{{At: 9e9, How: harness.OOMKilled, DiskError: "EIO", OutOf: "memory"}}
		r = system.CheckNoCrash(Input{History: h, Account: &starved}, Budget{})
		require.Equal(t, Held, r.Verdict, "a limit of memory explains the exit: %s", r.Reason)
	}
}

// Every run is judged by it, whatever claims were asked for.
func TestJudgeNoCrashOfEveryRun(t *testing.T) {
	in := Input{History: checktest.Run(), Account: &harness.Account{Nodes: 3, Crashes: []harness.Crash{{Node: 1, How: "exited with status 1"}}}}
	results := Judge(in, []Claim{Linearizable}, Budget{}, JudgeOptions{})
	require.Len(t, results, 3)
	require.Equal(t, NoCrash, results[2].Claim)
	require.Equal(t, Broken, Overall(results))
	require.Len(t, Judge(in, []Claim{NoCrash}, Budget{}, JudgeOptions{}), 2, "judged once")
}

// Node 1 is damaged from 2 s to 3 s, and ends at 9 s.
func TestDamageExcusesNoProcessThatHasServedOnIt(t *testing.T) {
	for name, c := range map[string]struct {
		variant string
		op      history.Op
		want    Verdict
	}{
		"it has served":      {"truncate", history.Op{Node: 1, Call: 4e9, Outcome: history.OK}, Unknown},
		"the one before has": {"truncate", history.Op{Node: 1, Call: 1e9, Outcome: history.OK}, Held},
		"another node has":   {"truncate", history.Op{Node: 0, Call: 4e9, Outcome: history.OK}, Held},
		"for a moment only":  {"rollback", history.Op{Node: 1, Call: 8.5e9, Outcome: history.OK}, Held},
		"it never answered":  {"rollback", history.Op{Node: 1, Call: 4e9, Outcome: history.Info}, Held},
		"a scrub finds it":   {"bitflip", history.Op{Node: 1, Call: 4e9, Outcome: history.OK}, Held},
	} {
		c.op.Return = c.op.Call + 1
		h := &history.History{Ops: []history.Op{c.op}, Faults: []history.Fault{{Kind: "disk", Nodes: []int{1}, Start: 2e9, End: 3e9}}}
		a := &harness.Account{Planned: []harness.PlannedFault{{ID: new(int), Variant: c.variant}}, Crashes: []harness.Crash{{Node: 1, At: 9e9, Damaged: true}}}
		require.Equal(t, c.want, system.CheckNoCrash(Input{History: h, Account: a}, Budget{}).Verdict, name)
	}
}
