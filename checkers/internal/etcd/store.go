package etcd

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/domain/etcdreport"
)

// store is etcd's key space at one revision. It is never changed in place.
type store struct {
	revision int64
	entries  []entry // by key
}

type entry struct {
	etcdreport.KV
	lease int64
}

func emptyStore() store { return store{revision: 1} }

func (s store) find(key string) (int, bool) {
	return slices.BinarySearchFunc(s.entries, key, func(e entry, key string) int { return strings.Compare(e.Key, key) })
}

// get returns the zero KV for an absent key.
func (s store) get(key string) etcdreport.KV {
	if i, found := s.find(key); found {
		return s.entries[i].KV
	}
	return etcdreport.KV{}
}

func (s store) fails(c etcdreport.Condition) bool {
	if c.ExpectedVersion > 0 {
		return s.get(c.Key).Version != c.ExpectedVersion
	}
	return s.get(c.Key).ModRevision != c.ExpectedRevision
}

// answers reports whether a range of the store has this result.
func (s store) answers(r etcdreport.Range, got etcdreport.Result) bool {
	from, _ := s.find(r.Start)
	count := int64(0)
	found := s.entries[from:]
	for count < int64(len(found)) && r.Contains(found[count].Key) {
		count++
	}
	if found = found[:count]; 0 < r.Limit && r.Limit < count {
		found = found[:r.Limit]
	}
	return got.Count == count && slices.EqualFunc(found, got.KVs, func(e entry, kv etcdreport.KV) bool {
		return e.Key == kv.Key && e.ModRevision == kv.ModRevision && (kv.Version == 0 || e.Version == kv.Version) &&
			(r.KeysOnly || e.Value == kv.Value.AsRead())
	})
}

// apply performs a request, and reports whether it has the results of out, which may be nil.
// It does not compare revisions.
func (s store) apply(in etcdreport.Request, out *etcdreport.Response) (store, bool) {
	switch in.Type {
	case etcdreport.TypeRange:
		return s, out == nil || s.answers(in.Range, out.Range)
	case etcdreport.TypeTxn:
		return s.transact(in.Txn, out)
	case etcdreport.TypeLeaseRevoke:
		left := slices.DeleteFunc(slices.Clone(s.entries), func(e entry) bool { return e.lease != 0 && e.lease == in.LeaseRevoke.LeaseID })
		if len(left) < len(s.entries) {
			return store{s.revision + 1, left}, true
		}
	}
	return s, true
}

func (s store) transact(t etcdreport.Txn, out *etcdreport.Response) (store, bool) {
	failure := slices.ContainsFunc(t.Conditions, s.fails)
	if out != nil && out.Txn.Failure != failure {
		return s, false
	}
	next, ok := s.revision+1, true
	for n, a := range t.Branch(failure) {
		switch a.Type {
		case etcdreport.ActionRange:
			ok = ok && (out == nil || s.answers(a.Range, out.Txn.Results[n]))
		case etcdreport.ActionPut:
			kv := etcdreport.KV{Key: a.Put.Key, Value: a.Put.Value.AsRead(), ModRevision: next, Version: s.get(a.Put.Key).Version + 1}
			s = s.with(next, kv.Key, entry{kv, a.Put.LeaseID})
		case etcdreport.ActionDelete:
			deleted := int64(0)
			if _, found := s.find(a.Delete.Key); found {
				s, deleted = s.with(next, a.Delete.Key), 1
			}
			ok = ok && (out == nil || out.Txn.Results[n].Deleted == deleted)
		}
	}
	return s, ok
}

// with returns the store of a revision in which a key has one entry, or none.
func (s store) with(revision int64, key string, e ...entry) store {
	i, found := s.find(key)
	rest := s.entries[i:]
	if found {
		rest = rest[1:]
	}
	return store{revision, slices.Concat(s.entries[:i], e, rest)}
}

// step is the sequential specification. Of a range of an earlier revision it knows only the
// revision of the response.
func step(s store, in etcdreport.Request, out *etcdreport.Response) []store {
	if !in.Judged(out) {
		return []store{s}
	}
	next, ok := s.apply(in, out)
	if asked := in.Range.Revision; asked > 0 && asked != s.revision {
		ok = asked < s.revision
	}
	if out != nil && (!ok || out.Revision != next.revision) {
		return nil
	}
	return []store{next}
}
