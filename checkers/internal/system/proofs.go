package system

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// kindOfFault is what a run can rest on of one kind of fault, or of a variant or entry that was
// asked for by name.
type kindOfFault struct {
	kind          string
	asked, proved int
	idle          int      // of those asked; see harness.PlannedFault.Idle
	why           string   // the first that was not proved is not
	masks         []string // how each masked one of those proved was masked
	partial       bool     // it counts only as a whole, and a part is missing
}

// mostlyProved reports whether a run can rest on a kind. One that hardly happened proves
// nothing: whatever holds then, holds without it. Idle faults are left out, but at least one
// fault must be verified.
func (k *kindOfFault) mostlyProved() bool { return !k.partial && 2*k.proved > k.asked-k.idle }

// anyProved reports whether the kind was tested at all.
func (k *kindOfFault) anyProved() bool { return !k.partial && k.proved > 0 }

// injected is what the faults of a run were, held against what was asked for.
type injected struct {
	kinds   []kindOfFault
	missed  []string // faults whose nodes clients left out
	outside string   // see dataOutside
	all     int
}

func (i *injected) of(kind string) *kindOfFault {
	for n := range i.kinds {
		if i.kinds[n].kind == kind {
			return &i.kinds[n]
		}
	}
	i.kinds = append(i.kinds, kindOfFault{kind: kind})
	return &i.kinds[len(i.kinds)-1]
}

// count adds a fault that was proved if nothing speaks against it.
func (i *injected) count(kind, why string) {
	k := i.of(kind)
	k.asked++
	if why == "" {
		k.proved++
	} else if k.why == "" {
		k.why = why
	}
}

// injectedIn looks at every fault that happened, and at those that were asked for
// and never did. Kinds are those of the command, one entry for each time a kind was
// named.
func injectedIn(in verdict.Input, busy activity, kinds []string) *injected {
	found := &injected{all: len(in.History.Faults), outside: dataOutside(in.Account)}
	h, lasts := in.History, provesLasting(in)
	phase := faultPhase(h)
	plan, clients := planOf(in, phase.Start), askedIn(in)
	disks := diskEvidence{in: in, missed: map[int]string{}}
	happened := map[string]int{} // by kind, and by variant too
	count := func(kind string, asked harness.PlannedFault, why string) *kindOfFault {
		if asked.AfterOutage { // it does not stand in for a requested action
			found.count(asked.Entry, why)
			return found.of(asked.Entry)
		}
		happened[kind]++
		if named := kind + ":" + asked.Variant; slices.Contains(kinds, named) {
			happened[named]++
			kind = named
		}
		kind = cmp.Or(asked.Entry, kind)
		found.count(kind, why)
		if asked.Idle {
			found.of(kind).idle++
		}
		return found.of(kind)
	}
	var upgraded []int
	for n := range h.Faults {
		f := &h.Faults[n]
		why := unproved(f, lasts)
		asked, known := plan.take(f)
		asked.Idle = asked.Idle && (f.Effect.OK || asked.Traits.Any(harness.AtSite)) && !f.InForce.OK && f.Recovery.OK
		underLoad := !asked.Traits.Any(harness.AtBoot) && !scripted(in)
		if why == "" && known && underLoad {
			why = outOfTime(f, asked, phase)
		}
		if why == "" {
			why = disks.unreached(f)
		}
		if why == "" && asked.Traits.Any(harness.Upgrades) {
			why = notRejoined(in.Account, f)
		}
		felt := withAftermath(*f, in.Account.Traits(f))
		if why == "" && underLoad && !busy.during(felt.Start, felt.End) {
			why = "was active while no operation was in flight"
		}
		if missed := clients.missed(&felt); missed != "" {
			found.missed = append(found.missed, fmt.Sprintf("fault %d (%s %s) %s", f.ID, f.Kind, f.Detail, missed))
		}
		if why != "" {
			why = fmt.Sprintf("fault %d (%s %s) %s", f.ID, f.Kind, f.Detail, why)
		}
		if why == "" && asked.Traits.Any(harness.Upgrades) {
			upgraded = append(upgraded, f.Nodes...)
		}

		kind := count(f.Kind, asked, why)
		// One fault that was not masked suffices for its kind.
		if why != "" || !underLoad || len(kind.masks) < kind.proved-1 {
			continue
		}
		if mask := maskOf(in, f); mask != "" {
			kind.masks = append(kind.masks, fmt.Sprintf("fault %d (%s %s) was masked: %s", f.ID, f.Kind, f.Detail, mask))
		}
	}
	for _, p := range plan {
		count(p.Kind, p, fmt.Sprintf("a fault (%s %s) was scheduled at %s of the fault phase, but never began", p.Kind, p.Detail, view.Span(int64(p.At))))
	}
	found.countAbsent(in.Account, kinds, happened)
	found.demandUpgraded(in.Account, upgraded)
	return found
}

