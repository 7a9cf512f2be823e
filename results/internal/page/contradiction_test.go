package page

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
	"github.com/assay-chaos/assay/results/internal/story"
)

// Every kind of violation has words.
func TestWhatIsWrong(t *testing.T) {
	const none = history.Nil
	cas := func(from, to history.Value, call, ret int64) history.Op {
		return sample.Op(history.CAS, from, to, none, call, ret)
	}
	for name, c := range map[string]struct {
		h       history.History
		reading checkers.Options
		want    string // of the last operation
		because []string
	}{
		"two compare-and-sets of one value": {
			h: history.History{Ops: []history.Op{sample.Write(9, 0, 1, history.OK), cas(9, 2, 5, 8), cas(9, 3, 6, 9)}},
			because: []string{"step 2 saw what step 1 wrote, which step 3 replaced, so step 2 is before step 3",
				"step 3 saw what step 1 wrote, which step 2 replaced, so step 3 is before step 2"},
		},
		"compare-and-sets in a circle": {
			h: history.History{Ops: []history.Op{cas(1, 2, 0, 9), cas(2, 1, 0, 9)}},
			because: []string{"step 2 saw what step 1 wrote, so step 1 is before step 2",
				"step 1 saw what step 2 wrote, so step 2 is before step 1"},
		},
		"a compare-and-set of an old value": {
			h:    history.History{Ops: []history.Op{sample.Write(1, 0, 1, history.OK), sample.Write(2, 2, 3, history.OK), cas(1, 3, 9, 10)}},
			want: "client 2 changed from 1 to 3, although 2 had been acknowledged 6 ms earlier",
			because: []string{"step 2 had ended 6 ms before step 3 began",
				"step 3 saw what step 1 wrote, which step 2 replaced, so step 3 is before step 2"},
		},
		"a compare-and-set from nowhere": {
			h:    history.History{Ops: []history.Op{cas(7, 8, 0, 1)}},
			want: "client 0 changed from 7 to 8, although no operation had written 7",
		},
		"a compare-and-set of its own value": {
			h:       history.History{Ops: []history.Op{cas(7, 7, 0, 1)}},
			want:    "client 0 changed from 7 to 7, although no other operation had written 7",
			because: []string{"step 1 saw a value that only it wrote"},
		},
		"two values in force at one time": {
			h: history.History{Ops: []history.Op{sample.Write(1, 0, 9, history.OK), sample.Write(2, 0, 9, history.OK),
				sample.Read(1, 10, 11), sample.Read(2, 10, 12), sample.Read(1, 14, 15), sample.Read(2, 14, 15)}},
			want:    "client 5 read 2, 3 ms after client 2 had read 1",
			because: []string{"step 1, which comes after step 2, saw what step 2 wrote"},
		},
		"a deleted value comes back": {
			h:    history.History{Ops: []history.Op{sample.Write(1, 0, 1, history.OK), sample.Op(history.Delete, none, none, none, 2, 3), sample.Read(1, 7, 8)}},
			want: "client 2 read 1, although it had been deleted 4 ms earlier",
		},
		"the initial value is no value from nowhere": {
			h:       history.History{Ops: []history.Op{sample.Write(1, 0, 1, history.OK), sample.Read(0, 4, 5)}},
			reading: checkers.Options{Initial: new(history.Value)},
			want:    "client 1 read 0, although 1 had been acknowledged 3 ms earlier",
			because: []string{"step 1 had ended 3 ms before step 2 began",
				"step 2 saw the initial value, which step 1 replaced, so step 2 is before step 1"},
		},
		"of unknown outcome, and seen": {
			h: history.History{Ops: []history.Op{sample.Write(3, 0, 9, history.Info), sample.Read(3, 1, 2), sample.Write(0, 3, 4, history.OK), sample.Read(3, 6, 7)}},
			because: []string{"step 3 had ended 2 ms before step 4 began",
				"step 4 saw what step 1 wrote, which step 3 replaced after step 2 had seen it, so step 4 is before step 3"},
		},
		"written since": {
			h:    history.History{Ops: []history.Op{sample.Write(1, 0, 1, history.OK), sample.Read(1, 2, 3), sample.Write(2, 4, 9, history.OK), sample.Read(2, 6, 7)}},
			want: "client 3 read 2",
		},
		"a mutex held twice": {
			h:    history.History{Ops: []history.Op{sample.Op(history.Acquire, none, none, none, 0, 1), sample.Op(history.Acquire, none, none, none, 3, 4)}},
			want: "client 1 acquired, although client 0 had done so 2 ms earlier and no client had released it since",
			because: []string{"step 1 had ended 2 ms before step 2 began",
				"step 2 saw the initial value, which step 1 replaced, so step 2 is before step 1"},
		},
		"a mutex let go twice": {
			h: history.History{Ops: []history.Op{sample.Op(history.Acquire, none, none, none, 0, 1),
				sample.Op(history.Release, none, none, none, 2, 3), sample.Op(history.Release, none, none, none, 5, 6)}},
			want: "client 2 released, although client 1 had done so 2 ms earlier and no client had acquired it since",
		},
		"an append is missing": {
			h: history.History{Texts: []string{"a", "b"}, Ops: []history.Op{sample.Op(history.Append, 0, none, none, 0, 1),
				sample.Op(history.Append, 1, none, none, 2, 3), sample.Op(history.Read, none, none, 0, 5, 6)}},
			reading: checkers.Options{Model: checkers.ModelKV},
			want:    `client 2 read "a", although "b" had been appended 2 ms earlier`,
		},
		"an element is missing": {
			h: history.History{Lists: []history.List{{1}}, Ops: []history.Op{sample.Op(history.Add, 1, none, none, 0, 1),
				sample.Op(history.Add, 2, none, none, 2, 3), sample.Op(history.ReadAll, none, none, 0, 5, 6)}},
			want: "client 2 read [1], although 2 had been added 2 ms earlier",
		},
		"an element from nowhere": {
			h:    history.History{Lists: []history.List{{1, 3}}, Ops: []history.Op{sample.Op(history.Add, 1, none, none, 0, 1), sample.Op(history.ReadAll, none, none, 0, 5, 6)}},
			want: "client 1 read [1 3], although no operation had added 3",
		},
	} {
		t.Run(name, func(t *testing.T) {
			run := sample.ViolationOf(&c.h, c.reading)
			got := story.Tell(run, &run.Verdicts.Results[0], 10, 10)
			if c.want != "" {
				require.Equal(t, c.want, got.Steps[len(got.Steps)-1].Text)
			}
			switch {
			case name == "two values in force at one time":
				require.NotEmpty(t, got.Because)
			case c.because != nil:
				require.Equal(t, c.because, got.Because)
			}
			// Where no step says what is wrong, the story says it below them.
			require.Equal(t, !got.Plain && len(got.Because) > 0, strings.Contains(strings.Join(strings.Fields(story.Story(run)), " "), "no order satisfies all of these"))
			// Whatever can be told can be drawn.
			page, doc := draw(t, run)
			diagrams := all(doc, hasClass("diagram"))
			require.Len(t, diagrams, 1, page)
			require.Len(t, all(diagrams[0], hasClass("op")), len(c.h.Ops))
		})
	}
}

