package checkers

import (
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// No checker knows when a value expires. On a key whose values do, a missing value may be correct and a present one
// may be a bug, so such keys get no verdict. A violation on the other keys stands.

func hasExpiry(in Input) bool { return in.History != nil && len(in.History.Expiring) > 0 }

// dependsOnValues reports whether a claim is about what was read, and not only about which operations were served.
func dependsOnValues(c Claim) bool {
	d, _ := Define(c)
	return d.Models != nil || d.Replicas
}

// checkWithExpiry is [Check] for a history in which some values expire.
func checkWithExpiry(in Input, claims []Claim, b Budget, opts JudgeOptions) []Result {
	results := Check(withoutExpiringKeys(in), claims, b, opts)

	whole := *in.History
	whole.Expiring = nil
	served := in
	served.History = &whole

	for i := range results {
		r := &results[i]
		if !dependsOnValues(r.Claim) {
			*r = Check(served, []Claim{r.Claim}, b, opts)[0]
		} else if r.Verdict != Broken && r.CrossCheck.Disagreed == 0 {
			withholdForExpiry(r, in.History)
		}
	}
	return results
}

// withholdForExpiry makes a result unknown, and keeps what it says about the other keys.
func withholdForExpiry(r *Result, h *history.History) {
	keys := slices.Sorted(maps.Keys(h.Expiring))
	field := h.Expiring[keys[0]]
	where := ""
	if len(keys) > 1 {
		where = fmt.Sprintf(" of %s, such as %q,", textfmt.Plural(len(keys), "key"), keys[0])
	} else if keys[0] != "" {
		where = fmt.Sprintf(" of key %q", keys[0])
	}
	why := fmt.Sprintf("the field %q makes the values%s expire, which assay cannot check "+
		"(if it does not, use --ignore-field)", field, where)

	switch {
	case r.Verdict == Held:
		r.Code, r.Reason = code.Unsuitable, why+"; the other keys have no violation"
	case r.Code == code.NoEvidence:
		r.Code, r.Reason = code.Unsuitable, why
	default:
		r.Reason = why + "; without those values, " + r.Reason
	}
	r.Verdict = Unknown
	r.CrossCheck = CrossCheck{} // It would count the keys that were left out.
}

// withoutExpiringKeys returns an input in which no operation has an effect or a result on a key whose values expire.
// Operations keep their indexes, so that results refer to the original history.
func withoutExpiringKeys(in Input) Input {
	h := *in.History
	expires := func(key int32) bool {
		_, found := in.History.Expiring[h.KeyName(key)]
		return found
	}

	h.Expiring = nil
	h.Txns = slices.Clone(h.Txns)
	for i, t := range h.Txns {
		h.Txns[i] = slices.DeleteFunc(slices.Clone(t), func(m history.Mop) bool { return expires(m.Key) })
	}

	h.Ops = slices.Clone(h.Ops)
	for i := range h.Ops {
		o := &h.Ops[i]
		if o.F == history.Transact || !expires(o.Key) {
			continue
		}
		if o.F == history.CAS { // A failed one may count as an observation.
			*o = history.Op{F: history.Read, Process: o.Process, Key: o.Key, Node: o.Node, Call: o.Call, Return: o.Return}
		}
		o.Outcome = history.Fail
		o.Out = history.Nil
		if o.Return == history.Never {
			o.Return = o.Call
		}
	}

	in.History = &h
	return in
}
