package feed_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

var allClaims = checkers.FeedClaims()

func check(h *history.History, claims ...checkers.Claim) []checkers.Result {
	return checkers.Check(checkers.Input{History: h}, claims, checkers.Budget{}, checkers.JudgeOptions{})
}

// listing prints a history.
type listing struct{ h *history.History }

func (l listing) String() string {
	h := l.h
	var lines []string
	for i := range h.Ops {
		o := &h.Ops[i]
		lines = append(lines, fmt.Sprintf("%d. [%d, %d] %s %s", i, o.Call, o.Return, optext.Text(h, o.Arg), cmp.Or(optext.Text(h, o.Out), o.Outcome.String())))
	}
	return strings.Join(lines, "\n")
}

var parse = checktest.ParseFeed

func TestViolations(t *testing.T) {
	const three = "write a=1 @1; write a= @2; write b=2 @3; "
	for _, c := range []struct {
		script string
		claim  checkers.Claim
		code   checkers.Code
		ops    []int
		reason string
	}{
		{three + "watch 1; got a=@2; got a=1@1", checkers.WatchOrdered, "reordered-event", []int{3, 4, 5},
			"watch 1 (keys *, from revision 1) received put a=1 at revision 1 after delete a at revision 2"},
		{three + "watch 1; got a=1@1; got a=@2; got a=1@1", checkers.WatchUnique, "duplicate-event", []int{3, 4, 6},
			"received put a=1 at revision 1 twice, the second time after it had reached revision 2"},
		{three + "watch 1; got a=1@1; got b=2@3", checkers.WatchComplete, "missed-event", []int{1, 3, 4, 5},
			"went from revision 1 to put b=2 at revision 3, and skipped delete a at revision 2"},
		{three + "watch 1; compacted 2; watch 2; got b=2@3", checkers.WatchComplete, "missed-event", []int{1, 5, 6},
			"began with put b=2 at revision 3, and skipped delete a at revision 2; that revision was the oldest one left by a compaction"},
		{three + "watch 1; compacted 3; watch 1; got b=2@3", checkers.WatchComplete, "missed-event", []int{0, 5, 6},
			"skipped 2 events, starting with put a=1 at revision 1; the revisions before 3 were compacted, but the watch was not refused"},
		{three + "watch 3; notice 3; got b=2@3", checkers.WatchComplete, "premature-progress", []int{2, 3, 4},
			"received a progress notice for revision 3 ahead of put b=2 at revision 3"},
		{three + "watch 2; got b=2@3; watch 1; got b=2@3", checkers.WatchComplete, "missed-event", []int{0, 5, 6}, "skipped 2 events, starting with put a=1 at revision 1; 2 violations in all"},
		{"watch 0; " + three + "got a=@2", checkers.WatchComplete, "missed-event", []int{0, 1, 4}, "(keys *, from now) began with"},
		{"write a=1 ?; write b=2 @2; watch 1; got a=1@1; watch 1; got b=2@2", checkers.WatchComplete, "missed-event", []int{0, 3, 4, 5}, "skipped put a=1"},
		{three + "coalescing 1; got b=2@3", checkers.WatchComplete, "missed-event", []int{1, 3, 4}, "skipped delete a at revision 2"},
		{"write a=1 b=2 ?; watch 1; got a=1@1", checkers.WatchAtomic, "split-transaction", []int{0, 1, 2},
			"received put a=1 at revision 1 in a response without put b=2 of the same transaction"},
		{three + "watch 3; got a=@2", checkers.WatchInRange, "early-event", []int{3, 4}, "received delete a at revision 2, which precedes its start"},
		{"write a=1 !; watch 1; got a=1@1", checkers.WatchNoPhantoms, "phantom-event", []int{0, 2}, "but that write failed"},
		{"watch 1; got a=1@1; write a=1 ?", checkers.WatchNoPhantoms, "phantom-event", []int{1, 2}, "but that write had not begun"},
		{three + "watch 4; got b=2@4", checkers.WatchNoPhantoms, "phantom-event", []int{2, 4}, "but that write was acknowledged with revision 3"},
		{"write a= ?; watch 1; got a=@1; got a=@2", checkers.WatchNoPhantoms, "phantom-event", []int{0, 2, 3}, "is needed for another revision, such as 1"},
		{three + "write a=3 @3", checkers.MonotonicRevisions, "reused-revision", []int{2, 3}, "writes of client 2 and client 3 both got revision 3"},
		{"watch 0; notice 5; write a=1 @5", checkers.MonotonicRevisions, "revision-regression", []int{1, 2}, "had seen revision 5 before it began"},
		{three + "read a=1@2", checkers.RevisionReads, "wrong-revision-read", []int{0, 1, 3},
			"read 1 from a at revision 2, but the last change until then was delete a at revision 2"},
		{"read a=1@1; write a=1 @1", checkers.RevisionReads, "wrong-revision-read", []int{0, 1}, "had not begun"},
		{"write a=1 ?; read a=1@1; read a=@2", checkers.RevisionReads, "wrong-revision-read", []int{0, 1, 2}, "no choice"},
		{"write a= b=1 ?; write a= b=2 ?; watch 1; got a=@1", checkers.WatchAtomic, "split-transaction",
			[]int{0, 1, 2, 3}, "whichever write"},
		{"write b=1 @2; write a= ?; write a= ?; watch 1; got a=@1", checkers.MonotonicRevisions, "revision-regression",
			[]int{0, 1, 2, 4}, "whichever write"},
		{"write a=9 ?; " + three + "read a=9@3", checkers.RevisionReads, "wrong-revision-read", []int{2, 4}, "read 9 from a at revision 3"},
	} {
		r := check(parse(c.script), c.claim)[0]
		require.Equal(t, checkers.Broken, r.Verdict, c.script)
		require.Equal(t, c.code, r.Code, c.script)
		require.Equal(t, c.ops, r.Ops, c.script)
		require.Contains(t, r.Reason, c.reason, c.script)
	}
}

