package hunt

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/domain/optionlist"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// A value is a flag of a run with a valid argument.
type value struct{ flag, text string }

func (v value) applyTo(s *experiment.Spec) {
	_ = catalogue.SetFlag(s, v.flag, v.text) // it is valid
}

func (v value) isSetIn(s *experiment.Spec) bool {
	changed := *s
	v.applyTo(&changed)
	return valueIn(changed, v.flag) == valueIn(*s, v.flag)
}

func valueIn(s experiment.Spec, flag string) value {
	return value{flag, catalogue.FlagsOf(&s).Lookup(flag).Value.String()}
}

// A parameter is a flag that a hunt varies, with its candidates in each kind of world. One without candidates is not
// varied in a simulator, and only by scenarios in real time.
type parameter struct {
	flag                         string
	machines, programs, realTime candidates
}

// candidates returns the arguments of a flag in random runs. One that is listed twice is drawn twice as often.
type candidates func(*swarm) []string

func among(list string) candidates {
	return func(*swarm) []string { return strings.Fields(list) }
}

func (c candidates) values(w *swarm, flag string) (all []value) {
	if c == nil {
		return nil
	}
	for _, text := range c(w) {
		all = append(all, value{flag, text})
	}
	return all
}

// parameters are drawn in this order, so any change to the list changes every seeded hunt.
var parameters = []parameter{
	{"nodes", sizes(0, 0, 0, 1, 2, 2), sizes(0, 0, 0, 0, 0, 2), nil}, // five servers cost 2.5 times as much as three
	{"n", among("0 0 3"), among("0 0 3"), nil},
	{"clients", among("5 8 12 24"), among("5 12 12 24"), realClients},
	// In real time, operations seldom overlap on more keys.
	{"keys", among("1 1 1 2 2 4 16 100 300"), among("1 2 2 4 16 100"), among("2 4 8")},
	{"skew", among("0 0 0.8"), among("0 0 0.8"), nil},
	{"reads", among("0 0 0 0.1 0.75 0.9"), among("0 0 0.1 0.1 0.75"), among("0 0 0.2")},
	// Only state machines have enough operations for a small share.
	{"deletes", deleteShares(0, 0, 0, 0.05, 0.2), deleteShares(0, 0, 0.2), deleteShares(0, 0, 0.2)},
	{"speculate", among("false false true"), among("false false true"), nil},
	{"move-every", among("0 0 0 1 10"), among("0 0 0 1 10"), nil},
	{optionsFlag, (*swarm).optionLists, (*swarm).optionLists, (*swarm).optionLists},
	// A frozen run of servers lasts minutes, so only scenarios have one.
	{"freeze", among("false false false true"), nil, nil},
	{"tail-delay", among("0 0 0 0 50ms"), among("0 0 0 0 50ms"), nil},
	{"faster", among("0 0 0 0 5"), among("0 0 0 0 5"), nil},
	{"backlog", among("0 0 16"), among("0 0 16"), nil},
	{"rate", machineRates, serverRates, nil},
	{"burst", nil, among("20 40"), nil},
	// Preemption finds races in memory, but makes races between messages rarer.
	{"preempt", nil, among("false false false true"), nil},
	{"large-values", nil, among("0 0 0 0 0 1"), nil},
	{"quiet-checks", nil, among("false true"), nil},
	{"duration", machineDurations, serverDurations, nil},
}

// checkParameter returns an error unless a hunt can vary a flag.
func checkParameter(flag string) error {
	var known []string
	for _, p := range parameters {
		known = append(known, p.flag)
	}
	if !slices.Contains(known, flag) {
		return textfmt.Unknown("flag", flag, known)
	}
	return nil
}

func parseValue(flag, text string) (value, error) {
	if flag == optionsFlag {
		list, err := optionlist.Parse(text)
		return value{flag, list.String()}, err
	}
	var s experiment.Spec
	err := catalogue.SetFlag(&s, flag, text)
	return valueIn(s, flag), err
}

// minOpsBeforeFaults bounds the rate from below. With fewer operations before the faults, most runs
// lack some kind of operation in that phase, and do not count.
const minOpsBeforeFaults = 100

// sizes returns clusters with some more nodes than the smallest.
func sizes(more ...int) candidates {
	return func(w *swarm) (all []string) {
		smallest := 3
		if w.minNodes > 0 {
			smallest = w.base.Nodes
		}
		for _, n := range more {
			all = append(all, strconv.Itoa(smallest+n))
		}
		return all
	}
}

func realClients(w *swarm) []string { return texts(w.base.Clients, w.base.Clients, 2*w.base.Clients) }

func machineRates(w *swarm) []string {
	rate := w.base.Rate
	least := min(rate, math.Ceil(minOpsBeforeFaults/w.base.Before.Seconds()))
	return texts(max(rate/5, least), max(rate/5, least), max(rate/2, least), rate)
}

func serverRates(*swarm) []string { return texts(serverRate/2, serverRate, 2*serverRate) }

func machineDurations(w *swarm) []string {
	d := w.base.Duration()
	return texts(d, d, d, 2*d)
}

func serverDurations(w *swarm) []string {
	d := max(serverDuration, w.base.LeastDuration())
	return texts(d, d, d, d, d, 2*d)
}

func deleteShares(shares ...float64) candidates {
	return func(w *swarm) []string {
		if !w.base.Subject.Deletes {
			return nil
		}
		return texts(shares...)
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
