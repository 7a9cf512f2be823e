package nemesis

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Schedule draws the episodes of a fault phase: a pure function of its
// arguments. Every spec has a timeline of its own, in which its episodes
// follow each other with gaps between; timelines overlap. Two partitions never
// overlap, nor do two changes of the members, nor two process faults or two disk
// faults on one node, because each fault must be able to prove its effect and its healing. So
// a node that joins or leaves is left alone meanwhile, and faults strike those
// who are members at the time. Nodes that join have the numbers from nodes on,
// see [Spares].
//
// Every spec gets at least one episode, unless the cluster is too small for it
// or the others leave it no gap. For one with fixed times that is an error, as is a [Timing]
// that does not fit the length.
func Schedule(seed uint64, specs []Spec, nodes int, length time.Duration) ([]harness.Episode, error) {
	return ScheduleOf(func(Spec) bool { return true }, seed, specs, nodes, length)
}

// ScheduleOf is [Schedule] for a run in which not every variant is possible: for a spec
// that names none, [Draw.Choose] draws only those that are.
func ScheduleOf(possible func(Spec) bool, seed uint64, specs []Spec, nodes int, length time.Duration) ([]harness.Episode, error) {
	if length <= 0 && len(specs) > 0 {
		return nil, fmt.Errorf("the fault phase must have a length, not %v", length)
	}
	plan := plan{nodes: nodes, length: length, margin: min(settle, length/8), possible: possible}
	var all []planned
	for i, s := range specs {
		k, err := kindNamed(s.Kind)
		if err != nil {
			return nil, err
		}
		if err := s.fits(length); err != nil {
			return nil, err
		}
		rng := rand.New(rand.NewPCG(seed, 0x6e656d65736973<<8|uint64(i)))
		all = append(all, timeline(rng, k, s, i, length, plan.margin)...)
	}
	slices.SortStableFunc(all, func(a, b planned) int {
		if a.at != b.at {
			return int(a.at - b.at)
		}
		return a.spec - b.spec
	})
	for n := range all {
		all[n].name = fmt.Sprintf("%s-%d", all[n].kind.Name, n)
	}
	// What cannot move goes before what can.
	fixed, free := split(all, func(p planned) bool { return p.when.fixed() })
	all = slices.Concat(fixed, free)
	// Changes of the members come first, since they decide whom the other
	// faults can strike.
	changes, others := split(all, func(p planned) bool { return p.kind.Needs == harness.CanReconfigure })
	plan.changes(changes)
	// Each spec's first episode finds its place before any second one; if
	// its nodes are busy it takes the first gap there is.
	firsts, rest := split(others, func(p planned) bool { return p.first })
	for _, p := range firsts {
		plan.inGap(p, plan.place)
	}
	for _, p := range rest {
		plan.place(p)
	}
	for _, p := range fixed {
		if !slices.ContainsFunc(plan.out, func(q planned) bool { return q.spec == p.spec }) {
			return nil, fmt.Errorf("%s has no place in the schedule: the cluster is too small for it, or another fault has the network or the nodes at that time", specs[p.spec])
		}
	}
	slices.SortStableFunc(plan.out, func(a, b planned) int { return int(a.at - b.at) })
	episodes := make([]harness.Episode, len(plan.out))
	for i, p := range plan.out {
		if p.first { // the others of its spec are made in the same way
			if err := p.kind.keeps(p.fault); err != nil {
				return nil, err
			}
		}
		episodes[i] = harness.Episode{At: p.at, For: p.length, Fault: p.fault}
	}
	return episodes, nil
}

// split parts a list, in its order.
func split(all []planned, first func(planned) bool) (yes, no []planned) {
	for _, p := range all {
		if first(p) {
			yes = append(yes, p)
		} else {
			no = append(no, p)
		}
	}
	return yes, no
}

// planned is an episode while the schedule is made.
type planned struct {
	name    string
	kind    Kind
	variant string
	options []string
	spec    int
	first   bool // of its spec
	rng     *rand.Rand
	when    Timing // of its spec
	slot
	fault harness.Fault
}

// change is what it changes of the members.
func (p *planned) change() harness.Change {
	if c, ok := p.fault.(harness.Reconfiguration); ok {
		return c.Change()
	}
	return harness.Change{}
}

// settle is the time between two episodes that would disturb each other: the
// first must have healed, and proved it, before the same nodes are hurt again.
// Restarting a container takes a few tenths of it. Short phases take less.
const settle = time.Second

