package rundir

import "github.com/assay-chaos/assay/internal/domain/formats"

// Statements are what clients sent for the counterexamples of a run; see harness.Sent.
type Statements struct {
	Schema int `json:"schema"`
	// Ops are the transcripts of operations, by index in History.Ops.
	Ops map[int]Transcript `json:"ops,omitempty"`
	// Reads are the last final reads, at each node, of the keys that lost a write.
	Reads []FinalRead `json:"final_reads,omitempty"`
	// Incomplete says why the statements of some operations are missing; "" if none are.
	Incomplete string `json:"incomplete,omitempty"`
}

// Transcript lists the statements of one operation, in the order of sending.
type Transcript struct {
	Statements []Statement `json:"statements"`
	Omitted    int         `json:"omitted,omitempty"` // further statements
}

// FinalRead is the transcript of reading a key back at the end of a run.
type FinalRead struct {
	Key  int32 `json:"key"`  // index in History.Keys
	Node int   `json:"node"` // that the client was opened for
	Transcript
}

// Statement is one request of a client.
type Statement struct {
	Node int    `json:"node"` // that received it
	Text string `json:"text"`
	// Args are the bound parameters as literals: NULL, numbers, true, false, and quoted strings.
	Args []string `json:"args,omitempty"`
}

// WriteStatements stores the statements of the counterexamples.
func (d *Dir) WriteStatements(s Statements) error {
	s.Schema = formats.Statements.Current
	return d.writeJSON(StatementsFile, s)
}
