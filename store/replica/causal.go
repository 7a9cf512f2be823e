package replica

import (
	"cmp"
	"fmt"
	"slices"
)

// This file defines the records of keys with Causal stamps, and how they are merged. They are dotted version vectors,
// kept as a set of siblings (Preguiça, Baquero, Almeida, Fonte and Gonçalves, "Brief announcement: efficient causality
// tracking in distributed storage systems with dotted version vectors", PODC 2012; Almeida, Baquero, Gonçalves,
// Preguiça and Fonte, "Scalable and accurate causality tracking for eventually consistent stores", DAIS 2014).
//
// Each put gets a unique [Dot]. A record holds its siblings, which are the values that were not overwritten, and a
// [Context] with the dots of all puts that it has received, overwritten or not. A merge treats each sibling as follows:
//
//	dot in both                             keep
//	dot in one, and in the other's context  overwritten there: drop
//	dot in one, unknown to the other        new to it: keep
//
// That is commutative, associative and idempotent, so that records can be merged
// in any order and any number of times.
//
// # Contexts
//
// A plain version vector would say "all dots of node 1 up to the 7th". That holds only while node 1 keeps its record of
// the key, because every state with its 7th dot then derives from one with its 6th. A node may lose a record
// (damage.go), hand it off (handoff.go) or collect a tombstone (collect.go). Its next dot would then cover earlier dots
// that it no longer knows, and all replicas would drop those as overwritten although no client had seen them. Each
// lifetime of a record at a node therefore has its own [Range], which starts at the first dot that the node creates in
// it. A context is a set of ranges: one per node, plus one for each such loss.
//
//	node 1   ●──●──────●   record lost   ●─────●
//	         [ 1.1 … 1.7 ]               [ 1.12 … 1.15 ]
//
// A node numbers the dots of all keys in one sequence, so a range also spans dots of other keys.

// MaxSiblings and MaxSiblingBytes bound the siblings of a key, and the bytes of their values together. A put that would
// exceed them is refused. Replicas that do not know of each other's siblings may together hold up to N times as much,
// and a merge keeps all of it.
const (
	MaxSiblings     = 64
	MaxSiblingBytes = 2 << 20
)

// Dot is the name of a put. Boot and Seq are as in [Stamp], so that no two puts
// have the same one.
type Dot struct {
	_    struct{} `cbor:",toarray"`
	Node NodeID   // the replica that has made it
	Boot uint64
	Seq  uint64
}

// Range is the dots of a key that a node has made from First to Last. Both are
// of one node.
type Range struct {
	_           struct{} `cbor:",toarray"`
	First, Last Dot
}

// Context is a set of dots: the puts that a record includes, or that a client has seen. Its ranges are ascending and
// disjoint. It is immutable.
type Context []Range

// Sibling is the value of a put that nobody has overwritten.
type Sibling struct {
	_     struct{} `cbor:",toarray"`
	Dot   Dot
	Value []byte // immutable
}

// Siblings is the state of a key with Causal stamps. It is immutable.
type Siblings struct {
	_       struct{} `cbor:",toarray"`
	Context Context
	Values  []Sibling // ascending by their dots, which Context includes
	// Born is the first dot that this node created in the lifetime of its record, or zero. It is local state, and is
	// not sent to other nodes.
	Born Dot `cbor:"-"`
}

func (d Dot) compare(e Dot) int {
	switch {
	case d.Node != e.Node:
		return cmp.Compare(d.Node, e.Node)
	case d.Boot != e.Boot:
		return cmp.Compare(d.Boot, e.Boot)
	}
	return cmp.Compare(d.Seq, e.Seq)
}

// stamp converts a dot to the version of its put.
func (d Dot) stamp() Stamp { return Stamp{Node: d.Node, Boot: d.Boot, Seq: d.Seq} }

// dot returns the inverse of [Dot.stamp].
func (s Stamp) dot() Dot { return Dot{Node: s.Node, Boot: s.Boot, Seq: s.Seq} }

// just returns the context that contains only d.
func just(d Dot) Context { return Context{{First: d, Last: d}} }

// includes reports whether a dot is in the context.
func (c Context) includes(d Dot) bool {
	i, found := slices.BinarySearchFunc(c, d, func(r Range, d Dot) int { return r.First.compare(d) })
	return found || i > 0 && d.compare(c[i-1].Last) <= 0
}

// union returns the dots that are in either context. It returns one of the two if that has them all.
func (c Context) union(o Context) Context {
	all, operands := make(Context, 0, 8), [...]Context{c, o}
	for len(c)+len(o) > 0 {
		if len(c) == 0 || len(o) > 0 && o[0].First.compare(c[0].First) < 0 {
			c, o = o, c
		}
		next := c[0]
		c = c[1:]
		if n := len(all); n > 0 && next.First.compare(all[n-1].Last) <= 0 {
			if all[n-1].Last.compare(next.Last) < 0 {
				all[n-1].Last = next.Last
			}
			continue
		}
		all = append(all, next)
	}
	for _, same := range operands {
		if same != nil && slices.Equal(all, same) {
			return same
		}
	}
	return append(make(Context, 0, len(all)), all...)
}

