package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/results/rundir"
)

// Telling describes one violation: its steps in order, and the faults around them.
type Telling struct {
	Result *checkers.Result
	// Key is the offending key's name; HasKey is false if there is none.
	Key    string
	HasKey bool
	// Steps are the operations. Sequence has them too, in order with the restarts that bear on a lost or returning
	// value, or with all faults of a shrunk run, which then has no Meanwhile, Earlier or Later.
	Steps, Sequence []Step
	More            int // operations that the told ones rest on, and that are not told
	// Meanwhile are the faults in force between the first and the last step.
	Meanwhile []string
	// Earlier are the other faults that precede the violation on the nodes involved. Later
	// are those of them that began after the last step, if the violation shows at the end of the run.
	Earlier, Later []string
	// Caveat warns against taking a listed power fault for the cause of wrong data. It may be "".
	Caveat string
	// Because are the orders that contradict each other, each in a sentence
	// with the numbers of the steps; Circle are the same for the diagram.
	Because []string
	Circle  []checkers.Precedence
	// Anomaly is what transactions did wrong, else nil. Because has its evidence.
	Anomaly *verdict.Anomaly
	// Plain reports that a step already explains the violation.
	Plain bool
	// Ending is what the replicas held of the key at the end, or how a process
	// ended, or what an anomaly is; "" if none is the point.
	Ending string
	// Frames are the innermost calls of a crash.
	Frames []string
	// Sent are the statements of the steps, by Step.Op, and FinalReads those that show the Ending.
	// Unsent says why some are missing.
	Sent       map[int][]Sent
	FinalReads []FinalRead
	Unsent     string

	faults  []*history.Fault // those that Sequence, Meanwhile, Earlier and Later describe
	summary string           // the anomaly in one clause, if a step or its definition shows it
	// backwards means that a stale read has missed only a write that was still in progress.
	backwards bool
}

// Step is one operation of a story.
type Step struct {
	Op   int    `json:"op"`   // place in History.Ops
	When string `json:"when"` // "1.204–1.209 s"
	Text string `json:"text"` // "client 3 read 7 through node 1, although …"
	// Number counts from 1. The faults of a shrunk run have numbers too, so those of its operations may have gaps.
	Number int `json:"number"`
}

// StepName is how text and pictures refer to step n, counted from 1. A bare number could be a process or a value.
func StepName(n int) string { return fmt.Sprintf("step %d", n) }

// Violation returns the steps of a broken result, and the orderings that contradict each other. Both are empty if
// no operations show the violation.
func Violation(run *rundir.Run, r *checkers.Result) (steps []Step, because []string) {
	const most = 1000
	t := Tell(run, r, most, 0)
	return t.Steps, t.Because
}

// Steps returns the operations that [Story] prints for a broken result.
func Steps(run *rundir.Run, r *checkers.Result) []Step { return Tell(run, r, mostStorySteps, 0).Steps }

// ViolationStory is [Violation] as plain text of the given width.
func ViolationStory(run *rundir.Run, r *checkers.Result, width int) string {
	b := text{width: width}
	storyViolation(&b, Tell(run, r, mostStorySteps, mostStoryFaults))
	return strings.TrimPrefix(b.String(), "\n")
}

