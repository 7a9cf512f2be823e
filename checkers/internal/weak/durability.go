package weak

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/kafka"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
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
	// Caches says that the replicas of the input are caches in front of the store. Only what
	// clients read back counts then.
	Caches bool
	// LostUpdates says that the isolation level lets one transfer overwrite another. Only banks
	// with a single transfer are judged then.
	LostUpdates bool
}

// NoLostWritesWith judges whether acknowledged writes survive. It compares the history of each key
// with what the replicas hold at the end and with what clients read back
// ([verdict.Input.FinalReads]). A weak store may answer out of date, so one replica or one answer
// that shows a write is enough. An operation of unknown outcome is never missed, and may explain
// why another one is not visible. The claim is unknown if a key with acknowledged writes could
// not be read, or if a node that may have a missing write did not answer.
//
// What it means that a write is missing depends on the data type: see lostregisters.go,
// loststructures.go, losttransfers.go and siblings.go.
func NoLostWritesWith(opts DurabilityOptions) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		res := doubtIgnoredDeletes(in, func(in verdict.Input) verdict.Result { return FindLosses(in, opts, false).Result })
		res = DoubtRejectedRemovals(in, res)
		if res.Code == code.NoEvidence && endsByConsuming(in) {
			res = checkUndelivered(in.History, b)
			res.Claim = verdict.NoLostWrites
			return res
		}
		if res.Verdict == verdict.Held && in.Account != nil && allOverwritten(in.History) {
			res.Verdict = verdict.Unknown
			res.Code, res.Reason = code.NoEvidence, "every write acknowledged before the end of the faults was overwritten, so a loss would go undetected: use a higher --rate or --write-once"
		}
		if res.Checked > 0 && growing(in.History) && !OfCounters(in.History, opts.Options) {
			elements := gather(setsOf(in, false))
			res.Figures = append(res.Figures, elements.figures()...)
			res.Visibility = visibilityOfElements(in.History)
		}
		return res
	}
}

// endsByConsuming reports whether a history was imported, and its drains or Kafka consumers stand in for a read-back.
func endsByConsuming(in verdict.Input) bool {
	h := in.History
	if in.Account != nil || in.FinalReads != nil || h == nil || len(h.Phases) > 0 {
		return false
	}
	return kafka.Recorded(h) || slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.F.Inserts() })
}

// allOverwritten reports whether a history of registers has faults, and no key whose last
// acknowledged write began before the last fault ended. A fault at boot ends at time 0, and does not count.
func allOverwritten(h *history.History) bool {
	end := int64(view.Beginning)
	for i := range h.Faults {
		end = max(end, h.Faults[i].End)
	}
	last := make(map[int32]int64)
	for i := range h.Ops {
		switch o := &h.Ops[i]; {
		case o.F.ReadOnly():
		case o.F != history.Write && o.F != history.CAS && o.F != history.Delete:
			return false
		case o.Outcome == history.OK:
			last[o.Key] = o.Call
		}
	}
	for _, call := range last {
		if call < end {
			return false
		}
	}
	return end > 0
}

// Losses is what became of the acknowledged writes of a history.
type Losses struct {
	verdict.Result
	// Keys are those with lost writes, and Undecided those with writes that could not be looked for
	// everywhere. Both are ascending.
	Keys, Undecided []int32
	// Stale, where reads have to be fresh, is the first write that one final read lacks although
	// another shows it; nil if there is none.
	Stale *verdict.Result
	// Minimizable reports whether the checker finds a loss again in a part of the history.
	Minimizable bool
}

