package harness

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"testing"
	"time"
	"unicode"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/internal/vote"
	"github.com/assay-chaos/assay/internal/domain/logline"
)

type declaringWorld struct {
	World
	system declaringSystem
}

func (w declaringWorld) System() System { return w.system }

type declaringSystem struct {
	System
	failover bool
}

func (s declaringSystem) ClientsFailOver() bool { return s.failover }

func TestDeadAnswers(t *testing.T) {
	var inspections inspectionLog
	kill := history.Fault{Kind: "kill", Nodes: []int{1},
		Effect: history.Proof{OK: true, At: 10}, InForce: history.Proof{OK: true, At: 20}}
	find := func(failover bool, change func(read, write *history.Op)) []DeadAnswer {
		read := history.Op{F: history.Read, Node: 1, Call: 11, Return: 12, Outcome: history.OK}
		write := read
		write.F = history.Write
		change(&read, &write)
		h := &history.History{Faults: []history.Fault{kill}}
		for range 5 {
			h.Ops = append(h.Ops, read, write)
		}
		return deadAnswers(declaringWorld{system: declaringSystem{failover: failover}}, h, nil, &inspections)
	}
	served := func(_, _ *history.Op) {}
	require.Equal(t, []DeadAnswer{{Node: 1, Operations: 10}}, find(false, served))
	require.Empty(t, find(true, served), "declared failover")
	require.Empty(t, find(false, func(_, w *history.Op) { w.ServedBy(0) }), "reported server")
	require.Empty(t, find(false, func(_, w *history.Op) { w.Outcome = history.Fail }), "cached reads")
	require.Empty(t, find(false, func(r, _ *history.Op) { r.Outcome = history.Fail }), "writes go to a primary")
	require.Empty(t, find(false, func(r, w *history.Op) { r.Return, w.Return = 21, 21 }), "served after the restart")

	inspections.add(1, period{9, 12}, []Replica{{Present: true}})
	inspections.add(1, period{11, 12}, []Replica{{Elsewhere: true}})
	inspections.add(1, period{11, 12}, []Replica{{Present: true}})
	require.Equal(t, []DeadAnswer{{Node: 1, Inspections: 1}}, find(true, served))

	kill.InForce.OK = false
	require.Empty(t, find(false, served), "unverified kill")
}

func TestRoutingByKeyIsNoDeadAnswer(t *testing.T) {
	// Each letter is a write to that key by a client of the killed node. A capital letter is not answered in time.
	for writes, routed := range map[string]bool{
		"aBaaBaaa":   true,
		"abCabab":    true,
		"abababab":   false,
		"aBbAaCabab": false, // errors on any key
		"CDababab":   false, // an election
		"abababCa":   false, // in flight when the downtime ends
	} {
		for name, miss := range map[string]func(*history.Op){
			"refused": func(o *history.Op) { o.Outcome = history.Fail },
			"delayed": func(o *history.Op) { o.Return = 101 },
		} {
			h := &history.History{Faults: []history.Fault{{Kind: "kill", Nodes: []int{0},
				Effect: history.Proof{OK: true}, InForce: history.Proof{OK: true, At: 100}}}}
			for i, key := range writes {
				at := int64(i + 1)
				o := history.Op{F: history.Write, Key: unicode.ToLower(key), Call: at, Return: at, Outcome: history.OK}
				if unicode.IsUpper(key) {
					miss(&o)
				}
				h.Ops = append(h.Ops, o)
			}
			found := deadAnswers(declaringWorld{}, h, nil, new(inspectionLog))
			require.Equal(t, routed, found == nil, "%s, %s", writes, name)
		}
	}
}

func TestPausesStopProcessesExceptAtFailpoints(t *testing.T) {
	pause := history.Fault{Kind: "pause"}
	for variant, stops := range map[string]bool{"": true, "sigstop": true, "failpoint": false} {
		a := &Account{Planned: []PlannedFault{{ID: &pause.ID, Variant: variant, Traits: Pauses}}}
		require.Equal(t, stops, stopsProcesses(a, &pause), variant)
	}
}

func TestUnusedKeysAreSampled(t *testing.T) {
	h := &history.History{
		Ops:  []history.Op{{F: history.Write, Key: 7, Outcome: history.Fail}, {F: history.Transact, Key: -1}},
		Txns: []history.Txn{{{F: history.Write, Key: 20}}},
	}
	for name, c := range map[string]struct {
		keys    int
		present []string
		reads   int
	}{
		"few are unused":          {30, []string{"7", "21"}, 30},
		"many are unused":         {500, []string{"7", "20"}, 2 + unusedSample},
		"an unused one is stored": {500, []string{"7", "21", "499"}, 2 + unusedSample + 500},
	} {
		keys, reads := make([]string, c.keys), 0
		for i := range keys {
			keys[i] = strconv.Itoa(i)
		}
		row, err := readSampled(keys, namedKeys(h, c.keys), func(keys []string) (row []Replica, _ error) {
			for _, key := range keys {
				row, reads = append(row, Replica{Present: slices.Contains(c.present, key)}), reads+1
			}
			return row, nil
		})
		require.NoError(t, err)
		require.Equal(t, c.reads, reads, name)
		for i, key := range keys {
			require.Equal(t, slices.Contains(c.present, key), row[i].Present, "%s: key %s", name, key)
		}
	}
}

