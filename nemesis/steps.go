package nemesis

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// partTarget selects nodes by their part in a list of steps.
var partTarget = NewAmount("part=PART", func(text string) ([]string, error) {
	names := strings.Split(text, "-")
	for _, name := range names {
		if !slices.Contains(parts, name) {
			return nil, textfmt.Unknown("part", name, parts)
		}
	}
	return names, nil
})

// The parts are the lead, and two halves of the other nodes. The lead and either half are a majority of an odd cluster.
const partLead, partLeft, partRight = "lead", "left", "right"

var parts = []string{partLead, partLeft, partRight}

// recast is the condition after which the parts are assigned anew. It waits until the cluster serves.
const recast = "recast"

// mostRounds bounds Timing.Rounds.
const mostRounds = 100

// parseStep reads a word of a timing that only a step has, and reports whether it is one.
func (t *Timing) parseStep(word string) (ok bool, err error) {
	key, value, hasValue := strings.Cut(word, "=")
	switch conditions := map[string]*string{"first": &t.First, "until": &t.Until, "then": &t.Then}[key]; {
	case conditions != nil:
		*conditions = strings.TrimPrefix(*conditions+"/"+value, "/")
		err = validateConditions(conditionsOf(cmp.Or(value, " ")))
	case word == "patient":
		t.Patient = true
	case word == "optional":
		t.Optional = true
	case key == "rounds":
		t.Rounds, _ = strconv.Atoi(value) // the range excludes 0
		err = rangecheck.Range[int]{Field: key, Least: 1, Most: mostRounds}.Check(t.Rounds)
	case hasValue && key != "after" && t.fixed():
		err = textfmt.Unknown("word of a step", word, []string{"first=", "until=", "then=", "rounds=", "patient", "optional"})
	default:
		return false, nil
	}
	if !t.fixed() {
		return true, fmt.Errorf("@%s must follow fixed times, as in @0s-1s@%[1]s", word)
	}
	return true, err
}

func (t Timing) stepSuffix() (text string) {
	if t.First != "" {
		text += "@first=" + t.First
	}
	if t.Until != "" {
		text += "@until=" + t.Until
	}
	if t.Then != "" {
		text += "@then=" + t.Then
	}
	if t.Rounds > 0 {
		text += fmt.Sprintf("@rounds=%d", t.Rounds)
	}
	if t.Patient {
		text += "@patient"
	}
	if t.Optional {
		text += "@optional"
	}
	return text
}

func conditionsOf(list string) (all []harness.Condition) {
	if list == "" {
		return nil
	}
	for word := range strings.SplitSeq(list, "/") {
		if word == recast {
			word = string(harness.Serves)
		}
		all = append(all, harness.Condition(word))
	}
	return all
}

func validateConditions(all []harness.Condition) (err error) {
	for _, c := range all {
		err = cmp.Or(err, c.Validate())
	}
	return err
}

// IsStep reports whether an entry makes its list a list of steps.
func (s Spec) IsStep() bool {
	_, hasPart := partTarget.In(s.draw())
	return hasPart || s.When.stepSuffix() != ""
}

// scheduleSteps draws a list of steps. Their order is fixed, so they need no gaps, and most of them may overlap.
func (c Cluster) scheduleSteps(
	possible func(Spec) bool, seed uint64, specs []Spec, length time.Duration,
) (all []harness.Episode, err error) {
	specs = slices.SortedStableFunc(slices.Values(specs), func(a, b Spec) int { return cmp.Compare(a.When.From, b.When.From) })
	c.FitFailover = true // so that the leader is a target in every world
	rounds, period := 1, time.Duration(0)
	for _, s := range specs {
		switch {
		case !s.When.fixed():
			return nil, fmt.Errorf("%s needs fixed times such as @0s-1s, because its list has parts or conditions", s)
		case s.Reconfigures() || s.Limit.Beyond():
			return nil, fmt.Errorf("%s cannot be a step: steps neither change the membership nor have the limit beyond", s)
		case strings.Contains(s.When.stepSuffix(), string(harness.Elected)) && c.leaderTarget() == "":
			return nil, fmt.Errorf("%s waits for an election, but the subject does not report its leader", s)
		}
		rounds, period = max(rounds, s.When.Rounds), max(period, s.When.To)
	}
	if period*time.Duration(rounds) > length {
		return nil, fmt.Errorf("%d rounds do not fit into a fault phase of %s: use a longer --duration", rounds, textfmt.Span(length))
	}
	rng := rand.New(rand.NewPCG(seed, 0))
	for round := range rounds {
		for _, s := range specs {
			cast := round*(1+recasts(specs, period)) + recasts(specs, s.When.From)
			d := stepDraw{c, possible, fmt.Sprintf("%s-%d", s.Kind, len(all)), rng.Uint64()}
			e, err := d.episode(s, cast, int((seed+uint64(cast))%uint64(c.Nodes)))
			if err != nil {
				return nil, err
			}
			e.At, e.For = time.Duration(round)*period+s.When.From, s.When.To-s.When.From
			if s.When.To == period && round < rounds-1 {
				e.Step.Healed = append(e.Step.Healed, harness.Serves)
			}
			if err := checkStep(e, all, s); err != nil {
				return nil, err
			}
			all = append(all, e)
		}
	}
	return all, nil
}

