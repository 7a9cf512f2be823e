package weak

import (
	"fmt"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/words"
)

// DurabilityOptions say how lost writes are looked for.
type DurabilityOptions struct {
	verdict.Options
	// Overlap says that in this configuration every read asks a replica of
	// every acknowledged write (R + W > N, strict quorums). A read that
	// begins after a write was acknowledged and sees an older value then
	// shows, already while the run goes on, that the write is gone: the
	// replica that they share either forgot it or prefers the older value.
	// Without Overlap such a read may be merely stale, and only the end of
	// the run counts.
	Overlap bool
}

// NoLostWritesWith judges whether acknowledged writes survive.
//
// An acknowledged write (or compare-and-set, or delete) w of a key is lost if,
// at the end, every replica of the key holds a value that is older than w:
// one whose writes had all completed before w was called (or the initial
// value). Whatever is concurrent with w, later than it, or of unknown outcome
// may rightly have replaced it, so where one replica holds such a value w does
// not count as lost. A deleted value that is back at every replica is the same
// case: an acknowledged delete was lost.
//
// This is what Jepsen's set-full checker calls lost (known, and absent from
// every later observation; jepsen.checker/set-full), carried over to
// registers, where being replaced by something that is not older is no loss.
// It catches a later write that an earlier one with a clock ahead has beaten,
// as long as the earlier one still stands at the end; writes that vanished in
// between and were then overwritten leave no trace in the replicas, see
// [DurabilityOptions.Overlap].
//
// Of sets and lists an acknowledged addition is lost if no replica has the element.
//
// Where no replica could be read, what clients read at the end at every member
// stands for them ([Input.FinalReads]). A weak store may answer such a read out of
// date, so one of them that shows w is enough, and a loss is only what all of them
// agree on. Without these either, the reads of the recovery phase do: w is lost if
// there are reads of it that began after w was acknowledged, and each of them saw an
// older value.
//
// Keys that can have several values are judged otherwise, see siblings.go.
func NoLostWritesWith(opts DurabilityOptions) verdict.Checker {
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		if view.SeveralValuesIn(in.History, slices.Concat(in.Replicas, in.FinalReads)) {
			return siblingsKept(in)
		}
		res := verdict.Result{Claim: verdict.NoLostWrites, Key: -1}
		h := in.History
		if growing(h) {
			return lostElements(in)
		}
		if why := unfitForRegisters(h); why != "" {
			res.Reason = why
			return res
		}
		keys := view.ByKey(h.Ops)
		final, source := finalStates(in)
		d := durability{h: h, final: final, opts: opts}
		missing := view.Unread(final)
		for _, k := range keys {
			d.key(k, source)
		}
		res.Checked, res.Violations = d.acknowledged, d.lost
		if d.acknowledged > 0 {
			res.Rate = verdict.RateOf(d.lost, d.acknowledged, "acknowledged write")
		}
		switch {
		case d.acknowledged == 0:
			res.Reason = "no write was acknowledged"
		case d.lost == 0 && source == nowhere:
			res.Reason = "neither replicas nor reads at the end were there to look for the writes in"
		case d.lost == 0 && d.unseen > 0:
			res.Reason = fmt.Sprintf("of %s nothing could be seen at the end, first on %s", words.Plural(d.unseen, "acknowledged write"), view.KeyText(h, d.unseenKey))
		case d.lost == 0:
			res.Verdict = verdict.Held
			res.Reason = fmt.Sprintf("%s; %s", words.Plural(d.acknowledged, "acknowledged write"), source.none(final, keys))
		case missing > 0 && !d.certain:
			res.Reason = fmt.Sprintf("%s at the replicas that could be read, but %s could not be: %s", missingText(d.lost), words.Plural(missing, "replica"), d.why)
			res.Key, res.Ops = d.firstKey, d.proof
		default:
			res.Verdict = verdict.Broken
			res.Key, res.Ops = d.firstKey, d.proof
			res.Reason = fmt.Sprintf("%s of %s lost (%s), first on %s: %s", words.Count(d.lost), words.Plural(d.acknowledged, "acknowledged write"), res.Rate.Interval(), view.KeyText(h, d.firstKey), d.why)
		}
		return res
	}
}

func missingText(n int) string {
	if n == 1 {
		return "1 acknowledged write is missing"
	}
	return words.Count(n) + " acknowledged writes are missing"
}

// source is where the end of the run was looked at.
type source string

const (
	atReplicas source = "at the replicas"
	byClients  source = "from what clients read at the end"
	inRecovery source = "from the reads of the recovery phase"
	nowhere    source = ""
)

// none says that nothing is missing, and no more than that: where replicas differ a
// write may be at one of them only.
func (s source) none(final [][]harness.Replica, keys []view.KeyView) string {
	apart := 0
	for _, k := range keys {
		if differ(final, k.Key) {
			apart++
		}
	}
	if apart == 0 {
		return "none is missing " + string(s)
	}
	where := "each is at one replica at least"
	if s == byClients {
		where = "each is shown by one node at least"
	}
	return fmt.Sprintf("%s, but they differ on %s of %s", where, words.Count(apart), words.Plural(len(keys), "key"))
}

// differ reports whether two replicas of a key show different things.
func differ(final [][]harness.Replica, key int32) bool {
	var first *harness.Replica
	for _, row := range final {
		if key < 0 || int(key) >= len(row) || row[key].Elsewhere {
			continue
		}
		if first == nil {
			first = &row[key]
		}
		if !row[key].Agrees(first) {
			return true
		}
	}
	return false
}