// FindLosses judges [verdict.NoLostWrites]. With fresh, every read is expected to show all
// acknowledged writes, as in a linearizable store: a write that clients cannot read back is then
// lost, even if some replica still has it.
func FindLosses(in verdict.Input, opts DurabilityOptions, fresh bool) Losses {
	h := in.History
	res, fit := view.Answer(verdict.NoLostWrites, h)
	if !fit {
		return Losses{Result: res}
	}
	d := &durability{h: h, opts: opts, fresh: fresh, contextless: contextless(in)}
	t, why := d.datatype(in)
	if why != "" {
		res.Code, res.Reason = code.Unsuitable, why
		return Losses{Result: res}
	}
	end := evidence{replicas: in.Replicas, reads: in.FinalReads, fresh: fresh}
	if opts.Caches || !t.inspectable {
		end.replicas = nil
	}
	d.src = end.source(h)
	if (d.src == inRecovery || d.src == byMarks) && (fresh || !t.readInRecovery) {
		d.src = nowhere
	}
	var marked map[int32][]int
	if d.src == nowhere && !fresh && !t.additive && hasMarks(h) {
		end.reads = nil // No node has answered them.
		end.marked, marked = markedEnding(withoutUnrecordedReads(h, opts.Options), opts.Model == verdict.ModelList)
		d.src, d.byAccount = byMarks, true
	}
	keys := t.keys(h)
	all := make([]keyLoss, len(keys))
	states := make([]harness.Replica, 0, len(end.replicas)+len(end.reads)) // valid while one key is judged
	var stale *verdict.Result
	for i, k := range keys {
		l := &all[i]
		l.h, l.key, l.end = h, k.Key, end.of(k.Key, states)
		t.judge(d, k, l)
		if l.proof != nil && marked != nil {
			l.proof = view.Sorted(slices.Concat(l.proof, marked[k.Key])...)
		}
		if l.unfit != "" {
			res.Key, res.Ops, res.Code, res.Reason = l.key, l.proof, code.Unsuitable, l.unfit
			return Losses{Result: res}
		}
		if fresh && stale == nil && !t.additive {
			stale = d.staleRead(t, k, l.end)
		}
	}
	out := d.sum(t, all)
	out.Stale = stale
	return out
}

// staleRead judges each final read of a key by itself, and returns the first that lacks a write.
func (d *durability) staleRead(t datatype, k view.KeyView, end ending) *verdict.Result {
	if !end.differ || end.src != byClients {
		return nil
	}
	for i := range end.states {
		l := keyLoss{h: d.h, key: k.Key, end: ending{states: end.states[i : i+1], src: byClients}}
		if t.judge(d, k, &l); l.missing > 0 {
			return &verdict.Result{Verdict: verdict.Broken, Code: code.StaleRead, Checked: l.acknowledged, Violations: l.missing, Key: k.Key, Ops: l.proof,
				Rule:   l.rule,
				Reason: fmt.Sprintf("the nodes return different values for %s at the end: %s was acknowledged, and one value lacks it", view.KeyText(d.h, k.Key), l.what)}
		}
	}
	return nil
}

// durability is one search for lost writes.
type durability struct {
	h     *history.History
	opts  DurabilityOptions
	src   source
	fresh bool
	// byAccount: the final balances of a bank are certainly in the order of the accounts.
	byAccount   bool
	contextless map[int]bool // see [contextless]
}

// A datatype says how the writes of a history are looked for.
type datatype struct {
	noun  string // of a write
	keys  func(*history.History) []view.KeyView
	judge func(*durability, view.KeyView, *keyLoss)
	// inspectable: System.Inspect has a defined form for it. Other types are only read by clients.
	inspectable bool
	// readInRecovery: the reads of the recovery phase, or those marked as final, can stand in for the end.
	readInRecovery bool
	// additive: probes change the key, so that their answers only count together.
	additive    bool
	minimizable bool
}

func opsByKey(h *history.History) []view.KeyView { return view.ByKey(h.Ops) }