// timeline draws when a spec's episodes are.
func timeline(rng *rand.Rand, k Kind, s Spec, spec int, length, margin time.Duration) []planned {
	var eps []planned
	for when := range s.When.slots(rng, length, margin) {
		eps = append(eps, planned{kind: k, variant: s.Variant, options: strings.Split(s.Options, ":"), spec: spec, first: len(eps) == 0,
			slot: when, when: s.When, rng: rand.New(rand.NewPCG(rng.Uint64(), rng.Uint64()))})
		if k.Once {
			break
		}
	}
	return eps
}

// stored is an episode in its stored form.
type stored struct {
	At      time.Duration   `json:"at_ns"`
	For     time.Duration   `json:"for_ns"`
	Kind    string          `json:"kind"`
	Variant string          `json:"variant,omitempty"` // where it decides how the fault is read
	Fault   json.RawMessage `json:"fault"`
	Text    string          `json:"text"` // for people; ignored when read
}

// Encode stores a schedule as JSON, so that it can be replayed as it was.
func Encode(episodes []harness.Episode) ([]byte, error) {
	out := make([]stored, len(episodes))
	for i, e := range episodes {
		raw, err := json.Marshal(e.Fault)
		if err != nil {
			return nil, fmt.Errorf("storing the %s fault: %w", e.Fault.Kind(), err)
		}
		out[i] = stored{At: e.At, For: e.For, Kind: e.Fault.Kind(), Fault: raw, Text: e.Fault.String()}
		if k, err := kindNamed(e.Fault.Kind()); err == nil && k.parts != nil {
			out[i].Variant = SpecOf(e.Fault).Variant
		}
	}
	return json.MarshalIndent(out, "", "  ")
}

// validated is a fault with more to it than its nodes: a stored one may have been
// changed by hand.
type validated interface{ Validate() error }

// Decode reads what Encode stored.
func Decode(data []byte) ([]harness.Episode, error) {
	var in []stored
	if err := json.Unmarshal(data, &in); err != nil {
		return nil, fmt.Errorf("reading a fault schedule: %w", err)
	}
	out := make([]harness.Episode, len(in))
	for i, s := range in {
		if now, ok := renamed[s.Kind]; ok {
			s.Kind, s.Variant = now.Kind, now.Variant
		}
		k, err := kindNamed(s.Kind)
		if err != nil {
			return nil, fmt.Errorf("episode %d of the schedule: %w; a kind of another module is there in programs that import it", i, err)
		}
		if k.parts != nil {
			if k, err = k.as(s.Variant); err != nil {
				return nil, fmt.Errorf("episode %d of the schedule: %w", i, err)
			}
		}
		f, err := k.read(s.Fault)
		if err != nil {
			return nil, fmt.Errorf("episode %d of the schedule: %w", i, err)
		}
		out[i] = harness.Episode{At: s.At, For: s.For, Fault: f}
	}
	return out, nil
}

// read reads a stored fault of the kind. One that would do nothing is refused.
func (k *Kind) read(data []byte) (harness.Fault, error) {
	f := k.New()
	err := json.Unmarshal(data, f)
	if err == nil && k.On != Network && len(f.Nodes()) == 0 {
		err = fmt.Errorf("the %s fault strikes no node", k.Name)
	}
	if v, ok := f.(validated); ok && err == nil {
		err = v.Validate()
	}
	return f, err
}

// keeps refuses a fault that is another one after it has been stored: a replay of it, or a
// case that is kept of a failure, would show nothing.
func (k *Kind) keeps(f harness.Fault) error {
	if f.Kind() != k.Name {
		return fmt.Errorf("the kind of fault %q draws a fault that calls itself %q: let its method Kind return the name", k.Name, f.Kind())
	}
	data, err := json.Marshal(f)
	if err != nil {
		return fmt.Errorf("the %s fault cannot be stored: %w", k.Name, err)
	}
	back, err := k.read(data)
	if err != nil {
		return fmt.Errorf("the %s fault cannot be read back from %s: %w", k.Name, data, err)
	}
	if back.Kind() != k.Name || back.String() != f.String() || !slices.Equal(back.Nodes(), f.Nodes()) {
		return fmt.Errorf("the %s fault %s is another one when it is read back from %s: what it is made of has to be in exported fields", k.Name, f, data)
	}
	return nil
}