// finalStates returns what was seen at the end, of replicas or else through clients. A
// nil row did not answer.
func finalStates(in verdict.Input) ([][]harness.Replica, source) {
	for _, look := range []struct {
		rows [][]harness.Replica
		src  source
	}{{in.Replicas, atReplicas}, {in.FinalReads, byClients}} {
		if view.Unread(look.rows) < len(look.rows) {
			return look.rows, look.src
		}
	}
	for _, p := range in.History.Phases {
		if p.Name == history.PhaseRecovery && p.End > p.Start {
			return nil, inRecovery
		}
	}
	return nil, nowhere
}

type durability struct {
	h     *history.History
	final [][]harness.Replica
	opts  DurabilityOptions

	acknowledged, lost int
	unseen             int // acknowledged, but nothing tells of them
	unseenKey          int32
	certain            bool // some loss was seen by reads of overlapping quorums
	firstKey           int32
	proof              []int
	why                string
}

// newest is, of several values that were observed, the one whose write ended
// last: no write called after that end can have been observed, or replaced by
// what was.
type newest struct {
	seen  bool
	last  int64
	value history.Value
	by    int // the read that saw it, -1 for a replica
}

func (n *newest) add(from map[history.Value]origin, v history.Value, by int) {
	last := int64(view.Beginning) // a value from nowhere is no excuse
	if w, known := from[v]; known {
		last = w.last
	}
	if !n.seen || last > n.last {
		*n = newest{seen: true, last: last, value: v, by: by}
	}
}

func (d *durability) key(k view.KeyView, src source) {
	from := origins(k.View, d.opts.Begins())
	var replicas newest
	for _, row := range d.final {
		if int(k.Key) < len(row) && k.Key >= 0 && !row[k.Key].Elsewhere {
			v := history.Nil
			if row[k.Key].Present {
				v = row[k.Key].Value
			}
			replicas.add(from, v, -1)
		}
	}
	after := func(int64) newest { return replicas }
	if src != atReplicas && src != byClients {
		after = d.recoveryReads(k.View, from)
	}
	overlapping := func(int64) newest { return newest{} }
	if d.opts.Overlap {
		overlapping = d.oldestReads(k.View, from)
	}
	for i, n := 0, k.Len(); i < n; i++ {
		o := k.At(i)
		if _, wrote := view.Writes(o); !wrote || o.Outcome != history.OK {
			continue
		}
		d.acknowledged++
		seen := after(o.Return)
		switch o2 := overlapping(o.Return); {
		case o2.seen && o2.last < o.Call:
			d.certain = true
			d.record(k, i, o2, "although its quorum shares a replica with the write's")
		case !seen.seen:
			if d.unseen == 0 {
				d.unseenKey = k.Key
			}
			d.unseen++
		case seen.last < o.Call && seen.by < 0:
			where := "at every replica that was read, which is older"
			if src == byClients {
				where = "by every client at every node, which is older"
			}
			d.record(k, i, seen, where)
		case seen.last < o.Call:
			d.record(k, i, seen, "and so did every other read of the recovery phase after it, or something older still")
		}
	}
}

func (d *durability) record(k view.KeyView, i int, seen newest, where string) {
	d.lost++
	if d.lost > 1 {
		return
	}
	at := k.Index(i)
	d.firstKey, d.proof = k.Key, []int{at}
	if seen.by < 0 {
		d.why = fmt.Sprintf("%s was acknowledged, and at the end %s is found %s", view.Describe(d.h, at), d.h.ValueText(seen.value), where)
		return
	}
	d.proof = view.Sorted(at, seen.by)
	d.why = fmt.Sprintf("%s was acknowledged, but %s saw something older, %s", view.Describe(d.h, at), view.Describe(d.h, seen.by), where)
}

// recoveryReads returns what the reads of the recovery phase that were called
// after t saw.
func (d *durability) recoveryReads(v view.View, from map[history.Value]origin) func(t int64) newest {
	start := int64(history.Never)
	for _, p := range d.h.Phases {
		if p.Name == history.PhaseRecovery {
			start = min(start, p.Start)
		}
	}
	return suffix(d.reads(v, start), func(n *newest, read int, value history.Value) { n.add(from, value, read) }, d.opts.Options, d.h)
}

// oldestReads returns , of the reads that were called after t, the one that saw
// the oldest value.
func (d *durability) oldestReads(v view.View, from map[history.Value]origin) func(t int64) newest {
	return suffix(d.reads(v, view.Beginning), func(n *newest, read int, value history.Value) {
		w, known := from[value]
		if known && (!n.seen || w.last < n.last) {
			*n = newest{seen: true, last: w.last, value: value, by: read}
		}
	}, d.opts.Options, d.h)
}

// reads returns the places in the history of a key's reads called at or after a
// time, by call.
func (d *durability) reads(v view.View, start int64) []int {
	var reads []int
	for i, n := 0, v.Len(); i < n; i++ {
		o := v.At(i)
		if _, saw := d.opts.Observes(o); saw && o.Call >= start {
			reads = append(reads, v.Index(i))
		}
	}
	sort.SliceStable(reads, func(a, b int) bool { return d.h.Ops[reads[a]].Call < d.h.Ops[reads[b]].Call })
	return reads
}

// suffix folds reads from the last to each, and answers for those called after
// a time.
func suffix(reads []int, fold func(n *newest, read int, value history.Value), opts verdict.Options, h *history.History) func(t int64) newest {
	folded := make([]newest, len(reads)+1)
	for i := len(reads) - 1; i >= 0; i-- {
		folded[i] = folded[i+1]
		value, _ := opts.Observes(&h.Ops[reads[i]])
		fold(&folded[i], reads[i], value)
	}
	return func(t int64) newest {
		return folded[sort.Search(len(reads), func(i int) bool { return h.Ops[reads[i]].Call > t })]
	}
}
