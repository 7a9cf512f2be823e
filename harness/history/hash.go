package history

import (
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/internal/domain/formats"
)

// Hash is the SHA-256 of everything the history holds: operations, names,
// texts, transactions, lists, errors, faults with their proofs, phases, and whether it
// is cut. Two simulated runs of one test and seed have the same hash. The links of faults are
// left out, so that a replay has the hash that was stored by a version without them; the
// Detail of a fault says the same in words. [Op.PartialContext] and [Op.FoundAbsent] are left out for the same reason.
//
// Compare a stored hash with [History.HasHash], which also knows earlier versions of the hash.
func (h *History) Hash() [32]byte { return h.hash(formats.HistoryHash.Current) }

// HasHash reports whether sum is the hash of the history, as this or an earlier release
// computed it.
func (h *History) HasHash(sum [32]byte) bool {
	if h.Hash() == sum {
		return true
	}
	// Version 1 does not cover Fault.InForce, so it cannot vouch for a history that has one.
	inForce := slices.ContainsFunc(h.Faults, func(f Fault) bool { return f.InForce != Proof{} })
	return len(h.Faults) > 0 && !inForce && h.hash(1) == sum
}

// hash computes a version of the hash. Version 2 added Fault.InForce. Everything else that was
// added since version 1 is hashed only where it is present.
func (h *History) hash(version int) [32]byte {
	s := summer{h: sha256.New(), buf: make([]byte, 0, 8<<10)}
	for _, table := range [][]string{h.Keys, h.Texts, h.Errors} {
		s.int(int64(len(table)))
		for _, t := range table {
			s.string(t)
		}
	}
	s.int(int64(len(h.Txns)))
	for _, t := range h.Txns {
		s.int(int64(len(t)))
		for _, m := range t {
			s.int(int64(m.F))
			s.int(int64(m.Key))
			if m.F != ReadAll {
				s.int(int64(m.Value))
				continue
			}
			s.int(int64(len(m.List)))
			for _, v := range m.List {
				s.int(int64(v))
			}
		}
	}
	s.int(int64(len(h.Lists)))
	for _, l := range h.Lists {
		s.int(int64(len(l)))
		for _, v := range l {
			s.int(int64(v))
		}
	}
	s.int(int64(len(h.Ops)))
	for i := range h.Ops {
		s.op(&h.Ops[i])
	}
	s.int(int64(len(h.Faults)))
	for i := range h.Faults {
		s.fault(&h.Faults[i], version)
	}
	s.int(int64(len(h.Phases)))
	for i := range h.Phases {
		p := &h.Phases[i]
		s.string(p.Name)
		s.int(p.Start)
		s.int(p.End)
	}
	s.bool(h.Cut != nil)
	// Hash these tables only if they are present, so that stored hashes remain valid.
	for _, table := range [][]string{h.Nodes, h.Accounts} {
		if len(h.Nodes)+len(h.Accounts) > 0 {
			s.int(int64(len(table)))
		}
		for _, t := range table {
			s.string(t)
		}
	}
	if h.Model != "" {
		s.string(h.Model)
	}
	for _, key := range slices.Sorted(maps.Keys(h.Expiring)) {
		s.string(key)
		s.string(h.Expiring[key])
	}
	s.h.Write(s.buf)
	return [32]byte(s.h.Sum(nil))
}

// summer feeds a hash. Every variable part is preceded by its length, so that
// different histories never feed the same bytes.
type summer struct {
	h   hash.Hash
	buf []byte
}

func (s *summer) room(n int) {
	if cap(s.buf)-len(s.buf) < n {
		s.h.Write(s.buf)
		s.buf = s.buf[:0]
	}
}

func (s *summer) int(i int64) {
	s.room(8)
	s.buf = binary.LittleEndian.AppendUint64(s.buf, uint64(i))
}

func (s *summer) bool(b bool) {
	if b {
		s.int(1)
		return
	}
	s.int(0)
}

func (s *summer) string(t string) {
	s.int(int64(len(t)))
	s.room(len(t))
	s.buf = append(s.buf, t...)
}

func (s *summer) op(o *Op) {
	s.room(56)
	out := o.Out
	if o.marked() {
		out = Nil
	}

	b := s.buf
	for _, i := range [...]int64{o.Call, o.Return, int64(o.Arg), int64(o.Arg2), int64(out)} {
		b = binary.LittleEndian.AppendUint64(b, uint64(i))
	}
	b = binary.LittleEndian.AppendUint32(b, uint32(o.Process))
	b = binary.LittleEndian.AppendUint32(b, uint32(o.Key))
	b = binary.LittleEndian.AppendUint16(b, uint16(o.Node))
	b = binary.LittleEndian.AppendUint16(b, o.Err)
	b = append(b, byte(o.F), byte(o.Outcome))
	if o.server != 0 { // so that other histories keep their hashes
		b = binary.LittleEndian.AppendUint16(b, uint16(o.server))
	}
	s.buf = b
}

func (s *summer) fault(f *Fault, version int) {
	s.int(int64(f.ID))
	s.string(f.Kind)
	s.string(f.Detail)
	s.int(int64(len(f.Nodes)))
	for _, n := range f.Nodes {
		s.int(int64(n))
	}
	s.int(f.Start)
	s.int(f.End)
	s.proof(f.Effect)
	if version >= 2 {
		s.proof(f.InForce)
	}
	s.proof(f.Recovery)
}

func (s *summer) proof(p Proof) {
	s.bool(p.OK)
	s.int(p.At)
	s.string(p.Evidence)
}