// Tell describes a broken result, within limits on its steps and faults.
func Tell(run *rundir.Run, r *checkers.Result, mostSteps, mostFaults int) Telling {
	t := Telling{Result: r}
	claim, _ := checkers.Define(r.Claim)
	if claim.Told {
		t.Ending = textfmt.Printable(r.Reason)
	}
	if r.Claim == checkers.Linearizable && r.Code == staleRead && run.Verdicts != nil {
		fresh := checkers.ResultOf(run.Verdicts.Results, checkers.FreshReads)
		t.backwards = fresh.Claim != "" && fresh.Verdict == checkers.Held
	}
	h := run.History
	if h == nil {
		return t
	}
	if claim.Told {
		t.Frames = crashFrames(run.Account, r)
		t.addFaults(run, nil, mostFaults, clockDecimals)
		return t
	}
	if r.Key >= 0 && int(r.Key) < len(h.Keys) {
		t.Key, t.HasKey = h.Keys[r.Key], true
	}
	all := violation.Ops(h, r)
	if t.Anomaly = anomalyOf(h, r); t.Anomaly == nil && r.Rule == "" {
		t.Circle = checkers.Contradiction(h, all, run.Reading)
	}
	why := newClauses(run, all, len(r.Minimal) > 0)
	why.ruled = why.ruled || r.Rule != ""
	lost := why.lostInsertion(r)
	ops := t.selectOps(h, all, lost, mostSteps)
	why.told = ops
	t.More = len(all) - len(ops)
	shown := withLastDelete(run, r, ops)

	var times []int64
	for _, i := range shown {
		times = append(times, h.Ops[i].Call, h.Ops[i].Return)
	}
	decimals := DecimalsFor(times)
	withKeys := onSeveralKeys(h, ops)
	for _, i := range shown {
		s := tellStep(h, i, decimals, withKeys)
		if r.Claim == checkers.NoLostElements {
			s.Text += drainResult(h, i)
		}
		if clause := why.clause(&h.Ops[i]); clause != "" && t.Anomaly == nil {
			s.Text += clause
			t.Plain = true
			t.summary = fmt.Sprintf("client %d %s%s", h.Ops[i].Process, optext.DidAt(h, &h.Ops[i], ""),
				strings.Replace(clause, ", although ", ", but ", 1))
		} else if lost >= 0 {
			s.Text += why.presenceOf(lost, i)
		}
		t.Steps = append(t.Steps, s)
	}
	if t.Anomaly != nil {
		t.explainAnomaly()
	}
	t.addFaults(run, ops, mostFaults, decimals)
	if t.Anomaly == nil {
		t.explain(h)
	}

	if t.HasKey && ShowsAtEnd(r) {
		t.Ending = endStates(run, r.Key)
		if t.staleAtEnd() && run.Replicas != nil {
			t.Ending = finalReads(run, r.Key)
		}
	}
	t.addStatements(run)
	t.summary = cmp.Or(t.summary, t.summaryOfAll(h, ops))
	return t
}

// selectOps returns the operations of a counterexample that become steps. lost inserted a lost element, or is -1.
func (t *Telling) selectOps(h *history.History, all []int, lost, most int) []int {
	if len(all) <= most {
		return all
	}

	r := t.Result
	named := violation.Ops(h, &checkers.Result{Ops: r.Ops}) // the operations that matter, according to the checker
	ofElements := slices.ContainsFunc(named, func(i int) bool { return h.Ops[i].F == history.ReadAll })
	ops := mainSteps(all, t.Circle, most)
	switch {
	case len(named) > 0 && r.Lost > 0 && t.Anomaly == nil:
		return named[:min(len(named), most)] // The lost write precedes the final reads.
	case (r.Rule != "" || ofElements) && r.Claim != checkers.Linearizable && len(named) > 0 && len(named) <= most:
		return named
	case lost >= 0 && len(ops) == most && slices.Index(all, lost) < slices.Index(all, ops[0]):
		return append([]int{lost}, ops[1:]...)
	}
	return ops
}

// staleAtEnd reports whether a final read is the last step of the violation.
func (t *Telling) staleAtEnd() bool {
	return t.Result.By == checkers.NoLostWrites && t.Result.Lost == 0
}

