package oracle

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
)

// table has histories in the notation of parse, the strongest levels that each has, and an anomaly
// that the weakest claim which it breaks has to name. "hermitage" are the cases of Kleppmann's suite
// of that name; for PMP and G2 a list stands for the rows that match the predicate.
var table = []struct {
	name, history string
	want          levels
	anomaly       verdict.AnomalyName
}{
	{"serial", "@0-1 x+1 y=2; @2-3 x:1 y?2 x+3 x:13 y=4 y?4; @4-5 x:13 y?4", always(ser), ""},
	{"hermitage G0", "x+1 y+4; x+2 y+3; x:12 y:34", always(none), "G0"},
	{"hermitage G0 prevented", "x+1 y+3; x+2 y+4; x:12 y:34", always(ser), ""},
	{"hermitage G1a", "fail x=1; x?1 x?", always(ru), "G1a"},
	{"hermitage G1a prevented", "fail x=1; x? x?; y=2; y?2", always(ser), ""},
	{"hermitage G1b", "x=1 x=2; x?1 x?2", always(ru), "G1b"},
	{"hermitage G1b prevented", "x=1 x=2; x? x?2", always(mav), "non-repeatable-read"},
	{"hermitage G1c", "x=1 y?2; y=2 x?1", always(ru), "G1c"},
	{"hermitage G1c prevented", "x=1 y?; y=2 x?; x?1", always(si), "G2-item"},
	{"hermitage OTV", "x+1 y+2; x+3 y+4; x:13 y:2", always(rc), "fractured-read"},
	{"hermitage OTV prevented", "x+1 y+2; x+3 y+4; x:1 y:2 y:24 x:13", always(mav), "non-repeatable-read"},
	{"hermitage PMP", "x: x:1; x+1", always(mav), "non-repeatable-read"},
	{"hermitage P4", "x=1; x?1 x=2; x?1 x=3", always(cc), "lost-update"},
	{"hermitage P4 prevented", "x=1; x?1 x=2; fail x?1 x=3", always(ser), ""},
	{"hermitage G-single", "x? y?2; x? y? x=1 y=2", always(mav), "fractured-read"},
	{"hermitage G2-item", "x=1 y=2; x?1 y?2 x=3; x?1 y?2 y=4", always(si), "G2-item"},
	{"hermitage G2", "x: y: x+1; x: y: y+2; x:1 y:2", always(si), "G2-item"},
	{"hermitage G2 with a reader, after Fekete", "x? y? x=1; y? y=2; x? y?2", always(si), "G2-item"},

	{"garbage in a list", "x+1; x:17", always(none), "garbage-read"},
	{"garbage in a register", "y=1; x?1", always(none), "garbage-read"},
	{"an append applied twice", "x+1; x:11", always(none), "duplicate-elements"},
	{"interleaved appends", "x+1 x+3; x+2; x:123", always(none), "G0"},
	{"an aborted append is read", "fail x+1; x:1", always(ru), "G1a"},
	{"and is rolled back", "fail x+1; x:1; x+2; x:2", always(ru), "G1a"},
	{"or is built on", "fail x+1; x+2; x:12", always(ru), "dirty-update"},
	{"half of the appends", "x+1 x+2; x:1", always(ru), "G1b"},
	{"a cycle of ww and wr", "x+1 y:3; x+2 y+3; x:12", always(ru), "G1c"},
	{"its own append is missed", "x+1 x:; x:1", always(ru), "internal"},
	{"its own write is missed", "x=1; x=2 x?1", always(ru), "internal"},
	{"its own later append", "x:1 x+1", always(ru), "future-read"},
	{"its own later write", "x?1 x=1", always(ru), "future-read"},
	{"a list forks", "x+1; x+2; x:1; x:2", always(none), "incompatible-order"},
	{"a list in two orders", "x+1; x+2; x:12; x:21", always(none), "incompatible-order"},
	{"a fork does not undo a G0", "x+1 y+4; x+2 y+3; x:12 y:34; x+5; x:215", always(none), "incompatible-order"},
	{"appends of one transaction out of order", "x+1 x+2; x:21", always(none), "incompatible-order"},
	{"half of a transaction", "x=1 y=2; x?1 y?", always(rc), "fractured-read"},
	{"a lost update of a list", "x: x+1; x: x+2; x:12", always(cc), "lost-update"},
	{"an effect without its cause", "x+1; x:1 y+2; y:2 x:", always(ra), "causality-violation"},
	{"the same of registers", "x=1; x?1 y=2; y?2 x?", always(ra), "causality-violation"},
	{"the same of a version that was replaced", "x=1; x?1 x=2; x?2 y=3; y?3 x?1", always(ra), "causality-violation"},
	{"a cause in the middle of a list", "x+1 y+2; y+3; y:23 z+4; z:4 x:", always(ra), "causality-violation"},
	{"an append does not see the list", "x+1; x:1 y+2; y+3 z+4; z:4 x:; y:23", always(cc), "G-single"},
	{"half of a transaction, the missed half first", "x=1 y=2; y? x?1", always(mav), "fractured-read"},
	{"halves of two transactions", "x=1 y=2; x=3 y=4; x?1 y?4", always(mav), "fractured-read"},
	{"two readers disagree on the order of concurrent writes", "x=1 y=2; x=3 z=4; y?2 x?3; z?4 x?1", always(rc), "fractured-read"},
	{"a cause by the order of a process", "p1 @0-1 x=1; p1 @2-3 y=2; y?2 x?", levels{ser, ra, ra}, "causality-violation-process"},
	{"a process misses its write to a register", "p1 @0-1 x=1; p1 @2-3 x=2; p1 @4-5 y=3; p1 @6-7 x?1", levels{ser, mav, mav}, "stale-read-process"},
	{"long fork", "x+1; y+2; x:1 y:; x: y:2", always(psi), "G-nonadjacent"},
	{"long fork of a list and a register", "x+1; y=2; x:1 y?; x: y?2", always(psi), "G-nonadjacent"},
	{"either order of two writes", "x=1 y=2; y?2 x?1 z=3; y?2 x=4 z?", always(si), "no-version-order"},
	{"either order of two unread appends", "x+1 y+2 z:; x+3 z+4 y:", always(cc), "no-version-order"},

	{"writes against the process", "p1 @0-1 x+1; p1 @2-3 x+2; x:21", levels{ser, none, none}, "G0-process"},
	{"behind a read that was rolled back", "p1 @0-1 x+1; p1 @2-3 x+2; info x+3 x+4 x+5; x:345; x:21", levels{ru, none, none}, "G0-process"},
	{"writes against time", "@0-1 x+1; @2-3 x+2; x:21", levels{ser, ser, none}, "G0-realtime"},
	{"a read of the process's next write", "p1 @0-1 x:1; p1 @2-3 x+1", levels{ser, ru, ru}, "G1c-process"},
	{"a read of a later write", "@0-1 x:1; @2-3 x+1", levels{ser, ser, ru}, "G1c-realtime"},
	{"a process misses its write", "p1 @0-1 x+1; p1 @2-3 fail y+2; p1 @4-5 x:; x:1", levels{ser, mav, mav}, "stale-read-process"},
	{"a stale read", "@0-1 x+1; @2-3 x:; x:1", levels{ser, ser, mav}, "stale-read-realtime"},
	{"equal times overlap", "@0-1 x+1; @1-2 x:; x:1", always(ser), ""},
	{"store buffering", "p1 @0-1 x+1; p1 @2-3 y:; p2 @0-1 y+2; p2 @2-3 x:; x:1", levels{ser, psi, mav}, "stale-read-realtime"},
	{"causal reverse", "@0-1 x+1; @2-3 y+2; x: y:2", levels{ser, ser, ra}, "causality-violation-realtime"},
	{"two rw and time", "@0-1 x+1; x: y+2; @2-3 y:; x:1 y:2", levels{ser, ser, si}, "G2-item-realtime"},

	{"unknown, and never seen", "info @0-1 x+1; x+2; @2-3 x:2", always(ser), ""},
	{"unknown, and late", "info @0-1 x+1; @2-3 x:; @4-5 x:1", always(ser), ""},
	{"unknown, so its reads tell nothing", "x+1; info x: x+2; x:12", always(ser), ""},
	{"unknown, and half seen", "info x+1 y+2; x:1 y:", always(rc), "fractured-read"},
	{"unknown, seen, and in a G0", "info x+1 y+4; x+2 y+3; x:12 y:34", always(none), "G0"},
	{"unknown, seen, and rolled back", "info x+1; x:1; x+2; x:2", always(ru), "incompatible-order"},
	{"unknown, and rolled back from another list", "info x+1 y+2; x:1; x+3 y+4; y:4", always(ru), "G0"},
	{"unknown, seen, and gone", "info x+1; @0-1 x:1; @2-3 x:", levels{ser, ser, ra}, "causality-violation-realtime"},
}

