package txn

import (
	"cmp"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/view"
)

// source is a write that a read may have observed.
type source struct {
	version, txn int32 // a negative version is the complement of an index into attempts
	call, ret    int64
	latest       int64 // the latest end of this source and those before it
}

// repeat lists the writes of one value to one key.
type repeat struct {
	sources []source // in order of calls
}

// repeats returns the repeated values that were read. If dirty, failed attempts are sources too.
func (x *index) repeats(dirty bool) map[view.ValueAt]*repeat {
	found, keys := make(map[view.ValueAt]*repeat), make(map[int32]bool)
	read := make(map[*repeat]bool)
	note := func(at view.ValueAt) {
		if found[at] == nil {
			keys[at.Key], found[at] = true, &repeat{}
		}
	}
	add := func(r *repeat, version, t int32) {
		r.sources = append(r.sources, source{version: version, txn: t, call: x.txns.at(t).call, ret: x.txns.at(t).ret})
	}
	for at := range x.repeated {
		note(at)
	}
	for i, f := range x.attempts {
		if at := x.valueAt(f.key, f.version); dirty {
			note(at)
			add(found[at], ^int32(i), f.txn)
		}
	}
	for key := range keys {
		k := x.keys.at(key)
		if r := found[x.valueAt(key, initial)]; r != nil && k.register {
			r.sources = append(r.sources, source{txn: nobody, call: view.Beginning, ret: view.Beginning})
			read[r] = k.readInitial
		}
		for i, v := range k.versions {
			if r := found[view.ValueAt{Key: key, Value: v.value}]; r != nil {
				add(r, int32(i+1), v.writer)
				read[r] = read[r] || v.seen
			}
		}
	}
	for at, r := range found {
		if !read[r] {
			delete(found, at)
		}
		slices.SortStableFunc(r.sources, func(s, t source) int { return cmp.Compare(s.call, t.call) })
		latest := int64(view.Beginning)
		for i := range r.sources {
			latest = max(latest, r.sources[i].ret)
			r.sources[i].latest = latest
		}
	}
	return found
}

func (x *index) valueAt(key, v int32) view.ValueAt {
	return view.ValueAt{Key: key, Value: x.value(key, v)}
}

func begunBy(sources []source, at int64) int {
	return sort.Search(len(sources), func(i int) bool { return sources[i].call > at })
}

// shown returns the versions that a read returned.
func (k *key) shown(r access) []int32 {
	if k.list {
		return k.elements(r)
	}
	return []int32{r.at}
}