// Each character is a member's state of a key with three replicas: x present, . absent, ~ elsewhere, ? unread.
func TestInferOwnership(t *testing.T) {
	rows := func(states string) (all [][]Replica) {
		for _, s := range states {
			row := []Replica{{Present: s == 'x', Elsewhere: s == '~'}}
			if s == '?' {
				row = nil
			}
			all = append(all, row)
		}
		return all
	}
	for given, want := range map[string]string{
		"xxx..": "xxx~~", "xx...": "xx...", ".....": ".....", "xx?..": "xx?~~", "x?...": "x?...", "?????": "?????",
		"xxx.~": "xxx.~", "xx.": "xx.",
	} {
		members := rows(given)
		new(ownership).infer(members, 3)
		assert.Equal(t, rows(want), members, given)
	}
}

// loggingWorld is a real world of one node, of which only the log exists.
type loggingWorld struct {
	World
	log string
	err error
}

func (*loggingWorld) Nodes() int     { return 1 }
func (*loggingWorld) Spares() int    { return 0 }
func (*loggingWorld) Now() int64     { return 9e9 }
func (*loggingWorld) Losses() []Loss { return nil }

func (w *loggingWorld) TimedLog(context.Context, int) ([]byte, error) { return []byte(w.log), w.err }
func (w *loggingWorld) Log(context.Context, int) ([]byte, error) {
	return logline.Strip([]byte(w.log)), w.err
}

func TestScanOfRealLogs(t *testing.T) {
	const start, later = "1.000000000 ready\n", "5.000000000 bad\r\n6.000000000 bad"
	for _, c := range []struct {
		end    loggingWorld
		unread string
	}{
		{loggingWorld{log: start + later}, ""},
		{loggingWorld{log: later}, "the log of node 0 lost its beginning during the run: turn off the container engine's log rotation"},
		{loggingWorld{log: start + later, err: errors.New("cut off")}, "cut off"},
	} {
		watch, err := NewLogWatch(LogPatterns{Never: []string{"^bad$"}})
		require.NoError(t, err)
		r := &logScanner{env: &env{world: &loggingWorld{log: start}, opts: Options{Logs: watch}, start: 2e9}}
		r.noteStarts(t.Context())
		r.world = &c.end
		scan := r.scan(t.Context())
		require.Equal(t, c.unread, scan.Unread)
		require.Equal(t, []LogMatches{{Pattern: "^bad$", Lines: 2, Nodes: []int{0}, First: &LogLine{At: 3e9, Text: "bad"}}}, scan.Never)
	}
}

// A program's writes may end anywhere in a line.
func FuzzLogWatch(f *testing.F) {
	f.Add([]byte("ok\nbad line\r\n\nbad"), uint8(3))
	f.Fuzz(func(t *testing.T, output []byte, size uint8) {
		scan := func(size int) *LogScan {
			watch, err := NewLogWatch(LogPatterns{Never: []string{"^bad"}, Expect: []string{"line$"}})
			require.NoError(t, err)
			for piece := range slices.Chunk(output, size) {
				watch.Attach(0)(0, piece)
			}
			return watch.finish(1)
		}
		require.Equal(t, scan(len(output)+1), scan(int(size)+1))
	})
}

// ledByIDs is a system with a fixed answer for each node.
type ledByIDs struct {
	System
	answers []LeaderIDs
}

func (s ledByIDs) Leader(_ context.Context, _ World, node int) (int, error) {
	return -1, s.answers[node]
}

func TestUninformedNodesDoNotOutvoteANewLeader(t *testing.T) {
	system := informed{ledByIDs{answers: []LeaderIDs{{"a", ""}, {"b", "b"}, {"c", ""}}}}
	var answers []vote.Answer
	for node := range 3 {
		answers = append(answers, newLeaderAnswer(system.Leader(t.Context(), nil, node)))
	}
	elected, _ := vote.Count(answers)
	assert.Equal(t, []int{1}, elected)
}

func TestUnreachableAssertionUnderADiskError(t *testing.T) {
	const second = int64(time.Second)
	faults := []history.Fault{
		{ID: 0, Nodes: []int{0}, Start: 2 * second, End: 3 * second},
		{ID: 1, Nodes: []int{1}, Start: 2 * second, End: 3 * second},
		{ID: 2, Nodes: []int{2}, Start: 2 * second, End: history.Never},
	}
	planned := []PlannedFault{{ID: new(0), Traits: FailsDisk}, {ID: new(1), Traits: SlowsDisk}, {ID: new(2), Traits: FailsDisk}}
	for name, c := range map[string]struct {
		kind     AssertionKind
		at       Evaluation
		violated bool
	}{
		"during the fault":      {AssertUnreachable, Evaluation{At: 2 * second}, false},
		"just after it":         {AssertUnreachable, Evaluation{At: 4 * second}, false},
		"under an unhealed one": {AssertUnreachable, Evaluation{Node: 2, At: 9 * second}, false},
		"before it":             {AssertUnreachable, Evaluation{At: second}, true},
		"long after it":         {AssertUnreachable, Evaluation{At: 5 * second}, true},
		"on a slow disk":        {AssertUnreachable, Evaluation{Node: 1, At: 2 * second}, true},
		"an always assertion":   {AssertAlways, Evaluation{At: 2 * second}, true},
	} {
		a := Account{Planned: planned, Assertions: &AssertionScan{All: []Assertion{{Kind: c.kind, Failed: &c.at}}}}
		a.attributeAssertions(faults)
		require.Equal(t, c.violated, a.Assertions.FirstViolated() != nil, name)
	}
}