// Of many operations those are told that contradict each other; what they rest
// on is counted, and is no value from nowhere.
func TestLongViolations(t *testing.T) {
	h := &history.History{Ops: []history.Op{sample.Write(0, 0, 1, history.OK)}}
	for i := range int64(40) {
		h.Ops = append(h.Ops, sample.Op(history.CAS, history.Value(i), history.Value(i+1), history.Nil, 10*i+10, 10*i+11))
	}
	h.Ops = append(h.Ops, sample.Read(20, 900, 901))
	run := sample.ViolationOf(h, checkers.Options{})
	got := story.Tell(run, &run.Verdicts.Results[0], 8, 8)
	require.Equal(t, 39, got.More)
	var ops []int
	for _, s := range got.Steps {
		ops = append(ops, s.Op)
	}
	require.Equal(t, []int{20, 21, 41}, ops)
	require.Equal(t, "client 41 read 20, although 21 had been acknowledged 689 ms earlier", got.Steps[2].Text)
	require.Equal(t, []string{"step 2 had ended 689 ms before step 3 began",
		"step 3 saw what step 1 wrote, which step 2 replaced, so step 3 is before step 2"}, got.Because)
	text := story.Story(run)
	require.Contains(t, text, "… and 39 operations that these depend on")
	_, doc := draw(t, run)
	require.Len(t, all(all(doc, hasClass("diagram"))[0], hasClass("op")), 3)

	// With no circle the last ones are told.
	h.Ops[len(h.Ops)-1].Out = 77
	got = story.Tell(run, &run.Verdicts.Results[0], 8, 8)
	require.Len(t, got.Steps, 8)
	require.Empty(t, got.Because)
	for _, s := range got.Steps[:7] {
		require.NotContains(t, s.Text, "no operation had written")
	}
}
