package etcd

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/monitor"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
)

// replay is a depth-first search for the request that made each revision, among those of the
// report.
type replay struct {
	*knowledge
	readers map[int64][]*request // the answered that are not known to write, by the revision read
	due     []int64              // due[i] is the first return of answered[i:]
	changes map[string]int       // how many actions put or delete a key
	missing map[string]int64     // memo of lastAbsent
	made    map[*request]int64   // the revisions on the current path

	budget   verdict.Budget
	began    time.Time
	work     int
	spent    bool
	furthest int64    // revision
	stuck    *request // what did not fit there; nil: nothing makes the next revision
}

func newReplay(rep *report, k *knowledge, b verdict.Budget) *replay {
	p := &replay{knowledge: k, budget: b, began: time.Now(), due: make([]int64, len(rep.answered)),
		readers: make(map[int64][]*request), changes: make(map[string]int), missing: make(map[string]int64), made: make(map[*request]int64)}
	for i, r := range slices.Backward(rep.answered) {
		if p.due[i] = r.Return; i+1 < len(p.due) {
			p.due[i] = min(r.Return, p.due[i+1])
		}
		if !r.writes {
			p.readers[r.reads()] = append(p.readers[r.reads()], r)
		}
	}
	for _, r := range slices.Concat(rep.answered, rep.unknown) {
		for _, a := range r.in.Txn.Actions() {
			p.changes[cmp.Or(a.Put.Key, a.Delete.Key)]++
		}
	}
	return p
}

func (p *replay) decide() monitor.Ruling {
	if p.from(emptyStore()) {
		return monitor.Ruling{Verdict: verdict.Held, Order: p.order()}
	}
	why := fmt.Sprintf("no request explains revision %d", p.furthest+1)
	if r := p.stuck; r != nil {
		why = fmt.Sprintf("the requests up to revision %d do not explain the response to client %d's %v", p.furthest, r.Process, r.in)
	}
	writers, certain := p.writersOf(2, p.furthest)
	switch {
	case p.spent:
		return monitor.Ruling{Code: code.Budget, Why: fmt.Sprintf("the budget ran out while searching for the requests of unknown outcome that took effect; an order was found up to revision %d", p.furthest)}
	case certain && p.stuck != nil:
		return *broken(code.NotLinearizable, append(writers, p.stuck), "%s", why)
	case !p.whole:
		return monitor.Ruling{Code: code.NoEvidence, Why: "the responses are consistent with each other, but " + why + ": if there were other clients, check the whole report directory"}
	case p.answered[0].reads() > 1:
		return monitor.Ruling{Code: code.NoEvidence, Why: "the responses are consistent with each other, but " + why + ", and the store may not have been empty initially"}
	}
	return *broken(code.NotLinearizable, p.beginning(), "%s, unless a client is missing from the report", why)
}

// beginning returns the requests up to a revision, soon after the furthest, that cannot be
// replayed either.
func (p *replay) beginning() []*request {
	for beyond := int64(1); beyond <= 1<<20; beyond *= 4 {
		part := p.upTo(max(p.furthest+beyond, p.answered[0].out.Revision))
		if len(part.answered) == len(p.answered) {
			break
		}
		known := newKnowledge(part)
		again := newReplay(part, known, p.budget)
		again.began, again.work = p.began, p.work
		if known.contradiction() != nil || !again.from(emptyStore()) && !again.spent {
			return slices.Concat(part.answered, part.unknown)
		}
	}
	return slices.Concat(p.answered, p.unknown)
}

// upTo returns the report without the revisions after one.
func (rep *report) upTo(revision int64) *report {
	part, end := &report{writers: make(map[int64]*request)}, int64(0)
	for _, r := range rep.answered {
		if r.out.Revision <= revision {
			part.answered, end = append(part.answered, r), max(end, r.Return)
			part.writers[r.out.Revision] = rep.writers[r.out.Revision]
		}
	}
	part.unknown = slices.DeleteFunc(slices.Clone(rep.unknown), func(r *request) bool { return r.Call > end })
	return part
}

// from reports whether a store fits what was read of it, and leads to all later revisions.
func (p *replay) from(s store) bool {
	for {
		for _, r := range p.readers[s.revision] {
			if next, ok := s.apply(r.in, r.out); !ok || next.revision != s.revision {
				return p.fail(s, r)
			}
		}
		w := p.writers[s.revision+1]
		if w == nil {
			return p.guess(s)
		}
		next, ok := s.apply(w.in, w.out)
		if !ok || next.revision == s.revision {
			return p.fail(s, w)
		}
		s = next
	}
}

// guess tries the requests that can have made the revision after a store's: revocations that
// were answered with it, and those of unknown outcome, the most recent first.
func (p *replay) guess(s store) bool {
	later := sort.Search(len(p.answered), func(i int) bool { return p.answered[i].out.Revision > s.revision })
	if later == len(p.answered) {
		return true
	}
	for _, r := range slices.Backward(slices.Concat(p.unknown, p.readers[s.revision+1])) {
		if p.made[r] != 0 || r.Call > p.due[later] || r.out != nil && r.in.Type != etcdreport.TypeLeaseRevoke {
			continue
		}
		next, _ := s.apply(r.in, nil)
		if next.revision == s.revision || !p.plausible(s, next) {
			continue
		}
		p.work++
		if p.spent = p.budget.Work > 0 && p.work > p.budget.Work || p.budget.Time > 0 && time.Since(p.began) > p.budget.Time; p.spent {
			break
		}
		if p.made[r] = next.revision; p.from(next) {
			return true
		}
		delete(p.made, r)
	}
	return p.fail(s, nil)
}

// plausible rules out a change that would fail later: one that does not make a version that
// was seen, replaces one that was seen later, or makes a key that stays and is missed.
func (p *replay) plausible(s, next store) bool {
	for key, f := range p.versions[next.revision] {
		if kv := next.get(key); kv.ModRevision != next.revision || f.valued && kv.Value != f.Value {
			return false
		}
	}
	return !slices.ContainsFunc(s.entries, func(e entry) bool {
		return next.get(e.Key) != e.KV && p.versions[e.ModRevision][e.Key].at >= next.revision
	}) && !slices.ContainsFunc(next.entries, func(e entry) bool {
		return e.ModRevision == next.revision && e.lease == 0 && p.changes[e.Key] == 1 && p.lastAbsent(e.Key) >= next.revision
	})
}

// lastAbsent returns the last revision in which a range did not find a key, 0 if there is none.
func (p *replay) lastAbsent(key string) int64 {
	at, known := p.missing[key]
	if known {
		return at
	}
	for _, r := range p.answered {
		if r.in.Type == etcdreport.TypeRange && lacks(r.in.Range, r.out.Range, key) {
			at = max(at, r.reads())
		}
	}
	p.missing[key] = at
	return at
}

// fail notes how far the search came, and returns false.
func (p *replay) fail(s store, stuck *request) bool {
	if s.revision > p.furthest {
		p.furthest, p.stuck = s.revision, stuck
	}
	return false
}

// order returns the linearization that was found.
func (p *replay) order() []int {
	all := slices.DeleteFunc(slices.Concat(p.answered, p.unknown), func(r *request) bool { return r.out == nil && p.made[r] == 0 })
	place := func(r *request) int64 {
		if at := p.made[r]; at != 0 {
			return 2*at - 1
		}
		return 2 * r.out.Revision
	}
	slices.SortStableFunc(all, func(a, b *request) int { return cmp.Compare(place(a), place(b)) })
	return indices(all)
}
