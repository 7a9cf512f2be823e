package page

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// replicaTable is what the replicas held at the end of keys that matter: the
// offending ones, and those on which they differ.
type replicaTable struct {
	Sentence string
	Nodes    []int
	Rows     []replicaRow
	More     int // keys that differ and are not shown
}

type replicaRow struct {
	Key    string
	Differ bool
	Cells  []replicaCell
}

type replicaCell struct {
	Text, Stamp string
	Unread      bool
	Elsewhere   bool // the node is no replica of the key
	Odd         bool // not what the most replicas hold
}

const mostReplicaRows = 12

func replicasOf(run *rundir.Run) *replicaTable {
	if run.Replicas == nil || run.History == nil || len(run.Replicas.States) == 0 { // they cannot be inspected
		return nil
	}
	h, states := run.History, run.Replicas.States
	t := &replicaTable{}
	unread := 0
	for node, row := range states {
		t.Nodes = append(t.Nodes, node)
		if row == nil {
			unread++
		}
	}
	var keys []int
	differing, garbled := 0, 0
	for key := range h.Keys {
		unparsed := func(row []harness.Replica) bool { return key < len(row) && row[key].Garbled() }
		if differ(states, key) {
			differing++
			keys = append(keys, key)
		} else if slices.ContainsFunc(states, unparsed) {
			garbled++
		}
	}
	// The offending keys come first, in the order of their results.
	for _, r := range slices.Backward(story.BrokenResults(run)) {
		if r.Key < 0 || int(r.Key) >= len(h.Keys) {
			continue
		}
		keys = xslices.Without(keys, int(r.Key))
		keys = slices.Insert(keys, 0, int(r.Key))
	}
	t.More = max(0, len(keys)-mostReplicaRows)
	for _, key := range keys[:len(keys)-t.More] {
		t.Rows = append(t.Rows, replicaRowOf(run, key))
	}
	switch settled := run.Replicas.Settled; {
	case harness.AllGarbled(states):
		t.Sentence = "No value of any replica could be parsed."
	case differing > 0:
		t.Sentence = fmt.Sprintf("The replicas differ on %d of %s.", differing, textfmt.Plural(len(h.Keys), "key"))
	case garbled > 0:
		t.Sentence = fmt.Sprintf("The values of %s could not be parsed.", textfmt.Plural(garbled, "key"))
	case settled < 0 && run.Account != nil && run.Account.CutShort != "":
		t.Sentence = "The run stopped waiting for the replicas, because a claim was already broken."
	case settled < 0:
		t.Sentence = "The replicas did not converge within the time limit."
	default:
		t.Sentence = fmt.Sprintf("The readable replicas agreed on all %s, %s after the clients stopped.",
			textfmt.Plural(len(h.Keys), "key"), textfmt.Span(settled))
	}
	if unread > 0 {
		t.Sentence += fmt.Sprintf(" %s could not be read.", textfmt.Plural(unread, "node"))
	}
	return t
}

// differ reports whether two replicas of a key that could be read hold different
// values.
func differ(states [][]harness.Replica, key int) bool {
	var first *harness.Replica
	for _, row := range states {
		if key >= len(row) || row[key].Elsewhere {
			continue
		}
		if s := &row[key]; first == nil {
			first = s
		} else if !s.Agrees(first) {
			return true
		}
	}
	return false
}

func replicaRowOf(run *rundir.Run, key int) replicaRow {
	h, states := run.History, run.Replicas.States
	row := replicaRow{Key: textfmt.Clip(h.Keys[key], 60), Differ: differ(states, key)}
	votes := map[string]int{}
	for _, s := range states {
		c := replicaCell{Unread: key >= len(s)}
		c.Elsewhere = !c.Unread && s[key].Elsewhere
		if !c.Unread && !c.Elsewhere {
			c.Text, c.Stamp = "nothing", s[key].Stamp
			if s[key].Present {
				c.Text = story.HeldText(h, &s[key])
			}
			votes[c.Text]++
		}
		row.Cells = append(row.Cells, c)
	}
	most := xslices.Max(row.Cells, func(c replicaCell) int { return votes[c.Text] })
	for i := range row.Cells {
		c := &row.Cells[i]
		c.Odd = row.Differ && !c.Unread && !c.Elsewhere && votes[c.Text] < most
	}
	return row
}