// SeedWithLead returns a nearby seed with which a node is the first lead, unless the system reports a leader.
func SeedWithLead(seed uint64, node, nodes int) uint64 {
	return seed - seed%uint64(nodes) + uint64(node)
}

// recasts counts how often the parts of a round have been assigned anew by a time.
func recasts(specs []Spec, by time.Duration) (n int) {
	for _, s := range specs {
		if s.When.From <= by {
			n += strings.Count(s.When.First, recast)
		}
		if s.When.From < by {
			n += strings.Count(s.When.Until, recast)
		}
		if s.When.To <= by {
			n += strings.Count(s.When.Then, recast)
		}
	}
	return n
}

// checkStep rejects a step that would end an earlier fault, or exceed the limit of its list.
func checkStep(e harness.Episode, earlier []harness.Episode, s Spec) error {
	e.Aim = nil // Its Fault shows the parts of one possible leader.
	active := []harness.Fault{e.Fault}
	for _, other := range earlier {
		if other.At+other.For <= e.At {
			continue
		}
		other.Aim = nil
		bothCut := other.Traits.Any(harness.Partitions) && e.Traits.Any(harness.Partitions)
		if bothCut || overrides(e, other) {
			return fmt.Errorf("%s overlaps a %s fault on the same nodes: heal that one first", s, other.Fault.Kind())
		}
		active = append(active, other.Fault)
	}
	if s.Limit.caps() && len(faulty(active...)) > s.Limit.Nodes {
		return fmt.Errorf("%s would make more than %s faulty (%s)", s, textfmt.Plural(s.Limit.Nodes, "node"), s.Limit.Word)
	}
	return nil
}

// stepDraw draws the fault of one step.
type stepDraw struct {
	Cluster
	possible func(Spec) bool
	name     string
	seed     uint64
}

// episode draws a step. The given node is its lead, unless the system reports a leader.
func (d stepDraw) episode(s Spec, cast, lead int) (e harness.Episode, err error) {
	names, hasPart := partTarget.In(s.draw())
	if target := d.leaderTarget(); !hasPart || target == "" {
		e, err = d.place(s, lead)
	} else {
		aim := &harness.Aim{ID: fmt.Sprint("cast-", cast), Optional: true}
		aim.State, _ = stateTarget.In(Spec{Options: target}.draw())
		for n := 0; n < d.Nodes && err == nil; n++ {
			e, err = d.place(s, n)
			aim.Faults = append(aim.Faults, e.Fault)
		}
		e.Fault, e.Aim = aim.Faults[0], aim
	}
	if err != nil {
		return e, err
	}
	if e.Aim != nil && s.When.Optional {
		e.Aim.Optional = true
	}
	e.Traits, e.Waits = traitsOf(e.Fault), s.Limit.caps()
	e.Step = &harness.Waits{
		Before: conditionsOf(s.When.First), Begun: conditionsOf(s.When.Until), Healed: conditionsOf(s.When.Then),
		Patient:  s.When.Patient,
		OnLeader: e.Aim != nil && (slices.Contains(names, partLead) || s.aimsAtLeader()),
	}
	return e, nil
}

// place draws the fault for one lead, as if no other fault were in force.
func (d stepDraw) place(s Spec, lead int) (harness.Episode, error) {
	named := s.what()
	names, hasPart := partTarget.In(s.draw())
	if hasPart {
		nodes := strings.ReplaceAll(nodeList(nodesOfParts(names, lead, d.Nodes)), " ", ":")
		if nodes == "" {
			return harness.Episode{}, fmt.Errorf("%s has no node in a cluster of %d", s, d.Nodes)
		}
		named.Options = strings.Replace(s.Options, "part="+strings.Join(names, "-"), nodes, 1)
	}
	l := newPlan(d.possible, []Spec{named}, d.Nodes, harness.UntilHealed, 0)
	l.cluster = d.Cluster
	p := l.blank(0, rand.New(rand.NewPCG(d.seed, 0)))
	p.name, p.length, p.when = d.name, l.length, Timing{To: l.length}
	if s.Has(same) || !l.persist(p) {
		return harness.Episode{}, fmt.Errorf("%s has no suitable nodes: give it a target such as part=lead", s)
	}
	return l.out[0].episode(), nil
}

func nodesOfParts(names []string, lead, size int) (nodes []int) {
	for distance := range size {
		part := partRight
		if distance == 0 {
			part = partLead
		} else if distance <= size/2 {
			part = partLeft
		}
		if slices.Contains(names, part) {
			nodes = append(nodes, (lead+distance)%size)
		}
	}
	return nodes
}