// summaryOfAll summarizes a violation that no single step shows. It returns "" if the checker's reason is needed.
func (t *Telling) summaryOfAll(h *history.History, ops []int) string {
	r := t.Result
	if len(ops) == 0 {
		return ""
	}
	last := &h.Ops[ops[len(ops)-1]]
	if r.Lost > 0 && len(r.Ops) == 1 && slices.Contains(ops, r.Ops[0]) {
		last = &h.Ops[r.Ops[0]]
	}
	did := fmt.Sprintf("client %d %s", last.Process, optext.DidAt(h, last, ""))
	switch {
	case r.Lost > 0 && t.Ending != "" && len(r.Ops) == 1 && (last.F == history.Write || last.F == history.Delete):
		return did + ", but the write is missing at the end"
	case t.staleAtEnd() && t.Ending != "":
		return did + ", but a final read contradicts that"
	case r.Rule != "" && r.Lost == 0 && r.Claim != checkers.Converges && checkers.SeveralValues(h):
		return did + ", but " + textfmt.Printable(r.Rule)
	case len(t.Because) > 0 && r.Claim == checkers.Linearizable && r.Lost == 0 && t.HasKey:
		return fmt.Sprintf("%s, which contradicts %s", did, textfmt.Plural(len(ops)+t.More-1, "other operation"))
	}
	return ""
}

// NoOrder reports whether the claim is that one order explains the operations, and nothing
// shows why none does.
func (t *Telling) NoOrder() bool {
	claim, _ := checkers.Define(t.Result.Claim)
	return claim.Order && t.Result.Lost == 0 && !t.staleAtEnd() && len(t.Because) == 0 && len(t.Steps) > 1
}

// mainSteps selects the steps of a long counterexample: those of the cycle if they are few enough, or else the last
// ones.
func mainSteps(all []int, circle []checkers.Precedence, most int) []int {
	in := map[int]bool{}
	for _, o := range circle {
		in[o.Before], in[o.After] = true, true
		if o.Why == checkers.Replaced || o.Why == checkers.Hidden {
			in[o.Writer], in[o.Reader] = true, true
		}
	}
	delete(in, checkers.Initially)
	if len(in) == 0 || len(in) > most {
		return all[len(all)-most:]
	}
	return slices.DeleteFunc(slices.Clone(all), func(i int) bool { return !in[i] })
}

// extent is the time from the first call to the last known event of ops.
func extent(h *history.History, ops []int) (from, to int64) {
	from = history.Never
	for _, i := range ops {
		o := &h.Ops[i]
		from, to = min(from, o.Call), max(to, o.Call)
		if o.Return != history.Never {
			to = max(to, o.Return)
		}
	}
	return from, to
}

func tellStep(h *history.History, i int, decimals int, withKey bool) Step {
	o := &h.Ops[i]
	s := Step{Op: i, When: Between(o.Call, o.Return, decimals)}
	if h.Untimed {
		s.When = withoutUnit(o.Call, o.Return)
	}
	place := ""
	if withKey {
		place = " on key " + textfmt.Printable(textfmt.Clip(h.KeyName(o.Key), 20))
	}
	if o.Node >= 0 {
		place += " through node " + textfmt.Printable(h.NodeName(int(o.Node)))
	}
	s.Text = fmt.Sprintf("client %d %s", o.Process, optext.DidAt(h, o, place))
	if node, known := o.Server(); known && node != int(o.Node) {
		s.Text += ", served by node " + textfmt.Printable(h.NodeName(node))
	}
	if e := h.Error(o); e != "" {
		s.Text += " (" + textfmt.Clip(textfmt.Printable(e), 60) + ")"
	}
	return s
}

// Between writes a span of time, which may have no end.
func Between(from, to int64, decimals int) string {
	unit, write := "s", func(t int64) string { return Stamp(t, decimals) }
	if decimals == 9 && from < 1e6 && (to < 1e6 || to == history.Never) {
		unit, write = "ns", func(t int64) string { return fmt.Sprint(t) }
	}
	if to == history.Never {
		return "from " + write(from) + " " + unit
	}
	return write(from) + "–" + write(to) + " " + unit
}