// Validate returns an error if the context is malformed. It is safe for untrusted input.
func (c Context) Validate() error {
	for i, r := range c {
		switch {
		case r.First.Node != r.Last.Node || r.First.Node >= MaxNodes || r.Last.compare(r.First) < 0:
			return fmt.Errorf("range %d is invalid", i)
		case i > 0 && r.First.compare(c[i-1].Last) <= 0:
			return fmt.Errorf("range %d does not follow the previous range", i)
		}
	}
	return nil
}

// Validate returns an error if the siblings are malformed. It is safe for untrusted input, and does not check their
// size.
func (s *Siblings) Validate() error {
	if err := s.Context.Validate(); err != nil {
		return err
	}
	for i := range s.Values {
		switch {
		case i > 0 && s.Values[i].Dot.compare(s.Values[i-1].Dot) <= 0:
			return fmt.Errorf("sibling %d does not follow the previous sibling", i)
		case !s.Context.includes(s.Values[i].Dot):
			return fmt.Errorf("sibling %d is not in the context", i)
		}
	}
	return nil
}

// Record returns the record that holds the siblings. One without values is a tombstone. The stamp is a digest of the
// state, so equal stamps mean equal states; it defines no order.
func (s *Siblings) Record() Record {
	if len(s.Context) == 0 {
		return Record{}
	}
	a, b := uint64(len(s.Context)), uint64(len(s.Values))
	add := func(d Dot) {
		for _, x := range [...]uint64{uint64(d.Node), d.Boot, d.Seq} {
			a, b = mix(a, x), mix(b, ^x)
		}
	}
	for _, r := range s.Context {
		add(r.First)
		add(r.Last)
	}
	for i := range s.Values {
		add(s.Values[i].Dot)
	}
	return Record{Stamp: Stamp{Boot: a, Seq: b}, Deleted: len(s.Values) == 0, Siblings: s}
}

// Size returns the total length of the values in bytes.
func (s *Siblings) Size() int {
	n := 0
	for i := range s.Values {
		n += len(s.Values[i].Value)
	}
	return n
}

// merge returns the result of merging o into s, with the Born of s, and reports whether it differs from s.
func (s *Siblings) merge(o *Siblings) (_ *Siblings, more bool) {
	all := s.Context.union(o.Context)
	more = !slices.Equal(all, s.Context)
	kept := make([]Sibling, 0, 16)
	mine, theirs := s.Values, o.Values
	for len(mine)+len(theirs) > 0 {
		order := 1
		if len(theirs) == 0 {
			order = -1
		} else if len(mine) > 0 {
			order = mine[0].Dot.compare(theirs[0].Dot)
		}
		if order <= 0 {
			if order == 0 || !o.Context.includes(mine[0].Dot) {
				kept = append(kept, mine[0])
			} else {
				more = true
			}
			mine = mine[1:]
		}
		if order >= 0 {
			if order > 0 && !s.Context.includes(theirs[0].Dot) {
				kept = append(kept, theirs[0])
			}
			theirs = theirs[1:]
		}
	}
	m := &Siblings{Context: all, Born: s.Born, Values: slices.Clip(s.Values)}
	if more || len(kept) != len(s.Values) || s.Values == nil {
		m.Values = append(make([]Sibling, 0, len(kept)), kept...)
	}
	return m, more
}

// sameDots reports whether two states have the same context and siblings, so that a merge adds nothing.
func (s *Siblings) sameDots(o *Siblings) bool {
	return slices.Equal(s.Context, o.Context) &&
		slices.EqualFunc(s.Values, o.Values, func(a, b Sibling) bool { return a.Dot == b.Dot })
}

// put returns the state after a put with the local dot d. The put replaces the siblings in seen, and keeps the rest.
func (s *Siblings) put(d Dot, value []byte, seen Context) *Siblings {
	after, _ := s.merge(&Siblings{Context: seen})
	if after.Born == (Dot{}) {
		after.Born = d
	}
	after.Context = after.Context.union(Context{{First: after.Born, Last: d}})
	at, _ := slices.BinarySearchFunc(after.Values, d, func(v Sibling, d Dot) int { return v.Dot.compare(d) })
	after.Values = slices.Insert(after.Values, at, Sibling{Dot: d, Value: value})
	return after
}

// siblings returns the causal state of a record. A record written before its key had Causal stamps counts as one put,
// deleted if the record is a tombstone, whose dot derives from its stamp.
func (r *Record) siblings() *Siblings {
	switch {
	case r.Siblings != nil:
		return r.Siblings
	case r.Stamp == Stamp{}:
		return new(Siblings)
	case r.Deleted:
		return &Siblings{Context: just(r.Stamp.dot())}
	}
	return &Siblings{Context: just(r.Stamp.dot()), Values: []Sibling{{Dot: r.Stamp.dot(), Value: r.Value}}}
}

// join combines another replica's record with r, and reports whether r changed. Causal records are merged; otherwise
// the newer record wins.
func (r *Record) join(other *Record) bool {
	if r.Siblings == nil && other.Siblings == nil {
		if !r.Stamp.older(other.Stamp) {
			return false
		}
		*r = *other
		return true
	}
	if r.Siblings != nil && other.Siblings != nil && r.Siblings.sameDots(other.Siblings) {
		return false
	}
	merged, more := r.siblings().merge(other.siblings())
	if !more && (r.Siblings != nil || r.Stamp == Stamp{}) {
		return false
	}
	*r = merged.Record()
	return true
}
