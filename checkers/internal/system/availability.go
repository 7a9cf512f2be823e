package system

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Availability is how a store served in one phase.
type Availability struct {
	Phase string `json:"phase"`
	Node  int    `json:"node"` // -1: all nodes together
	OK    int    `json:"ok"`
	Fail  int    `json:"fail"`
	Info  int    `json:"info"`
	// Latencies of ok operations, from call to return (nearest rank); zero
	// when there were none.
	P50 time.Duration `json:"p50"`
	P95 time.Duration `json:"p95"`
	P99 time.Duration `json:"p99"`
	Max time.Duration `json:"max"`
}

// Total is how many operations were called.
func (a Availability) Total() int { return a.OK + a.Fail + a.Info }

// Ratio is the part of the operations that were ok, 0 to 1; 0 when there were
// none. A compare-and-set that failed because it saw another value was served
// and counts as ok.
func (a Availability) Ratio() float64 {
	if a.Total() == 0 {
		return 0
	}
	return float64(a.OK) / float64(a.Total())
}

// phasesOf returns the phases of a history; one without phases is one phase.
func phasesOf(h *history.History) []history.Phase {
	if len(h.Phases) > 0 {
		return h.Phases
	}
	return []history.Phase{{Name: "all", Start: view.Beginning, End: history.Never}}
}

// phaseAt returns the phase of an operation called at t: the last one that has
// started. -1 is before the first.
func phaseAt(phases []history.Phase, t int64) int {
	for i := len(phases) - 1; i >= 0; i-- {
		if t >= phases[i].Start {
			return i
		}
	}
	return -1
}

// AvailabilityByPhase counts operations and measures latencies by the phase
// they were called in: a row a phase, in order, and with byNode a row for each
// node (ascending) below each.
func AvailabilityByPhase(h *history.History, byNode bool) []Availability {
	phases := phasesOf(h)
	nodes := []int{-1}
	if byNode {
		nodes = append(nodes, nodesOf(h)...)
	}
	place := make(map[int]int, len(nodes))
	for i, n := range nodes {
		place[n] = i
	}
	rows := make([]Availability, len(phases)*len(nodes))
	latencies := make([][]int64, len(rows))
	for p := range phases {
		for n, node := range nodes {
			rows[p*len(nodes)+n] = Availability{Phase: phases[p].Name, Node: node}
		}
	}
	for i := range h.Ops {
		o := &h.Ops[i]
		p := phaseAt(phases, o.Call)
		if p < 0 || h.Cut != nil && o.Return == history.Never { // how it ended is not in the file
			continue
		}
		add := func(row int) { latencies[row] = rows[row].add(o, latencies[row]) }
		add(p * len(nodes))
		if n, known := place[int(o.Node)]; known && n > 0 {
			add(p*len(nodes) + n)
		}
	}
	for i, l := range latencies {
		rows[i].measure(l)
	}
	return rows
}

// AvailabilityOf counts the operations that a function says yes to, and measures
// their latencies. The row is of no phase and no node.
func AvailabilityOf(h *history.History, counts func(*history.Op) bool) Availability {
	row := Availability{Node: -1}
	var latencies []int64
	for i := range h.Ops {
		if o := &h.Ops[i]; counts(o) {
			latencies = row.add(o, latencies)
		}
	}
	row.measure(latencies)
	return row
}

// add counts an operation, and its latency if it was served.
func (a *Availability) add(o *history.Op, latencies []int64) []int64 {
	switch {
	case o.Served():
		a.OK++
		return append(latencies, o.Return-o.Call)
	case o.Outcome == history.Fail:
		a.Fail++
	default:
		a.Info++
	}
	return latencies
}

// measure sets the quantiles of the latencies, which it sorts.
func (a *Availability) measure(l []int64) {
	sortLatencies(l)
	a.P50, a.P95, a.P99, a.Max = quantile(l, 0.5), quantile(l, 0.95), quantile(l, 0.99), quantile(l, 1)
}

// quantile is the nearest-rank quantile of ascending values.
func quantile(sorted []int64, q float64) time.Duration {
	if len(sorted) == 0 {
		return 0
	}
	rank := int(math.Ceil(q * float64(len(sorted))))
	return time.Duration(sorted[min(max(rank, 1), len(sorted))-1])
}

