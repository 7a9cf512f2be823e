// Package codec writes the records of a replica as bytes, and reads them again.
// The storage engine and the simulator's disk both keep their records so: a bit
// that flips in the simulator meets the decoder of production.
// This package is outside assay's supported API.
//
// Start with [Append] and [Decode]. [Seal] and [Open] do the same for bytes that
// are not a record. Where the bytes are kept, and under which name, is the
// caller's business: no I/O may enter here.
//
// Everything is sealed, so that any damage is noticed:
//
//	byte 0      format
//	bytes 1-4   CRC-32C of the name that it is filed under, the format and the body, little endian
//	bytes 5-    body
//
// The body of a record is made of varints and bytes. A plain one is
//
//	stamp | 1 for a tombstone, else 0 | value
//
// and a stamp is counter, node, boot and seq. With CASPaxos the ballots stand
// before it: promise, accepted, and the versions before with their number. With
// causal stamps the body is the siblings, and the stamp follows from them.
//
// This package is part of assay's implementation. It keeps working for existing
// programs, but new code should not use it; package assay lists the supported API.
package codec

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/assay-chaos/assay/store/replica"
)

// The formats. A program refuses those that it does not know: they were written
// by a newer one.
const (
	formatBytes = 1 // of Seal; also records, see old.go
	// 2 and 3 are records, see old.go
	formatPlain    = 4
	formatAcceptor = 5
	formatCausal   = 6

	head = 5 // bytes before the body
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// checksum is the sum that belongs into the head of what is sealed.
func checksum(name, sealed []byte) uint32 {
	var c uint32
	if len(name) > 0 {
		c = crc32.Update(0, castagnoli, name)
	}
	c = ^(castagnoli[byte(^c)^sealed[0]] ^ (^c >> 8)) // Update for one byte, without the cost of the call
	return crc32.Update(c, castagnoli, sealed[head:])
}

// begin appends a head, which end completes.
func begin(b []byte, format byte) []byte { return append(b, format, 0, 0, 0, 0) }

// end completes what begins at from.
func end(b []byte, from int, name []byte) []byte {
	binary.LittleEndian.PutUint32(b[from+1:], checksum(name, b[from:]))
	return b
}

// Seal appends a body that is no record to b, sealed under a name.
func Seal(b, name, body []byte) []byte {
	return end(append(begin(b, formatBytes), body...), len(b), name)
}

// Open returns the body of what was sealed under a name. It lies within sealed.
// An error is [replica.ErrCorrupt] if these are not the bytes that were written.
func Open(name, sealed []byte) ([]byte, error) {
	if len(sealed) < head {
		return nil, fmt.Errorf("%w: %d bytes are too short for a value", replica.ErrCorrupt, len(sealed))
	}
	want := binary.LittleEndian.Uint32(sealed[1:])
	if got := checksum(name, sealed); got != want {
		return nil, fmt.Errorf("%w: checksum %08x, want %08x", replica.ErrCorrupt, got, want)
	}
	if sealed[0] < formatBytes || sealed[0] > formatCausal {
		return nil, fmt.Errorf("value has format %d, but this program supports %d to %d: it was written by a newer version", sealed[0], formatBytes, formatCausal)
	}
	return sealed[head:], nil
}

// Append appends a record to b, sealed under a name.
func Append(b, name []byte, r *replica.Record) []byte {
	from := len(b)
	switch {
	case r.Siblings != nil:
		return end(appendSiblings(begin(b, formatCausal), r.Siblings), from, name)
	case r.Ballots != nil:
		b = appendStamps(begin(b, formatAcceptor), r.Ballots.Promise, r.Ballots.Accepted)
		b = binary.AppendUvarint(b, uint64(len(r.Ballots.Before)))
		b = appendStamps(b, r.Ballots.Before...)
	default:
		b = begin(b, formatPlain)
	}
	b = appendStamps(b, r.Stamp)
	tombstone := byte(0)
	if r.Deleted {
		tombstone = 1
	}
	return end(append(append(b, tombstone), r.Value...), from, name)
}

func appendStamps(b []byte, stamps ...replica.Stamp) []byte {
	for i := range stamps {
		s := &stamps[i]
		b = binary.AppendVarint(b, s.Counter)
		b = appendDot(b, replica.Dot{Node: s.Node, Boot: s.Boot, Seq: s.Seq})
	}
	return b
}

func appendDot(b []byte, d replica.Dot) []byte {
	b = binary.AppendUvarint(b, uint64(d.Node))
	b = binary.AppendUvarint(b, d.Boot)
	return binary.AppendUvarint(b, d.Seq)
}

func appendSiblings(b []byte, s *replica.Siblings) []byte {
	b = binary.AppendUvarint(appendDot(b, s.Born), uint64(len(s.Context)))
	for _, r := range s.Context {
		b = appendDot(appendDot(b, r.First), r.Last)
	}
	b = binary.AppendUvarint(b, uint64(len(s.Values)))
	for i := range s.Values {
		b = binary.AppendUvarint(appendDot(b, s.Values[i].Dot), uint64(len(s.Values[i].Value)))
		b = append(b, s.Values[i].Value...)
	}
	return b
}

// Decode returns the record that was sealed under a name. Its values lie within
// sealed; an empty one is nil. Errors are those of [Open].
func Decode(name, sealed []byte) (replica.Record, error) {
	body, err := Open(name, sealed)
	if err != nil {
		return replica.Record{}, err
	}
	if sealed[0] < formatPlain {
		return decodeOld(sealed[0], body)
	}
	d := decoder{rest: body}
	var rec replica.Record
	switch sealed[0] {
	case formatCausal:
		return causal(d.siblings(), d.err())
	case formatAcceptor:
		rec.Ballots = &replica.Ballots{Promise: d.stamp(), Accepted: d.stamp()}
		for n := d.uvarint(); n > 0 && !d.bad; n-- {
			rec.Ballots.Before = append(rec.Ballots.Before, d.stamp())
		}
	}
	rec.Stamp = d.stamp()
	rec.Deleted = d.uvarint() == 1
	rec.Value = d.bytes(uint64(len(d.rest)))
	if d.bad {
		return replica.Record{}, d.err()
	}
	return rec, nil
}

// causal returns the record of siblings that were read.
func causal(s *replica.Siblings, err error) (replica.Record, error) {
	if err == nil {
		err = s.Validate()
	}
	if err != nil {
		return replica.Record{}, fmt.Errorf("%w: %w", replica.ErrCorrupt, err)
	}
	return s.Record(), nil
}

// decoder reads the fields of a body; bad reports that one was not there.
type decoder struct {
	rest []byte
	bad  bool
}

func (d *decoder) err() error {
	if d.bad {
		return fmt.Errorf("%w: its fields are truncated", replica.ErrCorrupt)
	}
	return nil
}

func (d *decoder) uvarint() uint64 {
	v, n := binary.Uvarint(d.rest)
	d.skip(n)
	return v
}

func (d *decoder) varint() int64 {
	v, n := binary.Varint(d.rest)
	d.skip(n)
	return v
}

// skip passes over a varint of n bytes.
func (d *decoder) skip(n int) {
	if n <= 0 {
		d.bad, n = true, len(d.rest)
	}
	d.rest = d.rest[n:]
}

func (d *decoder) bytes(n uint64) []byte {
	if n > uint64(len(d.rest)) {
		d.bad = true
		return nil
	}
	b := d.rest[:n:n]
	d.rest = d.rest[n:]
	if n == 0 {
		return nil
	}
	return b
}

func (d *decoder) dot() replica.Dot {
	return replica.Dot{Node: replica.NodeID(d.uvarint()), Boot: d.uvarint(), Seq: d.uvarint()}
}

func (d *decoder) stamp() replica.Stamp {
	return replica.Stamp{Counter: d.varint(), Node: replica.NodeID(d.uvarint()), Boot: d.uvarint(), Seq: d.uvarint()}
}

func (d *decoder) siblings() *replica.Siblings {
	s := &replica.Siblings{Born: d.dot()}
	for n := d.uvarint(); n > 0 && !d.bad; n-- {
		s.Context = append(s.Context, replica.Range{First: d.dot(), Last: d.dot()})
	}
	for n := d.uvarint(); n > 0 && !d.bad; n-- {
		s.Values = append(s.Values, replica.Sibling{Dot: d.dot(), Value: d.bytes(d.uvarint())})
	}
	return s
}
