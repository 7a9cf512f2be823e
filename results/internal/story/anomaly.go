package story

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// meanings explain Adya's anomalies in plain words.
var meanings = map[verdict.AnomalyName]string{
	verdict.G0:                 "the write order has a cycle",
	verdict.G1a:                "a transaction read a write of an aborted transaction",
	verdict.G1b:                "a transaction read a value that its writer later overwrote",
	verdict.G1c:                "the write and read dependencies form a cycle",
	verdict.GSingle:            "a transaction missed a write of a transaction that precedes it",
	verdict.GNonadjacent:       "transactions observed writes in incompatible orders",
	verdict.G2Item:             "transactions missed each other's writes, so none can be first",
	verdict.LostUpdate:         "two transactions read the same version, and both updated it",
	verdict.DirtyUpdate:        "a committed write depends on an aborted one",
	verdict.Internal:           "a transaction did not read its own writes",
	verdict.IncompatibleOrder:  "reads disagree on the order of a list",
	verdict.FutureRead:         "a transaction read a value before writing it",
	verdict.GarbageRead:        "a transaction read a value that was never written",
	verdict.DuplicateElements:  "an element that was appended once appears twice",
	verdict.FracturedRead:      "a transaction saw only some of the writes of a different transaction",
	verdict.NonRepeatableRead:  "a transaction read two versions of one key",
	verdict.StaleRead:          "a transaction missed a write that had completed before it began",
	verdict.CausalityViolation: "a transaction saw an effect and missed its cause",
	verdict.CyclicVersions:     "the version order of a key has a cycle",
	verdict.NoVersionOrder:     "no order of the writes explains the reads",
}

// anomalyOf returns the anomaly that a result is about. It is nil if there is none, or if it is
// of operations that the history does not have, as where a file is damaged.
func anomalyOf(h *history.History, r *checkers.Result) *verdict.Anomaly {
	if r.Isolation == nil || len(r.Isolation.Anomalies) == 0 {
		return nil
	}
	a := &r.Isolation.Anomalies[0]
	outside := func(op int) bool { return op < 0 || op >= len(h.Ops) }
	if len(a.Ops) == 0 || slices.ContainsFunc(a.Ops, outside) ||
		slices.ContainsFunc(a.Cycle, func(e verdict.Edge) bool { return outside(e.From) }) {
		return nil
	}
	return a
}

// TxnName is what the evidence of an anomaly calls an operation.
func TxnName(op int) string { return fmt.Sprintf("T%d", op) }

// explainAnomaly names the transactions of the steps, and gives the evidence: of a cycle a
// sentence for each edge.
func (t *Telling) explainAnomaly() {
	for i, s := range t.Steps {
		t.Steps[i].Text = TxnName(s.Op) + ": " + s.Text
	}
	for _, e := range t.Anomaly.Cycle {
		t.Because = append(t.Because, fmt.Sprintf("%s → %s (%s): %s", TxnName(e.From), TxnName(e.To), EdgeName(e.Kind), textfmt.Printable(e.Evidence)))
	}
	if t.Because == nil {
		t.Because = []string{textfmt.Printable(t.Anomaly.Evidence)}
	}
	t.summary = meanings[t.Anomaly.Name.Base()]
	t.Ending = "This is " + textfmt.Printable(string(t.Anomaly.Name))
	var others []verdict.AnomalyName
	for _, a := range t.Result.Isolation.Anomalies[1:] {
		others = append(others, a.Name)
	}
	if others != nil {
		t.Ending += "; the history also has " + names(others)
	}
	t.Ending += "."
}

// levels returns the sentence on the isolation levels that a history still satisfies.
func levels(i *verdict.Isolation) string {
	s := " Every level is refuted"
	if len(i.Strongest) > 0 {
		s = " Strongest not refuted: " + names(i.Strongest)
	}
	if len(i.Assumed) > 0 {
		s += ", assuming " + names(i.Assumed)
	}
	return s + "."
}

func names[S ~string](all []S) string {
	var list []string
	for _, name := range all {
		list = append(list, textfmt.Printable(string(name)))
	}
	return textfmt.List(list)
}

// mostStoryEdges limits the edges of a cycle in a report.
const mostStoryEdges = 12

func storyAnomaly(b *text, t Telling) {
	head := "  but  "
	for _, why := range t.Because[:min(len(t.Because), mostStoryEdges)] {
		b.wrap(head, textfmt.Spaces(9), why)
		head = textfmt.Spaces(7)
	}
	if more := len(t.Because) - mostStoryEdges; more > 0 {
		fmt.Fprintf(b, "%s… and %s back to %s\n", head, textfmt.Plural(more, "edge"), TxnName(t.Anomaly.Cycle[0].From))
	}
}

// EdgeName returns the name of a dependency. The stored name of a client's order is that of Elle, which says "process".
func EdgeName(kind verdict.EdgeKind) string {
	if kind == verdict.EdgeProcess {
		return "same client"
	}
	return string(kind)
}
