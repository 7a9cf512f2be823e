package oracle

import (
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// source draws transactions with unique values.
type source struct {
	*rand.Rand
	keys, lists int32 // so many keys are used, the first of them as lists
	last        history.Value
}

func (s *source) oneIn(n int) bool { return s.IntN(n) == 0 }

// mops are often a single write, or a read of every key: long cycles need both.
func (s *source) mops() (mops history.Txn) {
	switch s.IntN(4) {
	case 0:
		return history.Txn{s.mop(s.Int32N(s.keys), true)}
	case 1:
		for _, key := range s.Perm(int(s.keys)) {
			mops = append(mops, s.mop(int32(key), false))
		}
	default:
		for range 2 + s.IntN(3) {
			mops = append(mops, s.mop(s.Int32N(s.keys), s.oneIn(2)))
		}
	}
	return mops
}

func (s *source) mop(key int32, writes bool) history.Mop {
	read, write := history.Read, history.Write
	if key < s.lists {
		read, write = history.ReadAll, history.Append
	}
	if !writes {
		return history.Mop{F: read, Key: key, Value: history.Nil}
	}
	s.last++
	return history.Mop{F: write, Key: key, Value: s.last}
}

// small returns two to six transactions that are serial but for a few accidents.
func small(r *rand.Rand) txns { return nearlySerial(r, 2+r.IntN(5)) }

func nearlySerial(r *rand.Rand, n int) txns {
	s := &source{Rand: r, keys: []int32{1, 2, 2, 3}[r.IntN(4)], lists: []int32{0, 1, keys, keys}[r.IntN(4)]}
	all := make(txns, n)
	jitter := 1 + r.IntN(10)
	for i := range all {
		t := txn{call: int64(i + r.IntN(jitter)), outcome: history.OK, mops: s.mops()}
		t.ret = t.call + 1 + r.Int64N(4)
		if s.oneIn(6) {
			t.outcome = []history.Outcome{history.Info, history.Fail}[r.IntN(2)]
		}
		all[i] = t
	}
	for key := range s.keys {
		s.fillReads(all, key)
	}
	all.sort()
	s.assignProcesses(all)
	return all
}

// fillReads draws an order of the key's versions, and one of them for each read.
func (s *source) fillReads(all txns, key int32) {
	order := make([]int, len(all))
	for i := range order {
		order[i] = i
	}
	if i := s.IntN(len(all) - 1); s.oneIn(5) {
		order[i], order[i+1] = order[i+1], order[i]
	}
	versions := []history.List{nil}
	for _, i := range order {
		state := slices.Clip(versions[len(versions)-1])
		if o := all[i].outcome; o == history.OK || o == history.Info && !s.oneIn(3) || s.oneIn(8) {
			state = appendWritten(state, all[i].mops, key)
		}
		versions = append(versions, state)
	}
	for at, i := range order {
		mops, snapshot := all[i].mops, at
		if s.oneIn(2) {
			snapshot = s.IntN(at + 1)
		}
		for j := range mops {
			if mops[j].Key != key || !mops[j].F.ReadOnly() {
				continue
			}
			own := written(mops[:j], key)
			if own != nil {
				snapshot = at
			}
			if s.oneIn(12) {
				snapshot = s.IntN(len(versions))
			}
			show(&mops[j], s.spoil(slices.Concat(versions[snapshot], own)))
		}
	}
}

// spoil now and then drops, swaps or adds an element.
func (s *source) spoil(l history.List) history.List {
	if len(l) == 0 || !s.oneIn(20) {
		return l
	}
	switch i := s.IntN(len(l)); s.IntN(3) {
	case 0:
		return slices.Delete(l, i, i+1)
	case 1:
		l[0], l[i] = l[i], l[0]
		return l
	}
	return append(l, history.Value(s.IntN(int(s.last)+1)))
}

func (s *source) assignProcesses(all txns) {
	var latest []txn // by process
	for i, t := range all {
		p := slices.IndexFunc(latest, func(u txn) bool { return u.outcome != history.Info && u.ret <= t.call && s.oneIn(2) })
		if p < 0 {
			p, latest = len(latest), append(latest, t)
		}
		latest[p], all[i].process = t, int32(p)
	}
}

// renamed returns a history in which one value of a key stands for another as well.
func renamed(all txns, key int32, from, to history.Value) txns {
	all = slices.Clone(all)
	for i := range all {
		all[i].mops = all[i].mops.Clone()
		for j := range all[i].mops {
			m := &all[i].mops[j]
			if m.Key == key && m.Value == from {
				m.Value = to
			}
			for k, v := range m.List {
				if m.Key == key && v == from {
					m.List[k] = to
				}
			}
		}
	}
	return all
}

// Random returns about n transactions. Some write a value again, or delete a register. None reads a value
// before a write of it has begun.
func Random(r *rand.Rand, n int) *history.History {
	all := nearlySerial(r, max(n, 2))
	for range r.IntN(3) {
		key := r.Int32N(2)
		var values history.List
		for _, t := range all {
			values = appendWritten(values, t.mops, key)
		}
		if values == nil {
			continue
		}
		from, to := values[r.IntN(len(values))], values[r.IntN(len(values))]
		if from == to && !all.isList(key) {
			to = history.Nil
		}
		all = renamed(all, key, from, to)
	}
	for i, t := range all {
		for _, m := range t.mops {
			for _, v := range shown(m) {
				begun, later := all.sources(t, m.Key, v)
				if t.outcome == history.OK && begun == nil && later != nil {
					all[i].outcome, all[i].process = history.Info, int32(len(all)+i)
				}
			}
		}
	}
	return all.history()
}
