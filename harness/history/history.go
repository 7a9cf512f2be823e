// Package history defines the format in which assay records runs for checking: operations, faults and phases on one
// clock.
//
// Start with [History] and [Op]. A run writes one through a [Recorder]. [ReadFile] and
// [WriteFile] store one, [Decode] and [Encode] do so on streams of bytes, and [Stream] reads
// one that does not fit in memory. [History.Validate] checks one that was put together by a
// program.
//
// The package knows nothing of clusters, worlds or checkers, nor of other formats: those are
// in exchange.
package history

// History is one run as it was recorded, in memory.
type History struct {
	// Ops are the operations by time of invocation (ties: in recording
	// order).
	Ops    []Op
	Keys   []string // names of the keys, indexed by Op.Key
	Texts  []string // text values, indexed by Value
	Txns   []Txn    // transactions, indexed by Value
	Lists  []List   // lists of values seen, indexed by Value
	Errors []string // error texts, indexed by Op.Err; index 0 is ""
	// Model names the user's model that the operations are of, if they are [Update] and [Query].
	Model string
	// Nodes and Accounts are the names of nodes and accounts that are not just numbered, as in other tools' histories.
	Nodes    []string
	Accounts []string
	Faults   []Fault // by Start
	Phases   []Phase // in order, without gaps
	// Cut is why the history ends before the run did (a damaged or cut-off
	// file), nil for a whole one. Operations without completion are Info.
	Cut error
	// Untimed means that the history was imported without times, so its times only count lines. Isolation
	// levels that ignore real time then draw no conclusion from them.
	Untimed bool `json:",omitempty"`
	// UnitGuessed means that the history was imported from times of an uncertain unit, so only their order is known.
	UnitGuessed bool `json:",omitempty"`
	// Expiring maps the name of each key whose values may expire to the field of the imported file that showed it.
	// The operations do not record when a value expires, so checkers.Check gives no verdict on these keys.
	Expiring map[string]string `json:",omitempty"`
	// Recorded is set only in a copy whose times were changed, as checkers do to order operations
	// with equal timestamps. It maps such a time back, for reports, and is not stored.
	Recorded func(int64) int64 `json:"-"`
	// Names are a script's own texts for some numbers, for reports. They are not stored.
	Names map[Value]string `json:"-"`

	// unkeptTxns counts the transactions that a recorder or a stream has numbered and not kept.
	unkeptTxns int
}

// RecordedTime returns a time of the history as it was recorded; see [History.Recorded].
func (h *History) RecordedTime(t int64) int64 {
	if h.Recorded == nil {
		return t
	}
	return h.Recorded(t)
}

// List is the values that one operation saw, in the order in which the system returned
// them. They are texts where the history has texts.
type List []Value

// Phase is a named part of the run, [Start, End) in nanoseconds.
type Phase struct {
	Name       string
	Start, End int64
}

// The phases of a run, in order.
const (
	PhaseBefore   = "before"   // no fault yet
	PhaseFaults   = "faults"   // from the first fault's start to the last one's end
	PhaseRecovery = "recovery" // everything healed; the system must serve again
)

// Proof is what was observed of a fault taking effect, or of its healing.
type Proof struct {
	OK       bool
	At       int64  // nanoseconds; when the observation was complete
	Evidence string // what was seen, in words
}

// Fault is one fault episode: what was asked, and what was proved.
type Fault struct {
	ID     int
	Kind   string // partition, kill, pause, clock, …
	Detail string // for people, e.g. "majority/minority: 0 1 2 | 3 4"
	Nodes  []int  // the nodes it acts on, ascending
	// Partition lists the links that it cut. It is nil if there are none or they are unknown, as in files of earlier
	// versions and other tools.
	Partition *Partition
	// Impaired are the links that it made slow or unreliable. Detail says how, up to its first colon.
	Impaired []Link
	// Start is when applying it began, End when healing it was complete
	// (Never if it was still in force at the end of the history).
	Start, End int64
	Effect     Proof // it took effect
	InForce    Proof // it was in force to the end, just before it was healed
	Recovery   Proof // it was healed
}

// Felt returns the final evidence that the fault affected the system: InForce, or Effect if that failed or InForce was
// not recorded.
func (f *Fault) Felt() Proof {
	if !f.Effect.OK || f.InForce == (Proof{}) {
		return f.Effect
	}
	return f.InForce
}

// KeyName returns the name of a key index, "" for one out of range.
func (h *History) KeyName(k int32) string {
	if k < 0 || int(k) >= len(h.Keys) {
		return ""
	}
	return h.Keys[k]
}

// Error returns the error text of an operation, "" for none.
func (h *History) Error(o *Op) string {
	if int(o.Err) >= len(h.Errors) {
		return ""
	}
	return h.Errors[o.Err]
}

// End is the time of the last event.
func (h *History) End() int64 {
	end := int64(0)
	for i := range h.Ops {
		o := &h.Ops[i]
		end = max(end, o.Call)
		if o.Return != Never {
			end = max(end, o.Return)
		}
	}
	for i := range h.Phases {
		if h.Phases[i].End != Never {
			end = max(end, h.Phases[i].End)
		}
	}
	return end
}
