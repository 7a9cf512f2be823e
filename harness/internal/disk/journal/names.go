package journal

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/outage"
)

// A NameChange is a creation, rename or removal.
type NameChange[C any] interface {
	// Needs reports whether no file system can keep the change without an earlier one.
	Needs(earlier C) bool
	// Paths returns the names that it changes, as the node sees them.
	Paths() []string
}

// Names is a journal of name changes with two models of durability, because a disk does not know
// which kind of power loss will come.
//
// In the ordered model of a journaling file system, a sync of any directory or of the affected file
// commits a change and all earlier ones. So does a sync of any file that has a new size or new blocks,
// because the file system records those in the same journal. In the POSIX model of
// [harness.LoseReordered], only a sync of the change's own directory does. The journal holds what is
// pending under POSIX. The changes that the ordered model has committed are a prefix of it.
type Names[C NameChange[C]] struct {
	Journal[C]
	ordered uint64 // the last change of that prefix
}

// Clone returns a journal with a copy of each pending change.
func (n *Names[C]) Clone(copyOf func(C) C) Names[C] {
	c := Names[C]{Journal[C]{entries: slices.Clone(n.Pending()), seq: n.seq}, n.ordered}
	for i := range c.entries {
		c.entries[i].Change = copyOf(c.entries[i].Change)
	}
	return c
}

// LastOf returns the sequence number of the latest matching change that the ordered model has not
// committed, or 0.
func (n *Names[C]) LastOf(match func(Entry[C]) bool) uint64 {
	for _, e := range slices.Backward(n.Unordered()) {
		if match(e) {
			return e.Seq
		}
	}
	return 0
}

// SyncFile records a sync of a file that commits the changes up to seq in the ordered model.
func (n *Names[C]) SyncFile(seq uint64) { n.ordered = max(n.ordered, seq) }

// SyncDir records a sync of a directory that began after the change seq. It commits the changes for
// which inDir reports true, and the earlier ones that they need.
func (n *Names[C]) SyncDir(seq uint64, inDir func(C) bool, committed func(*C)) {
	n.SyncFile(seq)
	var durable []C
	seqs := map[uint64]bool{}
	for _, e := range slices.Backward(n.Pending()) {
		if e.Seq <= seq && (inDir(e.Change) || slices.ContainsFunc(durable, func(later C) bool { return later.Needs(e.Change) })) {
			durable, seqs[e.Seq] = append(durable, e.Change), true
		}
	}
	n.Remove(func(e Entry[C]) bool { return seqs[e.Seq] })
	for i := 0; committed != nil && i < len(durable); i++ {
		committed(&durable[i])
	}
}

// Unordered returns the changes that are pending in the ordered model, oldest first.
func (n *Names[C]) Unordered() []Entry[C] {
	i, _ := slices.BinarySearchFunc(n.Pending(), n.ordered+1, func(e Entry[C], seq uint64) int { return cmp.Compare(e.Seq, seq) })
	return n.Pending()[i:]
}

// AtRisk reports whether Lose is certain to return a change.
func (n *Names[C]) AtRisk(loss harness.PowerLoss) bool {
	if files, ok := loss.Reorders(); ok {
		return slices.ContainsFunc(n.Pending(), func(e Entry[C]) bool { return Matches(e.Change, files) })
	}
	pending := len(n.Unordered())
	return outage.Mildest(loss).Names(pending) < pending
}

// Matches reports whether one of a change's names matches a pattern.
func Matches[C NameChange[C]](change C, files harness.Files) bool {
	return files == "" || slices.ContainsFunc(change.Paths(), files.Match)
}

// Lose applies a power loss, and empties the journal. It commits the changes that survive and returns
// the others, oldest first, and how many were not durable. The caller undoes them in reverse order.
func (n *Names[C]) Lose(o outage.Outage, committed func(*C)) (lost []C, unsynced int) {
	files, reorders := o.Loss.Reorders()
	if !reorders {
		n.CommitThrough(n.ordered, committed)
		unsynced = n.Len()
		return n.split(o.Names(unsynced), committed), unsynced
	}
	unsynced = n.Len()
	chosen := n.choose(o, files)
	for i := range n.Pending() {
		c := &n.Pending()[i].Change
		if chosen[i] || slices.ContainsFunc(lost, (*c).Needs) {
			lost = append(lost, *c)
		} else if committed != nil {
			committed(c)
		}
	}
	n.Clear()
	return lost, unsynced
}

// choose draws the indices of the changes to lose: one of those that match, and none, an eighth or
// half of the others. A high share alone would nearly always lose the later changes, which need more.
func (n *Names[C]) choose(o outage.Outage, files harness.Files) map[int]bool {
	var candidates []int
	for i, e := range n.Pending() {
		if Matches(e.Change, files) {
			candidates = append(candidates, i)
		}
	}
	if candidates == nil {
		return nil
	}
	chosen := map[int]bool{candidates[o.UpTo(len(candidates)-1)]: true}
	eighths := []int{0, 1, 4}[o.UpTo(2)]
	for _, i := range candidates {
		if o.UpTo(7) < eighths {
			chosen[i] = true
		}
	}
	return chosen
}
