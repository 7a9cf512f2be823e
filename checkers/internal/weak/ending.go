package weak

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// source is where the end of the run was looked at.
type source string

const (
	atReplicas source = "at the replicas"
	byClients  source = "from the final reads"
	inRecovery source = "from the reads of the recovery phase"
	byMarks    source = "from the reads that are marked as final"
	nowhere    source = ""
)

// evidence is what is known of the end of a run. A nil row did not answer.
type evidence struct {
	replicas, reads [][]harness.Replica
	// marked has, by key, the answers of the reads that are marked as final. It replaces reads.
	marked map[int32][]harness.Replica
	// fresh says that every read has to show all acknowledged writes. What clients read of a key
	// then decides alone, and one answer is enough.
	fresh bool
}

// source returns where the end was looked at first.
func (e evidence) source(h *history.History) source {
	switch {
	case view.Unread(e.replicas) < len(e.replicas) && !(e.fresh && view.Unread(e.reads) < len(e.reads)):
		return atReplicas
	case view.Unread(e.reads) < len(e.reads):
		return byClients
	case slices.ContainsFunc(h.Phases, func(p history.Phase) bool { return p.Name == history.PhaseRecovery && p.End > p.Start }):
		return inRecovery
	case hasMarks(h):
		return byMarks
	}
	return nowhere
}

// ending is what was found of one key at the end.
type ending struct {
	states []harness.Replica
	src    source
	// silent counts the nodes that may have what the states lack, and did not answer.
	silent int
	// conclusive says that what the states lack is lost.
	conclusive bool
	differ     bool
}

// of returns the ending of a key. A write that a replica holds or a client has read is not lost.
// Its states are stored in buf, which must be empty.
func (e evidence) of(key int32, buf []harness.Replica) ending {
	held := endingIn(e.replicas, key, atReplicas, buf)
	read := endingIn(e.reads, key, byClients, held.states[len(held.states):])
	for _, answer := range e.marked[key] {
		read.add(answer)
	}

	switch {
	case len(read.states) == 0:
		// A store that refuses to read a key has not returned a wrong value.
		held.conclusive = held.conclusive && !(e.fresh && e.reads != nil)
		return held
	case e.fresh:
		read.conclusive = true
		return read
	case len(held.states) == 0:
		return read
	}
	held.states = append(held.states, read.states...)
	held.conclusive = held.conclusive || read.conclusive
	return held
}

func endingIn(rows [][]harness.Replica, key int32, src source, buf []harness.Replica) ending {
	end := ending{src: src, states: buf}
	for _, row := range rows {
		if row == nil {
			end.add(harness.Replica{Elsewhere: true, Unanswered: true})
		} else if key >= 0 && int(key) < len(row) {
			end.add(row[key])
		}
	}
	return end
}

// add records what one node or reader has of the key.
func (e *ending) add(r harness.Replica) {
	if r.Unanswered {
		e.silent++
	}
	if !r.Elsewhere {
		e.states = append(e.states, r)
		e.differ = e.differ || !r.Agrees(&e.states[0])
	}
	e.conclusive = len(e.states) > 0 && e.silent == 0
}

// values returns the lists of all states, one after the other.
func (e *ending) values() (all history.List) {
	for _, r := range e.states {
		all = append(all, r.Values...)
	}
	return all
}

// allHave reports whether every state lists a value.
func (e *ending) allHave(v history.Value) bool {
	return !slices.ContainsFunc(e.states, func(r harness.Replica) bool { return !slices.Contains(r.Values, v) })
}

// valueOf returns the single value of a state, history.Nil if the key is absent.
func valueOf(r harness.Replica) history.Value {
	if !r.Present {
		return history.Nil
	}
	return r.Value
}

// everywhere says where the states were found.
func (e *ending) everywhere() string {
	if e.src == byClients {
		return "by every client that read it back"
	}
	return "at every replica that was read"
}

// absent says that no state has something.
func (e *ending) absent() string {
	if e.src == byClients {
		return "at the end no client read it at any node"
	}
	return "at the end no replica has it"
}
