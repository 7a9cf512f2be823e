package timeline

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/results/rundir"
)

// maxEvidence is how many characters of a fault's evidence an entry has.
const maxEvidence = 300

// eventsOf returns all entries that are not logs, in order of time.
func eventsOf(run *rundir.Run, violations []Violation) []Entry {
	var all []Entry
	if h := run.History; h != nil {
		for _, p := range h.Phases {
			all = append(all, Entry{At: p.Start, Kind: Phase, Node: -1, Text: fmt.Sprintf("phase %q begins", p.Name)})
		}
		for i := range h.Faults {
			all = append(all, faultEvents(&h.Faults[i])...)
		}
		for _, v := range violations {
			all = append(all, stepEvents(h, v)...)
			if m := violation.Locate(h, run.Account, v.Result); m.Evidence == violation.Watched {
				text := fmt.Sprintf("%s is broken: %s", v.Result.Claim, v.Result.Detail)
				all = append(all, Entry{At: m.At, Kind: Broken, Node: -1, Claim: v.Result.Claim, Text: text})
			}
		}
		if len(h.Phases) > 0 && h.Cut == nil {
			all = append(all, Entry{At: h.End(), Kind: Phase, Node: -1, Text: "the load ends"})
		}
	}
	if run.Account != nil {
		all = append(all, nodeEvents(run.Account)...)
	}
	all = slices.DeleteFunc(all, func(e Entry) bool { return e.At == history.Never })
	for i := range all {
		all[i].Text = textfmt.Printable(all[i].Text)
	}
	slices.SortStableFunc(all, byTime)
	return all
}

func faultEvents(f *history.Fault) []Entry {
	nodes, name := affected(f), fmt.Sprintf("%s #%d", f.Kind, f.ID)
	all := []Entry{{At: f.Start, Kind: Fault, Node: -1, Nodes: nodes, Text: optext.FaultName(f) + " begins"}}
	if f.Effect.Evidence != "" {
		result := " took effect: "
		if !f.Effect.OK {
			result = " was not verified to take effect: "
		}
		all = append(all, Entry{At: max(f.Start, f.Effect.At), Kind: Fault, Node: -1, Nodes: nodes,
			Confirms: f.Effect.OK, Text: name + result + textfmt.Clip(f.Effect.Evidence, maxEvidence)})
	}
	end := " is healed"
	if !f.Recovery.OK {
		end = " ends, but was not verified to heal"
	}
	return append(all, Entry{At: f.End, Kind: Heal, Node: -1, Nodes: nodes, Text: optext.FaultName(f) + end})
}

// affected returns the nodes that a fault acts on, or whose links it acts on.
func affected(f *history.Fault) []int {
	nodes, links := slices.Clone(f.Nodes), f.Impaired
	if f.Partition != nil {
		links = slices.Concat(links, f.Partition.Links)
	}
	for _, l := range links {
		nodes = append(nodes, l.From, l.To)
	}
	return slices.DeleteFunc(xslices.SortedSet(nodes), func(n int) bool { return n < 0 })
}

func stepEvents(h *history.History, v Violation) (all []Entry) {
	for _, s := range v.Steps {
		o := &h.Ops[s.Op]
		begin := Entry{At: o.Call, Kind: Step, Node: max(-1, int(o.Node)), Claim: v.Result.Claim, Step: s.Number}
		end := begin
		begin.Text = fmt.Sprintf("step %d begins: %s", s.Number, s.Text)
		end.At, end.Text = o.Return, fmt.Sprintf("step %d ends", s.Number)
		all = append(all, begin, end)
	}
	return all
}

func nodeEvents(a *harness.Account) (all []Entry) {
	for _, c := range a.Crashes {
		text := fmt.Sprintf("node %d %s", c.Node, c.How)
		if c.Excused() {
			text += ", because of a fault"
		}
		all = append(all, Entry{At: c.At, Kind: Crash, Node: c.Node, Text: text})
	}
	for _, r := range a.Rejoins {
		text := fmt.Sprintf("node %d restarted after fault #%d and is ready", r.Node, r.Fault)
		if r.Error != "" {
			text = fmt.Sprintf("node %d restarted after fault #%d and did not become ready: %s",
				r.Node, r.Fault, textfmt.Clip(r.Error, maxEvidence))
		}
		all = append(all, Entry{At: r.To, Kind: Restart, Node: r.Node, Text: text})
	}
	for _, l := range a.Losses {
		all = append(all, Entry{At: l.At, Kind: Loss, Node: -1, Text: l.What})
	}
	return all
}

// ActiveAt returns the faults that act on a node, or on its links, at a time.
func ActiveAt(h *history.History, at int64, node int) (faults []*history.Fault) {
	for i := range h.Faults {
		f := &h.Faults[i]
		if nodes := affected(f); f.Start <= at && at < f.End && (len(nodes) == 0 || slices.Contains(nodes, node)) {
			faults = append(faults, f)
		}
	}
	return faults
}

// Active returns the faults that began before a filter's window, are still active at its start,
// and affect the selected nodes.
func (t *Timeline) Active(f Filter) (faults []*history.Fault) {
	if t.run.History == nil {
		return nil
	}
	for i := range t.run.History.Faults {
		x := &t.run.History.Faults[i]
		if x.Start < f.From && x.End >= f.From && f.hasEvent(&Entry{At: f.From, Node: -1, Nodes: affected(x)}) {
			faults = append(faults, x)
		}
	}
	return faults
}
