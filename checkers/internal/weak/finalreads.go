package weak

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// FindComeback checks the final reads of registers against the order that earlier reads have established. A write may
// take effect at any time until it returns, which is never if its outcome is unknown. But it has taken effect once its
// value was read, and linearizability then forbids that value after any other. The result is nil without a violation.
func FindComeback(in verdict.Input, opts DurabilityOptions) *verdict.Result {
	d := &durability{h: in.History, opts: opts}
	if t, unfit := d.datatype(in); unfit != "" || !t.readInRecovery {
		return nil
	}
	for _, k := range opsByKey(d.h) {
		for _, state := range endingIn(in.FinalReads, k.Key, byClients, nil).states {
			if r := d.comeback(k, valueOf(state)); r != nil && !state.Unanswered {
				return r
			}
		}
	}
	return nil
}

// comeback looks for an operation that had another value, and began when all writes of the final one had taken effect.
func (d *durability) comeback(k view.KeyView, final history.Value) *verdict.Result {
	settled, proof := d.settled(k, final)
	for i := range k.Len() {
		o := k.At(i)
		value, known := view.Writes(o)
		if !known {
			value, known = d.opts.Observes(o)
		}
		if !known || !o.Acknowledged() || value == final || o.Call <= settled {
			continue
		}
		return &verdict.Result{
			Verdict: verdict.Broken, Code: code.StaleRead, Checked: k.Len(), Violations: 1, Key: k.Key,
			Ops: view.Sorted(append(proof, k.Index(i))...),
			Reason: fmt.Sprintf("%s: a final read returned %s, although %s shows that this value had been replaced",
				view.KeyText(d.h, k.Key), d.h.ValueText(final), view.Describe(d.h, k.Index(i))),
		}
	}
	return nil
}

// settled returns the time by which all writes of a value had taken effect, and the operations that show it.
func (d *durability) settled(k view.KeyView, value history.Value) (by int64, proof []int) {
	by = view.Beginning
	sources := 0
	for i := range k.Len() {
		if written, wrote := view.Writes(k.At(i)); wrote && written == value {
			sources++
			if k.At(i).End() > by {
				by, proof = k.At(i).End(), []int{k.Index(i)}
			}
		}
	}
	if sources != 1 || value == history.Nil || value == d.opts.Begins() { // A read may have seen another source.
		return by, proof
	}
	for i := range k.Len() {
		if seen, saw := d.opts.Observes(k.At(i)); saw && seen == value && k.At(i).End() < by {
			by, proof = k.At(i).End(), []int{proof[0], k.Index(i)}
		}
	}
	return by, proof
}
