package planner

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/domain/valueform"
	"github.com/assay-chaos/assay/internal/run/experiment"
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

func (p *prober) probeForm(s experiment.Spec, form valueform.Form, feature string, unsupported func(*Result) string) {
	s.Values = string(form)
	entry := probeEntry(s.Values+"-probe", feature, "Clients write and read "+feature+", without faults.")
	learn := func(r *Result) {
		if p.has(feature, r) {
			p.can.values = append(p.can.values, s.Values)
		}
	}
	p.add(Run{Spec: s, Entry: entry, unsupported: unsupported, Learn: learn})
}

// whyPromiseIsUntested is whyNotIntact for a form that the subject promises to keep, so a violation counts.
func whyPromiseIsUntested(r *Result) string {
	if len(r.Findings) > 0 {
		return ""
	}
	return whyNotIntact(r)
}

// whyNotIntact returns "" if a store has accepted the values of a probe, and returned them unchanged.
func whyNotIntact(r *Result) string {
	obstacle := "the store or its client changes them even without faults " +
		"(see run --nemesis none --values " + r.Spec.Values + ")"
	if r.Err != nil || len(r.Findings) > 0 {
		return obstacle
	}

	run := r.Outcome.Run
	if !run.Account.ValueForms {
		return "the client stores only numbers (one from package kv does not)"
	}

	balance := 0 // of the acknowledged writes over the others
	for _, op := range run.History.Ops {
		unusual := op.F == history.Write && (op.Arg == 0 || r.Spec.Values != string(valueform.Empty))
		switch {
		case op.F == history.Read && op.Outcome == history.OK && (op.Out == history.Garbage || op.Out == 0):
			return obstacle
		case unusual && op.Outcome == history.OK:
			balance++
		case unusual:
			balance--
		}
	}

	if balance <= 0 {
		return "the store did not accept them in a run without faults"
	}
	if slices.ContainsFunc(slices.Concat(run.Replicas...), func(x harness.Replica) bool { return x.Garbled() }) {
		return obstacle
	}
	return ""
}

// intactForms returns a value of --values with the forms that the probes have found, in a fixed order.
func (a *fitter) intactForms() string {
	return strings.Join(slices.Sorted(slices.Values(a.learned(forms).values)), ",")
}

// mayTakeDeletesForWrites reports whether a run with the intact forms cannot have deletes. A server that stores the
// empty body of any request seems to delete keys, except where an empty value differs from an absent one.
func (a *fitter) mayTakeDeletesForWrites() bool {
	return guessesDeletes(a.Spec.Subject) && slices.Contains(a.learned(forms).values, string(valueform.Empty))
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