// datatype returns what the history is of, or why lost writes cannot be found in it.
func (d *durability) datatype(in verdict.Input) (datatype, string) {
	h := d.h
	read := func(noun string, judge func(*durability, view.KeyView, *keyLoss)) (datatype, string) {
		return datatype{noun: noun, keys: opsByKey, judge: judge}, ""
	}
	for i := range h.Ops {
		switch f := h.Ops[i].F; {
		case f == history.Transact:
			return datatype{noun: "write", keys: txnWritesByKey, judge: (*durability).transactions, inspectable: true}, ""
		case f == history.Transfer:
			// No version that records Settle sorts the balances.
			d.byAccount = in.Account != nil && in.Account.Settle > 0
			return read("transfer", (*durability).bank)
		case f.Inserts(), f.Removes():
			return datatype{noun: "insertion", keys: opsByKey, judge: (*durability).container, additive: true}, ""
		case f == history.Send, f == history.Poll:
			return read("record", (*durability).log)
		case f == history.Generate:
			return datatype{noun: "identifier", keys: opsByKey, judge: (*durability).identifiers, additive: true}, ""
		case f == history.Acquire, f == history.Release:
			return datatype{noun: "operation", keys: opsByKey, judge: (*durability).semaphore, additive: true}, ""
		case f == history.Raise:
			return read("write", (*durability).maxRegister)
		}
	}
	t := datatype{noun: "write", keys: opsByKey, inspectable: true, minimizable: true}
	switch {
	case h.HasRemoves():
		return d.setsWithRemoves(in)
	case OfCounters(h, d.opts.Options):
		return read("addition", (*durability).counter)
	case view.SeveralValuesIn(h, slices.Concat(in.Replicas, in.FinalReads)):
		t.judge = (*durability).siblings
	case growing(h):
		t.noun, t.judge = "addition", (*durability).collection
	default:
		t.judge, t.readInRecovery = (*durability).register, true
		return t, unfitForRegisters(h)
	}
	return t, ""
}

// OfCounters reports whether a history is of counters.
func OfCounters(h *history.History, opts verdict.Options) bool {
	if h == nil {
		return false
	}

	has := func(f history.F) bool { return slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.F == f }) }
	named := opts.Model == verdict.ModelCounter || slices.Contains(verdict.EventualCounters(), opts.Model)
	return named || (has(history.Add) && has(history.Read))
}

// keyLoss is what became of the acknowledged writes of one key.
type keyLoss struct {
	h   *history.History
	key int32
	end ending

	acknowledged int
	missing      int
	unseen       int    // acknowledged writes of which the ending says nothing
	proof        []int  // of the first missing write
	what, why    string // that write, and what was found in its place
	rule         string // see verdict.Result.Rule
	undecided    string // why a write may be lost although none is missing
	lacking      string // why the ending neither shows nor excludes a loss
	unfit        string // why the history cannot be judged at all
}

// expect counts acknowledged writes, and reports whether there is an ending to look for them in.
func (l *keyLoss) expect(n int) bool {
	l.acknowledged += n
	if len(l.end.states) == 0 {
		l.unseen += n
	}
	return n > 0 && len(l.end.states) > 0
}

// miss counts a missing write, by its place in the history. why is called for the first one.
func (l *keyLoss) miss(op int, why func() string) {
	if l.missing++; l.missing == 1 {
		l.proof, l.what, l.why = []int{op}, view.Describe(l.h, op), why()
	}
}

// missSome counts at least n missing writes among some, where it is not known which they are.
func (l *keyLoss) missSome(n int, among []int, noun, why string) {
	l.missing, l.why = n, why
	if len(among) == 1 {
		l.proof, l.what = among, view.Describe(l.h, among[0])
	} else {
		l.what = "at least one of " + textfmt.Plural(len(among), noun)
	}
}

