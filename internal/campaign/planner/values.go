package planner

import (
	"errors"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/valueform"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// A store has to keep whatever it accepts, but it need not accept every value. So aimed runs use only the forms that
// the store returns intact without faults, and only the sizes that it declares.

// probeValues plans a probe for each form of values.
func (p *prober) probeValues() {
	s := p.calm()
	s.Values = string(valueform.Empty)
	s.Keys = 20 // Some are then read while they are absent, which must not look like an empty value.
	s.WriteOnce = 0.5
	if p.world().StateMachines || p.pins(catalogue.ValuesFlag) || s.Validate() != nil {
		return
	}

	p.probeForm(s, valueform.Empty, "empty values", whyNotIntact)
	p.probeForm(s, valueform.Control, "control characters", whyNotIntact)

	// A store for texts may serve any bytes from memory, and then save them as JSON, so a probe cannot recognize it.
	setting, _ := s.Subject.Setting(s.Setting) // the spec is valid
	if setting.BinaryValues {
		p.probeForm(s, valueform.Binary, "binary values", whyPromiseIsUntested)
	}

	if maxValueSize(&s) > 0 {
		p.probeLargeValue()
	}

	const declareBinary = "if the store keeps bytes that are not UTF-8, add `binary-values: true`"
	switch sized := maxValueSize(&s) > 0; {
	case !sized && !setting.BinaryValues:
		p.lacks("large or binary values", "the subject declares no max-value-size ("+declareBinary+" too)")
	case !sized:
		p.lacks("large values", "the subject declares no max-value-size")
	case !setting.BinaryValues:
		p.lacks("binary values", "the subject does not promise them ("+declareBinary+")")
	}
}

func (p *prober) probeForm(s experiment.Spec, form valueform.Form, feature string, why func(*Result) string) {
	s.Values = string(form)
	s.NotesPanics = true
	entry := probeEntry(s.Values+"-probe", feature, "Clients write and read "+feature+", without faults.")
	lacking := func(r *Result) ledger.Excuse { return excuseIf(ledger.UnusualValues, why(r)) }
	defect := func(out *trial.Outcome) string { return defectOfWrites(out, feature, writesOf(form)) }
	learn := func(r *Result) {
		if p.has(feature, r) {
			p.can.values = append(p.can.values, s.Values)
		}
	}
	p.add(Run{Spec: s, Entry: entry, lacking: lacking, defect: defect, Learn: learn})
}

// writesOf selects the writes of a probe that have its form.
func writesOf(form valueform.Form) func(history.Op) bool {
	return func(op history.Op) bool { return op.F == history.Write && (op.Arg == 0 || form != valueform.Empty) }
}

// probeLargeValue writes one value of the declared size. Under faults, a write without a reply may be legitimate.
func (p *prober) probeLargeValue() {
	const patience = 10 // A write that is only slow must not look like a hang.

	s := p.calm()
	s.LargeValues = 1
	s.OpTimeout *= patience
	s.Claims = []checkers.Claim{checkers.NoCrash}
	s.NotesPanics = true
	if p.pins("large-values") || s.Validate() != nil {
		return
	}

	learn := func(*Result) {} // If the store refuses the value, the scenario with large values reports that.
	entry := probeEntry("large-probe", "large values", "A client writes a value of the declared size, without faults.")
	p.addChecking(Run{Spec: s, Entry: entry, defect: defectOfLargeWrites, Learn: learn})
}

// whyPromiseIsUntested is whyNotIntact for a form that the subject promises to keep, so a violation counts.
func whyPromiseIsUntested(r *Result) string {
	if len(r.Findings) > 0 {
		return ""
	}
	return whyNotIntact(r)
}

// whyNotIntact returns "" unless a store has refused or changed the values of a probe, and has done nothing else wrong.
func whyNotIntact(r *Result) string {
	changed := "the store or its client changes " + r.Spec.Values + " values even without faults"
	if _, failedStart := errors.AsType[*harness.StartError](r.Err); r.Err != nil && !failedStart {
		return "the client failed on " + r.Spec.Values + " values"
	}
	if r.Err != nil {
		return ""
	}

	run := r.Outcome.Run
	unusual := writesOf(valueform.Form(r.Spec.Values))
	writes := xslices.Filter(run.History.Ops, unusual)
	tried := xslices.Count(sinceFirstServed(run), unusual)
	accepted := xslices.Count(writes, isServed)
	if cannotReturn(r, writes) {
		return "the store or its client cannot return " + r.Spec.Values + " values even without faults"
	}
	if hangsOn(run, unusual) || !refusesOnly(r, unusual) {
		return ""
	}

	switch {
	case accepted == 0, len(r.Findings) == 0 && 2*accepted <= tried:
		return "the store did not accept " + r.Spec.Values + " values in a run without faults"
	case r.Verdict(checkers.Recovers) == checkers.Broken: // It has accepted such values, and then stopped doing so.
		return ""
	case !run.Account.ValueForms && len(r.Findings) == 0:
		return "the client stores only numbers (one from package kv does not)"
	case garbles(run), drops(r, writes):
		return changed
	}
	return ""
}

// cannotReturn reports whether nothing has failed but the reads of some values, each with a reply. A server does that if
// it does not escape them, for example. writes are those of the unusual values.
func cannotReturn(r *Result, writes []history.Op) bool {
	run := r.Outcome.Run
	readsSuchValue := func(op history.Op) bool {
		precedes := func(write history.Op) bool { return write.Key == op.Key && write.Call < op.Return }
		return op.F == history.Read && ledger.Answered(run, op) && slices.ContainsFunc(writes, precedes)
	}

	if run.Account.FinalReadsHung || !refusesOnly(r, readsSuchValue) {
		return false
	}

	failed := slices.DeleteFunc(ledger.LastCalls(run), isServed)
	return xslices.Count(failed, readsSuchValue) >= ledger.FewestCalls || hasUnreadableKey(run)
}

// garbles reports whether a probe has seen a value that nobody wrote. The load reads no key that has the empty value,
// so 0 is an absent key that looks empty.
func garbles(run *harness.Result) bool {
	misread := func(op history.Op) bool {
		return op.F == history.Read && op.Outcome == history.OK && (op.Out == history.Garbage || op.Out == 0)
	}
	return slices.ContainsFunc(run.History.Ops, misread) ||
		slices.ContainsFunc(finalStates(run), func(x harness.Replica) bool { return x.Garbled() })
}

// drops reports whether the findings of a probe are about values that the store never keeps, as if it took the empty
// value for a delete. writes are those of the unusual values.
func drops(r *Result, writes []history.Op) bool {
	run := r.Outcome.Run
	written := func(v history.Value) bool {
		return slices.ContainsFunc(writes, func(op history.Op) bool { return op.Arg == v })
	}
	wasRead := func(op history.Op) bool { return op.F == history.Read && op.Outcome == history.OK && written(op.Out) }
	isKept := func(x harness.Replica) bool {
		return x.Present && ((x.Values == nil && written(x.Value)) || slices.ContainsFunc(x.Values, written))
	}
	if len(r.Findings) == 0 || slices.ContainsFunc(run.History.Ops, wasRead) || slices.ContainsFunc(finalStates(run), isKept) {
		return false
	}

	onOtherKey := func(i int) bool {
		return !slices.ContainsFunc(writes, func(op history.Op) bool { return op.Key == run.History.Ops[i].Key })
	}
	return !slices.ContainsFunc(r.Findings, func(f ledger.Finding) bool {
		return slices.ContainsFunc(r.Outcome.Result(f.Claim).Ops, onOtherKey)
	})
}

// finalStates returns what the replicas had at the end of a run, and what clients then read.
func finalStates(run *harness.Result) []harness.Replica {
	return slices.Concat(slices.Concat(run.Replicas...), slices.Concat(run.FinalReads...))
}

// intactForms returns a value of --values with the forms that the probes have found, in a fixed order.
func (a *fitter) intactForms() string {
	return strings.Join(slices.Sorted(slices.Values(a.know(Details).values)), ",")
}

// mayTakeDeletesForWrites reports whether a run with the intact forms cannot have deletes. A server that stores the
// empty body of any request seems to delete keys, except where an empty value differs from an absent one.
func (a *fitter) mayTakeDeletesForWrites() bool {
	return guessesDeletes(a.Spec.Subject) && slices.Contains(a.know(Details).values, string(valueform.Empty))
}

// largeBytes bounds the large values of an aimed run, because simulating a server's copies of them is slow.
const largeBytes = 6 << 20

// affordableLargeValues reduces the number of large values of a run. It keeps a few, however large they are.
func affordableLargeValues(s *experiment.Spec) int {
	return min(s.LargeValues, max(2, largeBytes/max(1, maxValueSize(s))))
}

// maxValueSize returns the size limit that a subject declares, or 0.
func maxValueSize(s *experiment.Spec) int {
	d, _ := s.Deployed() // An invalid spec is rejected later.
	return experiment.MaxValueSize(d.System)
}
