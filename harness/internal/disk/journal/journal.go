// Package journal tracks the changes to a disk that are not yet durable, and selects those that a
// power loss discards. The disks of sim, program and faultfs all use it.
//
// A change becomes durable (is committed) by a sync or by its age. In a power loss a prefix of
// each file's writes survives, and a prefix of the name changes; package outage chooses the lengths.
// [Names] can also lose name changes out of order.
//
// Three things stay with each disk:
//
//   - Undoing a change, because contents are stored differently: as immutable pieces in sim, as
//     sparse blocks in program, and as real files in faultfs.
//   - Tearing a write under [harness.LoseAny]: sim keeps a prefix of bytes and may add garbage,
//     program keeps a random subset of sectors, and faultfs keeps a prefix of sectors. Each draws
//     different random numbers, so a common rule would change seeded runs.
//   - Counting lost bytes. The simulators read the files back, so that the count does not depend
//     on the code that it verifies; faultfs does not keep the written data, and counts entries.
package journal

import (
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/outage"
)

// A Journal is a queue of changes that are not durable. The zero value is empty.
//
// Methods that commit take a function, which may be nil, and call it for each committed change.
type Journal[C any] struct {
	entries []Entry[C] // the first head of them are committed
	head    int
	seq     uint64
}

// An Entry is a change in a journal.
type Entry[C any] struct {
	Seq    uint64 // counts from 1
	At     int64  // in nanoseconds, on any one clock
	Change C
}

// Add appends a change that was made at the given time.
func (j *Journal[C]) Add(at int64, change C) {
	j.seq++
	j.entries = append(j.entries, Entry[C]{j.seq, at, change})
}

// Seq returns the sequence number of the latest change. A sync that begins now covers it.
func (j *Journal[C]) Seq() uint64 { return j.seq }

// Len returns the number of pending changes.
func (j *Journal[C]) Len() int { return len(j.entries) - j.head }

// Pending returns the pending changes, oldest first. The caller may modify them in place until
// the journal changes.
func (j *Journal[C]) Pending() []Entry[C] { return j.entries[j.head:] }

// Last returns the latest pending entry that matches, or the zero Entry.
func (j *Journal[C]) Last(match func(Entry[C]) bool) Entry[C] {
	for _, e := range slices.Backward(j.Pending()) {
		if match(e) {
			return e
		}
	}
	return Entry[C]{}
}

// Commit commits the n oldest changes.
func (j *Journal[C]) Commit(n int, committed func(*C)) {
	done := j.Pending()[:n]
	for i := 0; committed != nil && i < n; i++ {
		committed(&done[i].Change)
	}
	clear(done) // changes can hold large buffers
	if j.head += n; j.Len() == 0 {
		j.entries, j.head = j.entries[:0], 0
	} else if j.head > max(64, j.Len()) {
		j.entries, j.head = slices.Delete(j.entries, 0, j.head), 0
	}
}

// CommitThrough commits the changes up to and including a sequence number.
func (j *Journal[C]) CommitThrough(seq uint64, committed func(*C)) {
	for j.Len() > 0 && j.entries[j.head].Seq <= seq {
		j.Commit(1, committed)
	}
}

// CommitBefore commits the oldest changes up to the first that was made at or after t.
func (j *Journal[C]) CommitBefore(t int64, committed func(*C)) {
	for j.Len() > 0 && j.entries[j.head].At < t {
		j.Commit(1, committed)
	}
}

// Remove removes the matching changes, wherever they are in the queue.
func (j *Journal[C]) Remove(match func(Entry[C]) bool) {
	j.entries = j.entries[:j.head+len(slices.DeleteFunc(j.Pending(), match))]
}

// Clear removes all changes. Sequence numbers are not reused.
func (j *Journal[C]) Clear() { j.Commit(j.Len(), nil) }

// A Write is a change to the content or size of a file.
type Write interface{ Extent() outage.Extent }

// LoseWrites applies a power loss to the writes to one file, and empties the journal. It commits those
// that survive and returns the others, oldest first. The first lost write may be torn.
func LoseWrites[W Write](j *Journal[W], o outage.Outage, committed func(*W)) []W {
	return j.split(survivors(j, o), committed)
}

// PaddedSize returns the size of a file after [harness.LosePadded], given its latest size and the size
// before each lost write. Sizes become durable in order, so none survives that follows a lost truncation.
func PaddedSize[W Write](lost []W, before func(W) int64, latest int64) int64 {
	var size int64
	for _, w := range lost {
		if before(w) < size {
			return size
		}
		size = before(w)
	}
	return max(size, latest)
}

// WritesAtRisk reports whether LoseWrites is certain to return a write.
func WritesAtRisk[W Write](j *Journal[W], loss harness.PowerLoss) bool {
	return survivors(j, outage.Mildest(loss)) < j.Len()
}

func survivors[W Write](j *Journal[W], o outage.Outage) int {
	return o.Writes(j.Len(), func(i int) outage.Extent { return j.Pending()[i].Change.Extent() })
}

// split commits the n oldest changes, and removes and returns the rest.
func (j *Journal[C]) split(n int, committed func(*C)) (rest []C) {
	j.Commit(n, committed)
	j.Commit(j.Len(), func(c *C) { rest = append(rest, *c) })
	return rest
}
