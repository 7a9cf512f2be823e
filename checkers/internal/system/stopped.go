package system

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// A stop is a time in which a fault kept a node from running, or kept its clients from reaching it.
type stop struct {
	node     int
	from, to int64
}

// stopsIn returns the times in which nodes were killed, paused, starting again, or ended by a resource or disk fault.
// A node that crashes or fences itself was not stopped by a fault.
func stopsIn(in verdict.Input) (stops []stop) {
	for i := range in.History.Faults {
		f := &in.History.Faults[i]
		if !in.Account.Traits(f).Any(harness.Kills|harness.Pauses) || wasIdle(in.Account, f) {
			continue
		}
		for _, node := range f.Nodes {
			stops = append(stops, stop{node, f.Start, f.End})
		}
	}
	if in.Account == nil {
		return stops
	}

	for _, j := range in.Account.Rejoins {
		stops = append(stops, stop{j.Node, j.From, j.To})
	}
	for _, c := range in.Account.Crashes {
		if c.Damaged || c.DiskError != "" || c.OutOf != "" {
			stops = append(stops, stop{c.Node, c.At, restartAfter(in, c)})
		}
	}
	return stops
}

// unreachableIn returns the times in which a fault cut or impaired the clients' links to a node, or had removed the node
// from the cluster. No store can serve such requests.
func unreachableIn(in verdict.Input) (stops []stop) {
	for i := range in.History.Faults {
		f := &in.History.Faults[i]
		links := f.Impaired
		if f.Partition != nil {
			links = f.Partition.Links
		}
		for _, l := range xslices.Filter(links, history.Link.OfClients) {
			stops = append(stops, stop{max(l.From, l.To), f.Start, f.End})
		}

		if in.Account == nil || in.Account.Members == nil || !in.Account.Traits(f).Any(harness.RemovesNode) {
			continue
		}
		for _, node := range xslices.Without(f.Nodes, in.Account.Members...) {
			stops = append(stops, stop{node, f.Start, history.Never})
		}
	}
	return stops
}

func wasIdle(a *harness.Account, f *history.Fault) bool {
	return a != nil && slices.ContainsFunc(a.Planned, func(p harness.PlannedFault) bool {
		return p.ID != nil && *p.ID == f.ID && p.Idle
	})
}

// restartAfter returns when the node of a crash was started again, or history.Never.
func restartAfter(in verdict.Input, c harness.Crash) int64 {
	restart := history.Never
	if c.Damaged {
		return restart
	}

	for _, j := range in.Account.Rejoins {
		if j.Node == c.Node && j.From >= c.At {
			restart = min(restart, j.From)
		}
	}
	if restart != history.Never {
		return restart
	}

	// A system without a readiness check has no rejoins.
	for i := range in.History.Faults {
		f := &in.History.Faults[i]
		if f.End >= c.At && slices.Contains(f.Nodes, c.Node) && in.Account.Traits(f).Any(harness.Restarts) {
			restart = min(restart, f.End)
		}
	}
	return restart
}

// atRunningNodes returns the history without the unserved requests whose node was stopped or unreachable while they
// were pending.
func atRunningNodes(in verdict.Input) *history.History {
	stops := slices.Concat(stopsIn(in), unreachableIn(in))
	if len(stops) == 0 {
		return in.History
	}

	h := *in.History
	h.Ops = slices.DeleteFunc(slices.Clone(h.Ops), func(o history.Op) bool {
		end := o.Return
		if end == history.Never && in.Account != nil && in.Account.OpTimeout > 0 {
			end = o.Call + int64(in.Account.OpTimeout)
		}
		return !o.Served() && slices.ContainsFunc(stops, func(s stop) bool {
			return s.node == int(o.Node) && s.from <= end && o.Call <= s.to
		})
	})
	return &h
}
