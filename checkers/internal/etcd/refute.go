package etcd

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/monitor"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
)

// againstTime looks for revisions that cannot be the order of the answered requests.
func (rep *report) againstTime() *monitor.Ruling {
	latest := rep.answered[0] // the last to be called, of those so far
	for _, r := range rep.answered {
		switch at := r.out.Revision; {
		case r.reads() > at || r.reads() < 1:
			return broken(code.FutureRead, []*request{r}, "client %d saw revision %d of a store at revision %d", r.Process, r.reads(), at)
		case r.writes && rep.writers[at] != r:
			return broken(code.DuplicateID, []*request{r, rep.writers[at]}, "two changes were both acknowledged as revision %d", at)
		case r.Return < latest.Call && latest.out.Revision == at:
			return broken(code.FutureRead, []*request{r, latest}, "revision %d was seen before the change that made it was requested", at)
		case r.Return < latest.Call:
			return broken(code.StaleRead, []*request{r, latest}, "the revision went back from %d to %d", at, latest.out.Revision)
		case r.Call > latest.Call:
			latest = r
		}
	}
	return nil
}

// fact is what a request shows of a key at one revision. ModRevision is 0 if it is absent.
type fact struct {
	etcdreport.KV
	valued bool // Value is known
	at     int64
	by     *request
}

func (f fact) String() string {
	switch {
	case f.ModRevision == 0:
		return fmt.Sprintf("absent at revision %d", f.at)
	case !f.valued:
		return fmt.Sprintf("unchanged since %d at revision %d", f.ModRevision, f.at)
	}
	return fmt.Sprintf("%v since %d at revision %d", f.Value, f.ModRevision, f.at)
}

// knowledge is what the answers show, whatever other requests there were.
type knowledge struct {
	*report
	last     map[string]fact
	present  map[string]bool           // by the last fact
	versions map[int64]map[string]fact // the last fact of each version, by ModRevision and key
	wrong    *monitor.Ruling           // the first contradiction
}

func newKnowledge(rep *report) *knowledge {
	return &knowledge{report: rep, last: make(map[string]fact), present: make(map[string]bool), versions: make(map[int64]map[string]fact)}
}

// contradiction learns the facts in the order of revisions, and returns the first that cannot
// follow those before it.
func (k *knowledge) contradiction() *monitor.Ruling {
	for _, r := range slices.SortedStableFunc(slices.Values(k.answered), func(a, b *request) int {
		return cmp.Or(cmp.Compare(a.reads(), b.reads()), writerFirst(b, a))
	}) {
		if r.in.Type == etcdreport.TypeRange {
			k.learnRange(r, r.in.Range, r.out.Range)
		} else {
			k.learnTxn(r)
		}
		if k.wrong != nil {
			break
		}
	}
	return k.wrong
}

func (k *knowledge) learnTxn(r *request) {
	for _, c := range r.in.Txn.Conditions {
		if !r.out.Txn.Failure && c.ExpectedVersion <= 0 {
			k.learn(fact{KV: etcdreport.KV{Key: c.Key, ModRevision: c.ExpectedRevision}, at: r.reads(), by: r})
		}
	}
	changed := false // from then on it sees a state between two revisions
	for n, a := range r.in.Txn.Branch(r.out.Txn.Failure) {
		switch result, at := r.out.Txn.Results[n], r.out.Revision; {
		case a.Type == etcdreport.ActionPut:
			changed = true
			k.note(fact{KV: etcdreport.KV{Key: a.Put.Key, Value: a.Put.Value.AsRead(), ModRevision: at}, valued: true, at: at, by: r})
		case result.Deleted > 0:
			changed = true
			k.note(fact{KV: etcdreport.KV{Key: a.Delete.Key}, at: at, by: r})
		case changed:
		case a.Type == etcdreport.ActionDelete:
			k.learn(fact{KV: etcdreport.KV{Key: a.Delete.Key}, at: r.reads(), by: r})
		default:
			k.learnRange(r, a.Range, result)
		}
	}
}

func (k *knowledge) learnRange(r *request, asked etcdreport.Range, got etcdreport.Result) {
	for _, kv := range got.KVs {
		kv.Value = kv.Value.AsRead()
		k.learn(fact{KV: kv, valued: !asked.KeysOnly, at: r.reads(), by: r})
	}
	keys := []string{asked.Start}
	if asked.End != "" {
		keys = slices.Sorted(maps.Keys(k.present))
	}
	for _, key := range keys {
		if lacks(asked, got, key) {
			k.learn(fact{KV: etcdreport.KV{Key: key}, at: r.reads(), by: r})
		}
	}
}

// lacks reports whether the result of a range shows that a key is absent.
func lacks(asked etcdreport.Range, got etcdreport.Result, key string) bool {
	i, found := slices.BinarySearchFunc(got.KVs, key, func(kv etcdreport.KV, key string) int { return cmp.Compare(kv.Key, key) })
	return asked.Contains(key) && !found && (i < len(got.KVs) || got.Count == int64(i))
}

// learn compares what was seen with the last fact of its key.
func (k *knowledge) learn(f fact) {
	was := k.last[f.Key]
	switch maker := k.writers[f.ModRevision]; {
	case k.wrong != nil:
	case f.ModRevision > f.at || f.ModRevision < 0:
		k.wrong = broken(code.FutureRead, []*request{f.by}, "key %q was %v", f.Key, f)
	case f.ModRevision > was.at:
		if maker != nil {
			k.wrong = broken(code.UnwrittenValue, []*request{maker, f.by}, "key %q was %v, but revision %d did not write it", f.Key, f, f.ModRevision)
		}
	case f.ModRevision == was.ModRevision && (!f.valued || !was.valued || f.Value == was.Value):
	case f.ModRevision > 0:
		k.wrong = broken(code.NotLinearizable, []*request{was.by, f.by}, "key %q was %v, and %v", f.Key, was, f)
	default:
		if between, all := k.writersOf(was.at+1, f.at); all {
			k.wrong = broken(code.LostWrite, append(between, was.by, f.by), "key %q was %v and %v, but nothing had deleted it", f.Key, was, f)
		}
	}
	k.note(f)
}

func (k *knowledge) note(f fact) {
	k.last[f.Key] = f
	if f.ModRevision == 0 {
		delete(k.present, f.Key)
		return
	}
	k.present[f.Key] = true
	if k.versions[f.ModRevision] == nil {
		k.versions[f.ModRevision] = make(map[string]fact)
	}
	if was := k.versions[f.ModRevision][f.Key]; !f.valued {
		f.Value, f.valued = was.Value, was.valued
	}
	k.versions[f.ModRevision][f.Key] = f
}

// writersOf returns who made the revisions from one to another, and whether all are known.
func (rep *report) writersOf(from, to int64) (writers []*request, all bool) {
	for at := from; at <= to; at++ {
		if rep.writers[at] == nil {
			return nil, false
		}
		writers = append(writers, rep.writers[at])
	}
	return writers, true
}