// nodesIn lists the nodes that belonged to the cluster at the end, ascending: as the
// run's account says, or else as far as replicas and clients show them.
func nodesIn(in verdict.Input) []int {
	switch {
	case in.Account != nil && len(in.Account.Members) > 0:
		return in.Account.Members
	case in.Members != nil:
		return in.Members
	}
	nodes := nodesOf(in.History)
	for n := range in.Replicas {
		nodes = append(nodes, n)
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// servingIn returns those of [nodesIn] that serve clients.
func servingIn(in verdict.Input) []int {
	if in.Account == nil {
		return nodesIn(in)
	}
	return harness.Serving(in.Account.Roles, nodesIn(in))
}

// serverOf returns the node that served an operation: the one that its client reported, or else
// the client's own.
func serverOf(o *history.Op) int {
	if node, known := o.Server(); known {
		return node
	}
	return int(o.Node)
}

// nodesOf lists the nodes that clients talked to, ascending.
func nodesOf(h *history.History) []int {
	var nodes []int
	seen := make(map[int16]bool)
	for i := range h.Ops {
		if n := h.Ops[i].Node; n >= 0 && !seen[n] {
			seen[n] = true
			nodes = append(nodes, int(n))
		}
	}
	slices.Sort(nodes)
	return nodes
}

// AvailabilityOptions say what availability is expected.
type AvailabilityOptions struct {
	// MinRatio is the least part of a phase's operations that must be ok,
	// by phase name; for phases that are not in it Default counts. N, R, W
	// and the faults predict it: with f of N replicas out of reach writes
	// succeed while N - f >= W, and reads while N - f >= R.
	MinRatio map[string]float64
	// Default is 0.95 when zero.
	Default float64
	// MinOps is how many operations a phase must have for a verdict; 10
	// when zero.
	MinOps int
}

// AvailableWith judges whether operations succeed in every phase as often as
// expected. A request that was not served does not count if a fault had stopped its node, or cut it off from the clients.
func AvailableWith(opts AvailabilityOptions) verdict.Checker {
	if opts.Default == 0 {
		opts.Default = 0.95
	}
	if opts.MinOps == 0 {
		opts.MinOps = 10
	}
	check := func(in verdict.Input, _ verdict.Budget) verdict.Result {
		res, fit := view.Answer(verdict.Available, in.History)
		if !fit {
			return res
		}
		text, few := "", ""
		brokenPhase := ""
		lowest := 1.0
		phases := phasesOf(in.History)
		running := atRunningNodes(in)
		for i, row := range AvailabilityByPhase(running, false) {
			want, given := opts.MinRatio[row.Phase]
			if !given {
				want = opts.Default
			}
			res.Checked += row.Total()
			if in.History.Cut != nil && phases[i].End == history.Never {
				few = fmt.Sprintf("the history ends in phase %q", row.Phase)
				continue
			}
			if row.Total() < opts.MinOps {
				if few == "" {
					few = fmt.Sprintf("only %s in phase %q, fewer than %d", textfmt.Plural(row.Total(), "operation"), row.Phase, opts.MinOps)
				}
				continue
			}
			if row.Ratio() < want {
				res.Violations++
				if res.Violations == 1 {
					brokenPhase = row.Phase
					res.Reason = fmt.Sprintf("in phase %q %s of %s operations were ok, but at least %s was expected", row.Phase, percent(row.Ratio()), textfmt.Count(row.Total()), percent(want))
				}
			}
			lowest = min(lowest, row.Ratio())
			if text != "" {
				text += ", "
			}
			text += fmt.Sprintf("%s %s", row.Phase, percent(row.Ratio()))
		}
		impatient := ""
		if res.Violations > 0 {
			impatient = impatience(in)
		}
		switch {
		case impatient != "":
			res.Violations, res.Code, res.Reason = 0, code.ShortTimeout, impatient
		case res.Violations > 0:
			res.Verdict, res.Code = verdict.Broken, code.Unavailable
			res.Phase = brokenPhase
		case few != "":
			res.Code, res.Reason = code.NoEvidence, few
		default:
			res.Verdict = verdict.Held
			res.Reason = "ok by phase: " + text
			if in.Account != nil && len(in.History.Faults) == 0 { // The phases of such a run do not differ.
				res.Reason = percent(lowest) + " of the operations were ok in the worst phase"
			}
			if excused := len(in.History.Ops) - len(running.Ops); excused > 0 {
				res.Reason += "; without " + textfmt.Plural(excused, "request") + " to stopped or unreachable nodes"
			}
		}
		return res
	}
	return unlessLatencySpiked(unlessCallsWereDelayed(check))
}

// percent prints a ratio; it rounds down, so that 100 % means all.
func percent(r float64) string {
	return fmt.Sprintf("%.1f %%", math.Floor(r*1000)/10)
}

// patience is how many times as long as an operation usually takes clients have to wait for
// one. Those that give up sooner miss many answers, however well they are served.
const patience = 5

// impatience says that clients gave up too soon, so that operations which were not served
// accuse nobody; "" if they did not, or if that is not known.
func impatience(in verdict.Input) string {
	if in.Account == nil || in.Account.OpTimeout == 0 {
		return ""
	}
	limit, usual := int64(in.Account.OpTimeout), usualLatency(in.History)
	if limit >= patience*usual {
		return ""
	}
	return fmt.Sprintf("the operation timeout of %s is too short: half of the served operations took longer than %s; use a longer --op-timeout", view.Span(limit), view.Span(usual))
}

// usualLatency is the median of what operations took that were served.
func usualLatency(h *history.History) int64 {
	took := make([]int64, 0, len(h.Ops))
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Served() {
			took = append(took, o.Return-o.Call)
		}
	}
	if len(took) == 0 {
		return 0
	}
	sortLatencies(took)
	return took[len(took)/2]
}

// kindsOf lists the functions that occur, ascending.
func kindsOf(h *history.History) []history.F {
	var seen [256]bool
	for i := range h.Ops {
		seen[h.Ops[i].F] = true
	}
	var kinds []history.F
	for f, yes := range seen {
		if yes {
			kinds = append(kinds, history.F(f))
		}
	}
	return kinds
}