// notRejoined says why a node that a fault restarted never became ready, or "".
func notRejoined(a *harness.Account, f *history.Fault) string {
	for _, j := range a.Rejoins {
		if j.Fault == f.ID && j.To == history.Never {
			return fmt.Sprintf("restarted node %d, which %s", j.Node, j.Error)
		}
	}
	return ""
}

// demandUpgraded marks an upgrade as partial unless it reached every member that has a next version.
func (i *injected) demandUpgraded(a *harness.Account, upgraded []int) {
	if a == nil {
		return
	}
	first := slices.IndexFunc(a.Planned, func(p harness.PlannedFault) bool { return p.Traits.Any(harness.Upgrades) })
	left := slices.DeleteFunc(slices.Clone(a.Upgradable), func(n int) bool {
		return slices.Contains(upgraded, n) || !slices.Contains(a.Members, n)
	})
	if first >= 0 && len(left) > 0 {
		k := i.of(a.Planned[first].Kind)
		k.partial, k.why = true, strings.TrimSuffix("the upgrade did not reach "+nodesText(left)+": "+k.why, ": ")
	}
}

// withAftermath returns a fault with the end of the time in which clients can meet it. A kill
// that was meant to be short may fit between two operations: what it tests is the new process.
func withAftermath(f history.Fault, traits harness.Traits) history.Fault {
	if traits.Any(harness.Brief) && f.End != history.Never {
		f.End += int64(time.Second)
	}
	return f
}

// countAbsent adds a fault for each entry of kinds that is left without an episode.
func (i *injected) countAbsent(a *harness.Account, kinds []string, happened map[string]int) {
	asked := map[string]int{}
	for _, entry := range kinds {
		kind, _, named := strings.Cut(entry, ":")
		asked[kind]++
		if named && a != nil { // a history alone does not tell variants
			if asked[entry]++; happened[entry] < asked[entry] {
				kind = entry
			}
		}
		if happened[kind] < asked[kind] {
			why := fmt.Sprintf("%s requested, but %d injected", textfmt.Plural(asked[kind], kind+" fault"), happened[kind])
			if a != nil && a.Interrupted {
				why += " before the run was interrupted"
			}
			i.count(kind, why)
		}
	}
}

// provesLasting reports whether the faults of a history were observed a second time,
// before they were healed. Older histories, and those of other tools, know one
// proof only.
func provesLasting(in verdict.Input) bool {
	return in.Account != nil || slices.ContainsFunc(in.History.Faults, func(f history.Fault) bool { return f.InForce != history.Proof{} })
}

// unproved says what was not seen of a fault, "" if everything was.
func unproved(f *history.Fault, lasts bool) string {
	switch {
	case !f.Effect.OK:
		return "was not verified to take effect: " + view.Evidence(f.Effect)
	case lasts && !f.InForce.OK:
		return "was not verified to stay active until it was healed: " + view.Evidence(f.InForce)
	case !f.Recovery.OK:
		return "was not verified to be healed: " + view.Evidence(f.Recovery)
	}
	return ""
}

// outOfTime compares when a fault was in force with when it should have been. It may
// begin late, because it had to wait for another one. It lasted until it was last seen in
// force: nobody knows of what came between that and its healing. The phase of the faults
// ends when all are healed.
func outOfTime(f *history.Fault, asked harness.PlannedFault, phase history.Phase) string {
	if phase.Start == history.Never {
		return ""
	}
	missing := phase.Start + int64(asked.At+asked.Late+asked.For) - min(f.InForce.At, f.End)
	switch {
	case 10*missing > int64(asked.For):
		return fmt.Sprintf("was not observed for the last %s of the requested %s", view.Span(missing), view.Span(int64(asked.For)))
	case f.End > phase.End:
		return fmt.Sprintf("was healed %s after the fault phase", view.Span(f.End-phase.End))
	}
	return ""
}