// inForce names the faults that were active between two times. If there are many, it describes only the first and
// the last in full, which are closest to the write and to the read.
func (t *Telling) inForce(run *rundir.Run, from, to int64, most, decimals int) (out []string, told []*history.Fault) {
	h := run.History
	var all []*history.Fault
	for i := range h.Faults {
		if f := &h.Faults[i]; f.Start <= to && f.End >= from && !slices.Contains(t.faults, f) {
			all = append(all, f)
		}
	}
	told = slices.Clone(all)
	slices.SortStableFunc(told[min(most/2, len(told)):], func(a, b *history.Fault) int { return cmp.Compare(b.Start, a.Start) })
	told = told[:min(most, len(told))]
	for _, decisive := range []func(*harness.Account, *history.Fault) bool{hitsLeader, hitsSite} {
		for _, f := range slices.Backward(all) {
			if decisive(run.Account, f) {
				told = append(slices.DeleteFunc(told, func(other *history.Fault) bool { return other == f }), f)
				break
			}
		}
	}
	var others []string
	for _, f := range all {
		if slices.Contains(told, f) {
			out = append(out, t.faultLine(run, f, "", decimals))
		} else if !slices.Contains(others, f.Kind) {
			others = append(others, f.Kind)
		}
	}
	if others != nil {
		out = append(out, fmt.Sprintf("and %d more: %s", len(all)-len(told), strings.Join(others, ", ")))
	}
	return out, told
}

// clockDecimals are the decimals of seconds that show milliseconds.
const clockDecimals = 3

// faultDecimals are those of a fault's times beside operations that need so many:
// milliseconds, where there is a clock.
func faultDecimals(decimals int) int {
	if decimals == 9 {
		return decimals
	}
	return min(clockDecimals, decimals)
}

// FaultName is [optext.FaultName].
func FaultName(f *history.Fault) string { return optext.FaultName(f) }

// endStates says what each replica held of a key at the end.
func endStates(run *rundir.Run, key int32) string {
	if run.Replicas == nil || run.History == nil {
		return ""
	}
	if len(run.Replicas.States) == 0 {
		return endReads(run, key)
	}
	return atEachNode(run, run.Replicas.States, key, "At the end", "held")
}

// finalReads says what each node returned for a key at the end, and when. The run may have waited long before that.
func finalReads(run *rundir.Run, key int32) string {
	when := "At the end"
	if a := run.Account; a != nil && a.FinalReadsTo > 0 {
		when += " (" + Between(a.FinalReadsFrom, a.FinalReadsTo, clockDecimals) + ")"
	}
	return atEachNode(run, run.Replicas.Reads, key, when, "returned")
}

func atEachNode(run *rundir.Run, states [][]harness.Replica, key int32, when, verb string) string {
	var parts []string
	for node, row := range states {
		switch {
		case row == nil:
			parts = append(parts, fmt.Sprintf("node %d could not be read", node))
		case int(key) >= len(row), row[key].Elsewhere:
		case !row[key].Present:
			parts = append(parts, fmt.Sprintf("node %d %s nothing", node, verb))
		default:
			parts = append(parts, fmt.Sprintf("node %d %s %s", node, verb, HeldText(run.History, &row[key])))
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return when + " " + strings.Join(parts, ", ") + "."
}

// endReads says what clients read of a key at the end, each different answer once.
func endReads(run *rundir.Run, key int32) string {
	var seen []string
	for _, row := range run.Replicas.Reads {
		if int(key) >= len(row) || row[key].Elsewhere {
			continue
		}
		text := "nothing"
		if row[key].Present {
			text = HeldText(run.History, &row[key])
		}
		if !slices.Contains(seen, text) {
			seen = append(seen, text)
		}
	}
	if seen == nil {
		return ""
	}
	return "At the end clients read " + textfmt.List(seen) + "."
}

// staleRead is the code of a read that has returned a replaced value.
const staleRead checkers.Code = "stale-read"
