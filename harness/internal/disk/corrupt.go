package disk

import (
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/damage"
)

// Byte is a position in a file. Each disk chooses the bytes to corrupt, because only it knows which are durable.
type Byte struct {
	File   any // a comparable identity that survives renames
	Offset int64
}

// Page returns the offset of the byte's page.
func (b Byte) Page() int64 { return b.Offset - b.Offset%harness.PageSize }

// Limited reports whether the fault corrupts a fixed number of bytes at once, and not one per interval.
func (m *Model[T]) Limited() bool { return m.fault.DamageLimit > 0 }

// Spent reports whether a limited fault has reached its limit.
func (m *Model[T]) Spent() bool { return m.Limited() && len(m.taken) >= m.fault.DamageLimit }

// Taken reports whether a limited fault has corrupted a byte already. A second flip could undo the first.
func (m *Model[T]) Taken(b Byte) bool { return m.taken[b] }

// Corrupt returns a copy of the page of b, either zeroed or with one bit of b flipped. Only for a flip does it
// call bit, which draws a number from 0 to 7. The disk stores the result and then calls [Model.Corrupted].
func (m *Model[T]) Corrupt(b Byte, page []byte, bit func() int) []byte {
	corrupt := make([]byte, len(page))
	if !m.fault.Zero {
		copy(corrupt, page)
		corrupt[b.Offset-b.Page()] ^= 1 << bit()
	}
	return corrupt
}

// Corrupted records and returns a corruption, given the page of b before and after it. Only bytes that differ count
// as damage.
func (m *Model[T]) Corrupted(b Byte, path string, before, after []byte) harness.DiskHit {
	m.corruptions++
	if m.Limited() {
		m.taken[b] = true
	}
	hit := harness.DiskHit{Effect: harness.BitFlipped, File: path, Offset: b.Offset, Bytes: 1}
	if m.fault.Zero {
		hit.Effect, hit.Offset, hit.Bytes = harness.PageZeroed, b.Page(), int64(len(before))
	}
	m.hits.Damaged(hit)
	if n := damage.Differing(before, after); n > 0 {
		m.felt.AddDamage(1, n)
	}
	return hit
}

// Alter takes a snapshot of a volume, truncates one of its files or rolls it back, and counts the damage.
// The caller records the hits, whose paths are those of the volume.
func (m *Model[T]) Alter(v damage.Volume, a harness.Alteration) (harness.Damage, error) {
	done, err := m.alterer.Alter(v, a)
	m.felt.AddDamage(len(done.Files), done.Bytes)
	return done, err
}
