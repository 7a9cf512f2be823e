package verdict

import (
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
)

// AnomalyName names an anomaly as Adya (1999) and Elle (Kingsbury and Alvaro 2020) do. The
// name of a cycle that needs the order of a process or of real time ends in "-process" or
// "-realtime".
type AnomalyName string

// The anomalies.
const (
	G0                 AnomalyName = "G0"                  // a cycle of ww edges
	G1a                AnomalyName = "G1a"                 // a read of an aborted write
	G1b                AnomalyName = "G1b"                 // a read of an intermediate write
	G1c                AnomalyName = "G1c"                 // a cycle of ww and wr edges
	GSingle            AnomalyName = "G-single"            // a cycle with one rw edge
	GNonadjacent       AnomalyName = "G-nonadjacent"       // a cycle with several rw edges, no two in a row
	G2Item             AnomalyName = "G2-item"             // a cycle with two rw edges in a row
	LostUpdate         AnomalyName = "lost-update"         // two transactions read one version, and both change it
	DirtyUpdate        AnomalyName = "dirty-update"        // a committed append on top of an aborted one
	Internal           AnomalyName = "internal"            // a transaction does not read its own writes
	IncompatibleOrder  AnomalyName = "incompatible-order"  // no single order of a list's elements fits all reads
	FutureRead         AnomalyName = "future-read"         // a transaction reads a value before writing it
	GarbageRead        AnomalyName = "garbage-read"        // a read of a value that was never written
	DuplicateElements  AnomalyName = "duplicate-elements"  // a list has an element twice
	FracturedRead      AnomalyName = "fractured-read"      // one write of a transaction is seen, and then another is missed
	NonRepeatableRead  AnomalyName = "non-repeatable-read" // a transaction reads two versions of a key
	StaleRead          AnomalyName = "stale-read"          // a transaction misses a write that precedes it in its process or in real time
	CausalityViolation AnomalyName = "causality-violation" // a transaction misses a write that it depends on through others
	CyclicVersions     AnomalyName = "cyclic-versions"     // the inferred order of versions contradicts itself
	NoVersionOrder     AnomalyName = "no-version-order"    // each order of the versions closes some forbidden cycle
)

// Base returns the name without "-process" or "-realtime".
func (n AnomalyName) Base() AnomalyName {
	return AnomalyName(strings.TrimSuffix(strings.TrimSuffix(string(n), "-process"), "-realtime"))
}

// Anomaly is one violation of an isolation level. Transactions are indices into History.Ops; text refers
// to transaction 7 as "T7".
type Anomaly struct {
	Name AnomalyName `json:"name"`
	// Ops lists the transactions of the cycle and their witnesses, in ascending order.
	Ops []int `json:"ops"`
	// Cycle lists the edges in order. It is nil if the anomaly is not a cycle.
	Cycle []Edge `json:"cycle,omitempty"`
	// Evidence describes the anomaly in one sentence.
	Evidence string `json:"evidence"`
}

// EdgeKind is the kind of dependency between two transactions.
type EdgeKind string

// The kinds of edges, with the meaning of Edge.Value and Edge.Next.
const (
	EdgeWW       EdgeKind = "ww"        // From wrote Value, and To the later version Next
	EdgeWR       EdgeKind = "wr"        // From wrote Value, and To read it
	EdgeRW       EdgeKind = "rw"        // From read Value (a list: up to it), and To wrote the later version Next
	EdgeProcess  EdgeKind = "process"   // one process ran From and then To
	EdgeRealTime EdgeKind = "real-time" // From had ended before To began
)

// Edge is a dependency between two transactions, which are indices into History.Ops.
type Edge struct {
	From  int           `json:"from"`
	To    int           `json:"to"`
	Kind  EdgeKind      `json:"kind"`
	Key   int32         `json:"key"`            // -1 for process and real time
	List  bool          `json:"list,omitempty"` // the key is a list
	Value history.Value `json:"value"`
	Next  history.Value `json:"next"`
	// By is the rule by which Next is later than Value in a register, declared or implied by
	// the claim; empty if none is needed.
	By Assumption `json:"by,omitempty"`
	// Witnesses are the transactions that prove Next later than Value: a reader or, for sequential and
	// linearizable keys, one that observed Value and one that then observed Next.
	Witnesses []int `json:"witnesses,omitempty"`
	// Via, where read atomic or causal consistency orders the versions, is the chain of edges by
	// which From is visible to the witness that read Next.
	Via []Edge `json:"via,omitempty"`
	// Evidence is the result of Explain with names such as "T7".
	Evidence string `json:"evidence"`
}

// Explain describes why From precedes To, using name to refer to transactions. It uses only the key
// names and strings of the history.
func (e Edge) Explain(h *history.History, name func(op int) string) string {
	from, to := name(e.From), name(e.To)
	key, value, next := fmt.Sprintf("key %q", h.KeyName(e.Key)), h.ValueText(e.Value), h.ValueText(e.Next)
	wrote := "wrote"
	if e.List {
		wrote = "appended"
	}
	switch {
	case e.Kind == EdgeProcess:
		return fmt.Sprintf("one client ran %s and then %s", from, to)
	case e.Kind == EdgeRealTime:
		return fmt.Sprintf("%s had ended before %s began", from, to)
	case e.Kind == EdgeWR:
		return fmt.Sprintf("%s %s %s to %s, and %s read it", from, wrote, value, key, to)
	case len(e.Via) > 0:
		var chain []string
		for _, by := range e.Via {
			chain = append(chain, by.Explain(h, name))
		}
		return fmt.Sprintf("%s wrote %s to %s before %s wrote %s (%s read %[5]s although it depends on %[1]s: %[7]s)",
			from, value, key, to, next, name(e.Via[len(e.Via)-1].To), strings.Join(chain, "; "))
	case e.Kind == EdgeWW:
		return fmt.Sprintf("%s %s %s to %s before %s %s %s%s", from, wrote, value, key, to, wrote, next, e.grounds(value, next, name))
	case e.List:
		return fmt.Sprintf("%s read %s without %s, which %s appended", from, key, next, to)
	}
	return fmt.Sprintf("%s read %s from %s, and %s wrote the later %s%s", from, value, key, to, next, e.grounds(value, next, name))
}

// grounds says how the order of two versions is known.
func (e Edge) grounds(value, next string, name func(op int) string) string {
	switch w := e.Witnesses; {
	case len(w) == 0:
		return ""
	case e.List:
		return fmt.Sprintf(" (%s read %s with no %s before it)", name(w[0]), value, next)
	case len(w) > 1:
		return fmt.Sprintf(" (%s: %s observed %s, then %s observed %s)", e.By, name(w[0]), value, name(w[1]), next)
	case e.By != "":
		return fmt.Sprintf(" (%s: %s had read %s)", e.By, name(w[0]), value)
	default:
		return fmt.Sprintf(" (%s read %s although it saw the writer of %s)", name(w[0]), next, value)
	}
}
