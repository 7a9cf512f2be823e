package system

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// ConvergesWith returns a checker that compares replicas, as [CheckConverges] does, or else final reads.
func ConvergesWith(opts verdict.Options) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		if UsesFinalReads(in) {
			return checkFinalReads(in.History, opts)
		}
		return CheckConverges(in, b)
	}
}

// UsesFinalReads reports whether reads that are marked as final are the only evidence of convergence.
func UsesFinalReads(in verdict.Input) bool {
	final := func(o history.Op) bool { return o.Final() }
	return len(in.Replicas) == 0 && in.History != nil && slices.ContainsFunc(in.History.Ops, final)
}

// HasSeveralFinalReaders reports whether a history has final reads that could be compared.
func HasSeveralFinalReaders(h *history.History) bool {
	readers := make(map[reader]bool)
	for i := range h.Ops {
		if h.Ops[i].Final() {
			readers[readerOf(&h.Ops[i])] = true
		}
	}
	return len(readers) > 1
}

// checkFinalReads decides convergence from each reader's last final read of each key. A read counts
// only if it began after all writes to its key had ended.
//
// The claim is broken if two successive reads differ, and no write of unknown outcome explains that by
// taking effect between them. It holds if all reads agree, every written key was read at two or more
// replicas, and every replica that was asked or had served the key has a read that counts. Otherwise it is unknown.
func checkFinalReads(h *history.History, opts verdict.Options) verdict.Result {
	res, fit := view.Answer(verdict.Converges, h)
	if !fit {
		return res
	}
	if slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.F == history.Poll }) {
		return checkFinalPolls(h, res)
	}

	keys := finalStates(h, opts)
	var unknown string
	compared, changed := 0, false
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		k := keys[key]
		reads := k.lastReads()
		res.Checked += len(reads)
		if len(reads) > 1 {
			compared++
		}
		changed = changed || k.changed(reads)
		if pair := k.divergence(h, reads); pair != nil {
			res.Violations++
			if res.Violations == 1 {
				res.Key, res.Ops = key, []int{pair[0].op, pair[1].op}
				res.Rule = "final reads must agree" + oneSidedElement(h, pair[0], pair[1])
			}
		} else if why := k.missingEvidence(reads); why != "" {
			unknown = cmp.Or(unknown, view.KeyText(h, key)+" "+why)
		}
	}
	if !changed {
		unknown = cmp.Or(unknown, nothingWritten)
	}
	return concludeFinalReads(h, res, compared, unknown)
}

const nothingWritten = "no write is known to have taken effect before the final reads"

// concludeFinalReads sets the verdict, given the number of compared keys and the reason why evidence is missing.
func concludeFinalReads(h *history.History, res verdict.Result, compared int, unknown string) verdict.Result {
	switch {
	case res.Violations > 0:
		res.Verdict, res.Code = verdict.Broken, code.DivergedReplicas
		res.Rate = verdict.RateOf(res.Violations, compared, "key")
		res.Reason = fmt.Sprintf("final reads differ on %s of %s, first on %s: %s and %s",
			textfmt.Count(res.Violations), textfmt.Plural(compared, "key"), view.KeyText(h, res.Key),
			view.Describe(h, res.Ops[0]), view.Describe(h, res.Ops[1]))
	case unknown != "":
		res.Code, res.Reason = code.NoEvidence, unknown
	default:
		res.Verdict, res.Rate = verdict.Held, verdict.RateOf(0, compared, "key")
		res.Reason = textfmt.Plural(res.Checked, "final read") + " agree on " + textfmt.Plural(compared, "key")
	}
	return res
}

// lastReads returns the last read that counts of each replica, in the order of their calls.
func (k *finalState) lastReads() (reads []finalRead) {
	seen := make(map[reader]bool)
	for _, r := range slices.Backward(k.reads) {
		if r.answered && r.call > k.quiet && !seen[r.reader.replica()] {
			seen[r.reader.replica()] = true
			reads = append(reads, r)
		}
	}
	slices.Reverse(reads)
	return reads
}

// changed reports whether a write was acknowledged, or one of unknown outcome may have been read.
func (k *finalState) changed(reads []finalRead) bool {
	return k.acknowledged || (len(k.pending) > 0 && len(reads) > 0 && len(reads[0].values) > 0)
}

// divergence returns the first two successive reads whose difference is a violation, or nil.
func (k *finalState) divergence(h *history.History, reads []finalRead) []finalRead {
	for i := 1; i < len(reads); i++ {
		a, b := reads[i-1], reads[i]
		concurrent := h.Ops[a.op].Return >= b.call
		explained := k.mayBecome(h, a, b) || (concurrent && k.mayBecome(h, b, a))
		if !explained {
			return reads[i-1 : i+1]
		}
	}
	return nil
}

// missingEvidence returns why the reads do not show that the key converged, or "" if they do.
func (k *finalState) missingEvidence(reads []finalRead) string {
	if !k.acknowledged && len(k.pending) == 0 {
		return ""
	}
	replicas := make(map[reader]bool)
	for _, r := range reads {
		if !slices.Equal(r.values, reads[0].values) {
			return "has final reads that differ, but a write of unknown outcome may have taken effect between them"
		}
		replicas[r.reader.replica()] = true
	}
	for _, r := range k.reads {
		switch {
		case replicas[r.reader.replica()]:
		case r.answered:
			return fmt.Sprintf("was written during or after the final read of client %d", r.reader.process)
		default:
			return fmt.Sprintf("has a final read by client %d that returned no readable value", r.reader.process)
		}
	}
	neverWritten := func(v history.Value) bool { return !k.elements[v] }
	switch {
	case len(replicas) == 0:
		return "was written, but has no final read"
	case len(replicas) == 1:
		return "has final reads from only one client or node, so there is nothing to compare"
	case reads[0].collection && len(k.elements) > 0 && slices.ContainsFunc(reads[0].values, neverWritten):
		return "has final reads that agree on an element that was never added"
	}
	for _, node := range k.servers {
		if reads[0].reader.node >= 0 && !replicas[reader{node: node}] {
			return "has no final read at a node that had served it"
		}
	}
	return ""
}

// oneSidedElement returns a clause that names an element which only one of two reads has, if there
// is one. Reports abbreviate long collections, which may hide it.
func oneSidedElement(h *history.History, a, b finalRead) string {
	if !a.collection && !b.collection {
		return ""
	}
	for _, pair := range [][2]finalRead{{a, b}, {b, a}} {
		other := slices.Sorted(slices.Values(pair[1].values))
		for _, v := range pair[0].values {
			if _, found := slices.BinarySearch(other, v); !found {
				return fmt.Sprintf(", and that of client %d lacks %s", pair[1].reader.process, h.ValueText(v))
			}
		}
	}
	return ""
}