func TestTable(t *testing.T) {
	for _, c := range table {
		t.Run(c.name, func(t *testing.T) {
			all := parse(c.history)
			require.Equal(t, c.want, newOracle(all, "").levels(), "the oracle")
			requireLevels(t, all, c.want, c.anomaly)
		})
	}
}

func check(all txns, asked []claim, assume verdict.Assumption) []verdict.Result {
	names := make([]verdict.Claim, len(asked))
	for i, c := range asked {
		names[i] = c.name
	}
	opts := verdict.Options{Model: verdict.ModelTxn}
	if assume != "" {
		opts.Assume = []verdict.Assumption{assume}
	}
	return checkers.Check(verdict.Input{History: all.history()}, names, verdict.Budget{}, checkers.JudgeOptions{Linearizable: opts, Values: opts})
}

// requireLevels asks for all claims. The first that is broken has to name the anomaly, if one is given.
func requireLevels(t *testing.T, all txns, want levels, anomaly verdict.AnomalyName) {
	t.Helper()
	require.NoError(t, all.history().Validate())
	for i, r := range check(all, claims, "") {
		if want.hold(claims[i]) {
			require.Equal(t, verdict.Held, r.Verdict, "%s: %s", r.Claim, r.Reason)
			continue
		}
		require.Equal(t, verdict.Broken, r.Verdict, "%s: %s", r.Claim, r.Reason)
		if anomaly != "" {
			require.Contains(t, anomalies(r), anomaly, r.Claim)
			anomaly = ""
		}
	}
}

func anomalies(r verdict.Result) (names []verdict.AnomalyName) {
	for _, a := range r.Isolation.Anomalies {
		names = append(names, a.Name)
	}
	return names
}