// faultPhase returns the phase of the faults; one that never begins if there was none.
func faultPhase(h *history.History) history.Phase {
	for _, p := range h.Phases {
		if p.Name == history.PhaseFaults {
			return p
		}
	}
	return history.Phase{Start: history.Never, End: history.Never}
}

// plan is the faults that were asked for and have not been found yet, by time.
type plan []harness.PlannedFault

// planOf returns what should have happened: of a run that ended before its time, what
// was due by then.
func planOf(in verdict.Input, begin int64) plan {
	if in.Account == nil {
		return nil
	}
	all := slices.Clone(in.Account.Planned)
	if !in.Account.Interrupted {
		return all
	}
	if begin == history.Never {
		return nil
	}
	end := begin // the clients stopped at the latest call: from then on faults were healed
	if n := len(in.History.Ops); n > 0 {
		end = max(begin, in.History.Ops[n-1].Call)
	}
	all = slices.DeleteFunc(all, func(p harness.PlannedFault) bool { return begin+int64(p.At+p.Late) >= end })
	for i := range all {
		all[i].For = min(all[i].For, time.Duration(end-begin)-all[i].At-all[i].Late)
	}
	return all
}

// take finds a fault in the plan, as it was asked for.
func (p *plan) take(f *history.Fault) (asked harness.PlannedFault, known bool) {
	i := slices.IndexFunc(*p, func(a harness.PlannedFault) bool { return a.ID != nil && *a.ID == f.ID })
	if i < 0 {
		return harness.PlannedFault{}, false
	}
	asked = (*p)[i]
	*p = slices.Delete(*p, i, i+1)
	return asked, true
}

// missing says which kinds the run cannot rest on, and why.
func (i *injected) missing(opts TestedOptions) []string {
	var why []string
	if i.outside != "" {
		why = append(why, i.outside)
	}
	// One may be missed by chance: whoever asks a node waits for other faults too.
	if n := len(i.missed); 2*n > i.all {
		why = append(why, fmt.Sprintf("clients skipped nodes in %s of %s: %s", textfmt.Count(n), textfmt.Plural(i.all, "fault"), i.missed[0]))
	}

	anyProved := slices.ContainsFunc(i.kinds, func(k kindOfFault) bool { return k.anyProved() })
	if opts.Sampled && anyProved {
		return why
	}

	for n := range i.kinds {
		k := &i.kinds[n]
		if k.mostlyProved() || (opts.OptionalActions && anyProved && k.kind == harness.ActionKind) {
			continue
		}

		reason := k.why
		if k.asked > 1 && !k.partial {
			reason = fmt.Sprintf("only %d of %s were verified, first %s",
				k.proved, textfmt.Plural(k.asked, k.kind+" fault"), k.why)
		}
		why = append(why, reason)
	}
	return why
}

// unverified returns the kinds, or the variants and entries that were named, without a verified fault.
func (i *injected) unverified() (names []string) {
	for _, k := range i.kinds {
		if !k.anyProved() {
			names = append(names, k.kind)
		}
	}
	return names
}

// masked returns the kinds whose verified faults were all masked, and a reason for each.
func (i *injected) masked() (names, reasons []string) {
	for _, k := range i.kinds {
		if k.anyProved() && len(k.masks) == k.proved {
			names = append(names, k.kind)
			reasons = append(reasons, k.masks[0])
		}
	}
	return names, reasons
}

// text says what a run rests on.
func (i *injected) text() string {
	asked, proved, why := 0, 0, ""
	var kinds []string
	for n := range i.kinds {
		k := &i.kinds[n]
		asked, proved = asked+k.asked, proved+k.proved
		kinds = append(kinds, fmt.Sprintf("%s %s", textfmt.Count(k.proved), k.kind))
		if why == "" {
			why = k.why
		}
	}
	switch {
	case asked == 0:
		return "no fault requested"
	case asked == proved:
		return textfmt.Plural(asked, "fault") + " that took effect and healed"
	}
	return fmt.Sprintf("based on %s that took effect and healed (%s), excluding %s more: %s",
		textfmt.Plural(proved, "fault"), strings.Join(kinds, ", "), textfmt.Count(asked-proved), why)
}