// sum puts the keys together.
func (d *durability) sum(t datatype, all []keyLoss) Losses {
	out := Losses{Result: verdict.Result{Claim: verdict.NoLostWrites, Key: -1}, Minimizable: t.minimizable}
	var lost, doubtful, unseen, undecided *keyLoss // the first of each
	var inDoubt, notSeen, apart int
	for i := range all {
		l := &all[i]
		out.Checked += l.acknowledged
		if l.end.differ && t.inspectable {
			apart++
		}
		switch {
		case l.missing > 0 && l.end.conclusive:
			out.Lost, out.Keys = out.Lost+l.missing, append(out.Keys, l.key)
			if lost == nil || lost.proof == nil && l.proof != nil { // prefer a write that can be named
				lost = l
			}
		case l.missing > 0:
			inDoubt, doubtful, out.Undecided = inDoubt+l.missing, cmp.Or(doubtful, l), append(out.Undecided, l.key)
		case l.unseen > 0:
			notSeen, unseen, out.Undecided = notSeen+l.unseen, cmp.Or(unseen, l), append(out.Undecided, l.key)
		case l.undecided != "", l.lacking != "":
			undecided, out.Undecided = cmp.Or(undecided, l), append(out.Undecided, l.key)
		}
	}
	noun := "acknowledged " + t.noun
	out.Violations = cmp.Or(out.Lost, inDoubt)
	if out.Checked > 0 {
		out.Rate = verdict.RateOf(out.Violations, out.Checked, noun)
	}
	switch {
	case out.Checked == 0:
		out.Code, out.Reason = code.NoEvidence, "no "+t.noun+" was acknowledged"
	case lost != nil:
		out.Verdict, out.Key, out.Ops, out.Rule = verdict.Broken, lost.key, lost.proof, lost.rule
		out.Code, out.Reason = code.LostWrite, fmt.Sprintf("%s of %s lost, first on %s: %s was acknowledged and lost: %s",
			textfmt.Count(out.Lost), textfmt.Plural(out.Checked, noun), view.KeyText(d.h, lost.key), lost.what, lost.why)
	case doubtful != nil:
		out.Key, out.Ops = doubtful.key, doubtful.proof
		out.Code, out.Reason = code.NoEvidence, fmt.Sprintf("%s missing, but %s: %s was acknowledged, and %s", countedAre(inDoubt, noun), doubtful.end.doubt(), doubtful.what, doubtful.why)
	case d.src == nowhere:
		out.Code, out.Reason = code.NoEvidence, "lost writes cannot be detected: no replica was inspected and no key was read back at the end"
	case unseen != nil:
		out.Code, out.Reason = code.NoEvidence, fmt.Sprintf("%s could not be read back at the end, first on %s", textfmt.Plural(notSeen, noun), view.KeyText(d.h, unseen.key))
	case undecided != nil && undecided.lacking != "":
		out.Code, out.Reason = code.NoEvidence, view.KeyText(d.h, undecided.key)+": "+undecided.lacking
	case undecided != nil:
		out.Code, out.Reason = code.Undecided, view.KeyText(d.h, undecided.key)+": "+undecided.undecided
	default:
		out.Verdict = verdict.Held
		out.Reason = textfmt.Plural(out.Checked, noun) + "; " + d.src.noneMissing(apart, len(all))
	}
	return out
}

func countedAre(n int, noun string) string {
	if n == 1 {
		return textfmt.Plural(n, noun) + " is"
	}
	return textfmt.Plural(n, noun) + " are"
}

// doubt says why an ending is not conclusive.
func (e *ending) doubt() string {
	switch {
	case e.silent > 0:
		return textfmt.Plural(e.silent, "replica") + " could not be read"
	case e.src == byClients:
		return "the nodes return different values"
	}
	return "no client could read the key back"
}

// noneMissing says that nothing is missing, and no more than that: on keys where replicas are apart,
// a write may be at one of them only.
func (s source) noneMissing(apart, keys int) string {
	if apart == 0 {
		return "none is missing " + string(s)
	}
	where := "each is on at least one replica"
	if s == byClients {
		where = "each is returned by at least one node"
	}
	return fmt.Sprintf("%s, but they differ on %s of %s", where, textfmt.Count(apart), textfmt.Plural(keys, "key"))
}
