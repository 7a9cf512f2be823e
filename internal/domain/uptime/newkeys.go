package uptime

import "github.com/assay-chaos/assay/harness/history"

// A key without a value has no past that would show that it has worked. This file follows such keys in two other ways:
// their reads together at each node, and the writes of each key at all nodes together.

// AbsentKeys, as the key of a [Service], stands for all keys that have no value.
const AbsentKeys = -2

// FirstWrite reports whether the service is the first successful write of a key, at any node.
func (id Service) FirstWrite() bool { return id.Node == AnyNode && id.Key != AnyKey }

// OfNewKeys reports whether the service concerns keys without a value. The load may never need it again.
func (id Service) OfNewKeys() bool { return id.FirstWrite() || id.Key == AbsentKeys }

// Absent reports whether a key probably has no value.
func (t *Tracker) Absent(key int32) bool { return !t.present[key] }

func (t *Tracker) notePresence(op *history.Op) {
	if op.F == history.Read && op.Served() && op.Out != history.Nil {
		t.present[op.Key] = true
	}
	if op.F == history.Delete && op.Served() {
		t.present[op.Key] = false
	}
	if !op.F.ReadOnly() && op.F != history.Delete && op.Outcome != history.Fail {
		t.present[op.Key] = true
	}
}

// noteAbsentRead follows the reads of absent keys, at a node that has always answered them. Others may have only a
// shard, or a client that reports such a key as an error.
func (t *Tracker) noteAbsentRead(reads Service, index int, op *history.Op, faulty bool) {
	id := reads
	id.Key = AbsentKeys

	foundAbsent := op.Served() && op.Out == history.Nil
	refused := !op.Served() && t.Absent(op.Key) && t.serves(reads) && t.Worked(id) && t.state(id).failed == 0
	if foundAbsent || refused {
		t.record(id, index, op, faulty)
	}
}

// noteFirstWrite follows a key until some node has accepted a write of it. A failure counts only at a node that has
// accepted other writes, and that has served anything since the latest fault.
func (t *Tracker) noteFirstWrite(writes Service, key int32, index int, op *history.Op) {
	id := Service{Node: AnyNode, Key: key, F: op.F}
	if t.Worked(id) {
		return
	}

	if op.Served() || (t.Worked(writes) && t.responsive[op.Node]) {
		t.record(id, index, op, true) // The service of its node has counted the success.
	}
}

// noteFirstChange is noteFirstWrite for the operations that a store may reject because of a key's state. A
// compare-and-set that expects no value is often a different request, so those are also followed together.
func (t *Tracker) noteFirstChange(changes Service, index int, op *history.Op) {
	answer := *op
	rejected := op.F == history.CAS && op.Outcome == history.Fail
	if rejected { // Not every client can report a mismatch as one.
		answer.Outcome = history.OK
	}

	if op.F == history.CAS && op.Arg == history.Nil {
		t.noteFirstWrite(changes, AbsentKeys, index, &answer)
	} else if answer.Served() || !t.Absent(op.Key) {
		t.noteFirstWrite(changes, op.Key, index, &answer)
	}
}