func TestValidHistories(t *testing.T) {
	for name, script := range map[string]string{
		"gaps":                          "write a=1 @3; write a=2 @9; watch 1; got a=1@3; notice 7; got a=2@9",
		"unknown write that never came": "write a=1 ?; write a=2 @2; watch 1; got a=2@2",
		"unknown write that came late":  "write a=1 ?; write a=2 @1; watch 1; got a=2@1 a=1@2; read a=1@2",
		"unknown deletes need matching": "write a= b= ?; write a= ?; write c=1 @3; watch 1; got a=@1; got b=@2; got c=1@3",
		"lagging replica, from now":     "write a=1 @1; write a=2 @2; write a=3 @3; watch 0; got a=2@2; got a=3@3",
		"notice before a future start":  "write a=1 @1; watch 3; notice 1; write a=2 @3; got a=2@3",
		"compaction":                    "write a=1 @1; write a=2 @2; watch 1; compacted 2; watch 2; got a=2@2",
		"coalescing":                    "write a=1 @1; write b=2 @2; write a=3 ?; coalescing 1; got b=2@2",
	} {
		results, _ := checkers.DropIncidental(check(parse(script), allClaims...))
		for _, r := range results {
			require.NotEqual(t, checkers.Broken, r.Verdict, "%s: %s", name, r.Reason)
			require.True(t, r.Verdict == checkers.Held || r.Claim == checkers.MonotonicRevisions, "%s: %s", name, r.Reason)
		}
	}
}

func TestNoEventIsNoEvidence(t *testing.T) {
	for _, r := range check(parse("write a=1 @1; watch 2; notice 1; watch 1; compacted 2"), allClaims...) {
		require.Equal(t, checkers.Unknown, r.Verdict, r.Claim)
		require.EqualValues(t, "insufficient-evidence", r.Code, r.Claim)
	}
}

func TestMalformedHistoriesAreUnknown(t *testing.T) {
	twice := parse("watch 1; got a=1@1")
	twice.Ops = append(twice.Ops, twice.Ops[1])
	for want, h := range map[string]*history.History{
		"revisions are positive":           parse("write a=1 @0"),
		"both have response 1 of watch 1":  twice,
		"applies only to the models watch": {Ops: []history.Op{{F: history.Read, Outcome: history.OK}}},
	} {
		r := check(h, checkers.WatchComplete)[0]
		require.Equal(t, checkers.Unknown, r.Verdict)
		require.Contains(t, r.Reason, want)
	}
}

// FuzzOperations replaces one operation of a valid history by arbitrary JSON.
func FuzzOperations(f *testing.F) {
	const script = "write a=1 b= @1; write a= ?; coalescing 0; got a=1@1 b=@1; notice 2; read a=1@1; watch 1; compacted 2"
	seed := parse(script)
	for i, o := range seed.Ops {
		f.Add(uint8(i), optext.Text(seed, o.Arg), optext.Text(seed, o.Out))
	}
	f.Fuzz(func(t *testing.T, place uint8, input, output string) {
		b := checktest.FeedBuilder{History: *parse(script)}
		o := &b.History.Ops[int(place)%len(b.History.Ops)]
		o.Arg, o.Out = b.Text(input), b.Text(output)
		require.NotEmpty(t, optext.Did(&b.History, o))
		for _, r := range check(&b.History, allClaims...) {
			require.NotEmpty(t, r.Reason)
			require.Equal(t, r.Verdict == checkers.Broken, len(r.Ops) > 0)
		}
	})
}

func TestWatchesMustDeliverAfterTheLastFault(t *testing.T) {
	h := parse("watch 1; write a=1 @2; got a=1@2; write a=2 @3")
	for end, want := range map[int64]checkers.Verdict{h.Ops[1].Return: checkers.Held, h.Ops[3].Return: checkers.Unknown} {
		h.Faults = []history.Fault{{Kind: "kill", End: end}}
		require.Equal(t, want, check(h, checkers.WatchOrdered)[0].Verdict)
	}
}
