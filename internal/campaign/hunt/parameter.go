package hunt

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// A parameter is a field of the plan that a hunt varies.
type parameter struct {
	flag string // its name in Config.Pinned and in scenario files
	// These return the candidates of random runs. A value that is listed twice is drawn twice as often.
	machines, programs, realTime func(*swarm) []value
	parse                        func(text string) (value, error)
}

// parameters are drawn in this order, so any change to the list changes every seeded hunt.
var parameters = []parameter{
	fieldAt("nodes", func(s *experiment.Spec) *int { return &s.Nodes }).
		either(sizes(0, 0, 0, 1, 2, 2), sizes(0, 0, 0, 0, 0, 2)), // five servers cost 2.5 times as much as three
	fieldAt("n", func(s *experiment.Spec) *int { return &s.N }).among(0, 0, 3),
	fieldAt("clients", func(s *experiment.Spec) *int { return &s.Clients }).
		inRealTime(func(w *swarm) []int { return []int{w.base.Clients, w.base.Clients, 2 * w.base.Clients} }).
		byWorld([]int{5, 8, 12, 24}, []int{5, 12, 12, 24}),
	fieldAt("keys", func(s *experiment.Spec) *int { return &s.Keys }).
		inRealTime(func(*swarm) []int { return []int{2, 4, 8} }). // with more, operations seldom overlap
		byWorld([]int{1, 1, 1, 2, 2, 4, 16, 100, 300}, []int{1, 2, 2, 4, 16, 100}),
	fieldAt("skew", func(s *experiment.Spec) *float64 { return &s.Skew }).among(0, 0, 0.8),
	fieldAt("reads", func(s *experiment.Spec) *float64 { return &s.Reads }).
		inRealTime(func(*swarm) []float64 { return []float64{0, 0, 0.2} }).
		byWorld([]float64{0, 0, 0, 0.1, 0.75, 0.9}, []float64{0, 0, 0.1, 0.1, 0.75}),
	fieldAt("deletes", func(s *experiment.Spec) *float64 { return &s.Deletes }).
		inRealTime(deleteShares(0, 0, 0.2)). // only state machines have enough operations for a small share
		either(deleteShares(0, 0, 0, 0.05, 0.2), deleteShares(0, 0, 0.2)),
	fieldAt("speculate", func(s *experiment.Spec) *bool { return &s.Speculate }).among(false, false, true),
	fieldAt("move-every", func(s *experiment.Spec) *int { return &s.MoveEvery }).among(0, 0, 0, 1, 10),
	optionsField.inRealTime((*swarm).optionLists).from((*swarm).optionLists),
	// A frozen run of servers lasts minutes, so only scenarios have one.
	fieldAt("freeze", func(s *experiment.Spec) *bool { return &s.Freeze }).
		byWorld([]bool{false, false, false, true}, nil),
	fieldAt("tail-delay", func(s *experiment.Spec) *time.Duration { return &s.TailDelay }).
		among(0, 0, 0, 0, 50*time.Millisecond),
	fieldAt("faster", func(s *experiment.Spec) *int { return &s.Faster }).among(0, 0, 0, 0, 5),
	fieldAt("backlog", func(s *experiment.Spec) *int { return &s.Backlog }).among(0, 0, 16),
	fieldAt("rate", func(s *experiment.Spec) *float64 { return &s.Rate }).either(machineRates, serverRates),
	fieldAt("burst", func(s *experiment.Spec) *int { return &s.Burst }).
		byWorld(nil, []int{20, 40}),
	// Preemption finds races in memory, but makes races between messages rarer.
	fieldAt("preempt", func(s *experiment.Spec) *bool { return &s.Preempt }).
		byWorld(nil, []bool{false, false, false, true}),
	fieldAt("large-values", func(s *experiment.Spec) *int { return &s.LargeValues }).
		byWorld(nil, []int{0, 0, 0, 0, 0, 1}),
	fieldAt("quiet-checks", func(s *experiment.Spec) *bool { return &s.QuietChecks }).
		byWorld(nil, []bool{false, true}),
	newField("duration", (*experiment.Spec).Duration, (*experiment.Spec).SetDuration).
		either(machineDurations, serverDurations),
}

// parameterNamed returns the parameter of a flag.
func parameterNamed(flag string) (parameter, error) {
	var known []string
	for _, p := range parameters {
		if p.flag == flag {
			return p, nil
		}
		known = append(known, p.flag)
	}
	return parameter{}, textfmt.Unknown("flag", flag, known)
}

// minOpsBeforeFaults bounds the rate from below. With fewer operations before the faults, most runs
// lack some kind of operation in that phase, and do not count.
const minOpsBeforeFaults = 100

// sizes returns clusters with some more nodes than the smallest.
func sizes(more ...int) func(*swarm) []int {
	return func(w *swarm) (all []int) {
		smallest := 3
		if w.minNodes > 0 {
			smallest = w.base.Nodes
		}
		for _, n := range more {
			all = append(all, smallest+n)
		}
		return all
	}
}

func machineRates(w *swarm) []float64 {
	rate := w.base.Rate
	least := min(rate, math.Ceil(minOpsBeforeFaults/w.base.Before.Seconds()))
	return []float64{max(rate/5, least), max(rate/5, least), max(rate/2, least), rate}
}

func serverRates(*swarm) []float64 { return []float64{serverRate / 2, serverRate, 2 * serverRate} }

func machineDurations(w *swarm) []time.Duration {
	d := w.base.Duration()
	return []time.Duration{d, d, d, 2 * d}
}

func serverDurations(w *swarm) []time.Duration {
	d := max(serverDuration, w.base.LeastDuration())
	return []time.Duration{d, d, d, d, d, 2 * d}
}

func deleteShares(shares ...float64) func(*swarm) []float64 {
	return func(w *swarm) []float64 {
		if !w.base.Subject.Deletes {
			return nil
		}
		return shares
	}
}

// A choice is a parameter with the values that one hunt or scenario draws from.
type choice struct {
	flag   string
	values []value
}

// choices returns the parameters that are not pinned and have a possible value.
func (w *swarm) choices(pinned []string) (free []choice) {
	for _, p := range parameters {
		if slices.Contains(pinned, p.flag) {
			continue
		}
		if values := w.possible(w.strategy.candidates(w, p)); len(values) > 0 {
			free = append(free, choice{p.flag, values})
		}
	}
	return free
}

// possible returns the values that the subject and the world accept.
func (w *swarm) possible(values []value) []value {
	return slices.DeleteFunc(slices.Clone(values), func(v value) bool { return !w.accepts(v.applyTo) })
}

// accepts reports whether a run without faults is valid after a change.
func (w *swarm) accepts(change func(*experiment.Spec)) bool {
	s := w.calm
	change(&s)
	_, err := w.fit(&s)
	return err == nil && s.Nodes >= w.minNodes
}

// vary draws a value for each choice.
func vary(rng *rand.Rand, s *experiment.Spec, choices ...choice) {
	for _, c := range choices {
		pick(rng, c.values).applyTo(s)
	}
}
