package nemesis

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// Schedule draws the episodes of a fault phase. It is a pure function of its arguments.
//
// Each spec has its own timeline of episodes and gaps, and the timelines overlap. So that each
// fault can be verified, these never overlap: two partitions, two membership changes, and two
// process faults or two disk faults on one node. Faults target current members only, and never a
// node that is joining or leaving. Joining nodes are numbered from nodes upward; see [Spares].
//
// Each spec gets at least one episode, unless the cluster is too small or the other specs leave no
// gap. That is an error if the spec has fixed times or differs from one of its kind only in options
// or size, or if the list has a [Limit], an episode count, an entry that follows a different one,
// an upgrade, or a target that is not a size. A [Timing] that does not fit the length is also an error.
func Schedule(seed uint64, specs []Spec, nodes int, length time.Duration) ([]harness.Episode, error) {
	return ScheduleOf(func(Spec) bool { return true }, seed, specs, nodes, length)
}

// ScheduleOf is like [Schedule], but for a spec without a variant [Draw.Choose] draws only the
// variants that possible accepts.
func ScheduleOf(
	possible func(Spec) bool, seed uint64, specs []Spec, nodes int, length time.Duration,
) ([]harness.Episode, error) {
	return Cluster{Nodes: nodes}.Schedule(possible, seed, specs, length)
}

// Schedule is [ScheduleOf] for a list that may refer to the cluster's roles, actions and upgrade.
func (c Cluster) Schedule(
	possible func(Spec) bool, seed uint64, specs []Spec, length time.Duration,
) ([]harness.Episode, error) {
	if length <= 0 && len(specs) > 0 {
		return nil, fmt.Errorf("the fault phase must have a positive length, not %v", length)
	}
	for _, s := range specs {
		if _, err := kindNamed(s.Kind); err != nil {
			return nil, err
		}
		if err := s.fits(length); err != nil {
			return nil, err
		}
	}
	if err := checkPairs(specs, c.Nodes); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(specs, Spec.IsStep) {
		return c.scheduleSteps(possible, seed, specs, length)
	}
	bootSpecs := slices.DeleteFunc(slices.Clone(specs), func(s Spec) bool { return !s.When.Boot })
	boots, err := c.bootEpisodes(seed, bootSpecs)
	if err != nil {
		return nil, err
	}
	if boots == nil {
		return c.scheduleFitted(possible, seed, specs, length)
	}
	others := slices.DeleteFunc(slices.Clone(specs), func(s Spec) bool { return s.When.Boot })
	if len(others) == 0 && LimitOf(specs).Beyond() {
		return nil, fmt.Errorf("faults at boot do not count toward the limit %s: add a fault such as kill:all", beyond)
	}
	episodes, err := c.schedulePhase(possible, seed, others, length)
	if err != nil {
		return nil, err
	}
	return append(boots, episodes...), nil
}

// schedulePhase draws the episodes of the fault phase itself.
func (c Cluster) schedulePhase(
	possible func(Spec) bool, seed uint64, specs []Spec, length time.Duration,
) ([]harness.Episode, error) {
	strict := slices.ContainsFunc(specs, Spec.constrained)
	draw := func(draft int, complete, stacks bool) (*plan, error) {
		l := newPlan(possible, specs, c.Nodes, length, draft)
		l.cluster, l.stacks = c, stacks
		l.fill(l.timelines(seed, draft))
		return l, cmp.Or(l.leftOut(complete), l.fallsShort())
	}
	if strict || slices.ContainsFunc(specs, func(s Spec) bool { return s.outsideAll() || s.hidden(specs) }) {
		for draft := range drafts + 1 {
			if l, err := draw(draft, true, false); err == nil {
				return l.episodes()
			}
		}
	}
	if slices.ContainsFunc(specs, Spec.underliesPartitions) {
		for draft := range drafts + 1 {
			if l, err := draw(draft, true, true); err == nil {
				return l.episodes()
			}
		}
	}
	l, err := draw(0, strict, false)
	if err != nil {
		return nil, err
	}
	return l.episodes()
}

// outsideAll reports whether "all" never draws this fault. Published results depend on the first draft of
// lists without such a fault, so that draft is kept unless an entry is hidden.
func (s Spec) outsideAll() bool {
	k, _ := kindNamed(s.Kind) // ScheduleOf has validated it
	return !k.InAll || slices.Contains(k.OnlyNamed, s.Variant) || s.crashesAtSite()
}

// drafts bounds the attempts to draw a schedule that contains every entry and meets its constraints.
const drafts = 64

// constrained reports whether the entry has a requirement that a draft may fail to meet.
func (s Spec) constrained() bool {
	return s.Limit != Limit{} || s.When.Times > 0 || s.When.After != "" || s.Has(leader) || s.Has(same) ||
		s.draw().placed() || builtin(s.Kind) == upgrades
}

// newPlan returns an empty draft. Every second draft has episodes short enough for all entries to take turns.
func newPlan(possible func(Spec) bool, specs []Spec, nodes int, length time.Duration, draft int) *plan {
	l := &plan{
		nodes: nodes, length: length, longest: length, margin: min(settle, length/8), specs: specs,
		limit: LimitOf(specs), possible: possible,
	}
	if draft%2 == 1 {
		turns := xslices.Sum(specs, Spec.least)
		l.longest = length / time.Duration(2*turns)
		l.margin = min(l.margin, l.longest/2)
	}
	return l
}

// least returns the minimum number of episodes of an entry.
func (s Spec) least() int {
	if s.When.spread() {
		return s.When.Times
	}
	return 1
}

// least is [Spec.least] for an entry of the plan. An upgrade has an episode for each node.
func (l *plan) least(spec int) int {
	if builtin(l.specs[spec].Kind) == upgrades {
		return max(len(l.toUpgrade()), 1)
	}
	return l.specs[spec].least()
}

// timelines draws the times of all entries' episodes, in chronological order.
func (l *plan) timelines(seed uint64, draft int) (all []planned) {
	for i := range l.specs {
		stream := (0x6e656d65736973<<8 | uint64(i)) + uint64(draft)<<32
		all = append(all, l.timeline(i, rand.New(rand.NewPCG(seed, stream)))...)
	}
	slices.SortStableFunc(all, byTime)
	for n := range all {
		all[n].name = fmt.Sprintf("%s-%d", all[n].kind.Name, n)
	}
	return all
}

func byTime(a, b planned) int { return cmp.Compare(a.at, b.at) }

// fill places the episodes and draws their faults.
func (l *plan) fill(all []planned) {
	// Episodes with fixed times are placed first.
	fixed, free := split(all, func(p planned) bool { return p.when.fixed() })
	// Membership changes come first, because they determine which nodes the other faults can target.
	changes, others := split(slices.Concat(fixed, free), func(p planned) bool {
		return p.kind.Needs == harness.CanReconfigure
	})
	l.changes(changes)
	// The first episode of every entry is placed before any second one. If its nodes are busy, it moves to
	// the first gap.
	firsts, rest := split(others, func(p planned) bool { return p.first })
	var repeats []planned // these reuse nodes that are not chosen yet
	for _, p := range firsts {
		if p.spec > 0 && l.specs[p.spec].Has(same) && l.source(&p) == nil {
			repeats = append(repeats, p)
		} else {
			l.inGap(p, l.place)
		}
	}
	l.follow(0)
	slices.SortStableFunc(repeats, func(a, b planned) int { return a.spec - b.spec })
	for _, p := range slices.Concat(repeats, rest) {
		placed := len(l.out)
		switch {
		case p.first:
			l.inGap(p, l.place)
		case l.limit.caps():
			l.persist(p)
		default:
			l.place(p)
		}
		l.follow(placed)
	}
	l.exposeLies()
}

// hidden reports whether another entry's faults could be mistaken for this entry's, as those of "kill:one"
// for "kill:all".
func (s Spec) hidden(list []Spec) bool {
	return s.what() != s.Told() && slices.ContainsFunc(list, func(other Spec) bool {
		return other.what() != s.what() && other.Told().Overlaps(s.Told())
	})
}

// what returns the entry without its timing and limit.
func (s Spec) what() Spec { return Spec{Kind: s.Kind, Variant: s.Variant, Options: s.Options} }

// leftOut rejects a plan that lacks an episode of a hidden entry or of one with fixed times. If strict is
// set, this applies to every entry.
func (l *plan) leftOut(strict bool) error {
	for i, s := range l.specs {
		if !strict && !s.When.fixed() && !s.hidden(l.specs) || l.count(i) >= l.least(i) {
			continue
		}
		why := "the cluster is too small for it"
		if l.limit.caps() {
			why = fmt.Sprintf("more than %s would be faulty at a time (%s)",
				textfmt.Plural(l.limit.Nodes, "node"), l.limit.Word)
		}
		if s.Has(same) {
			why += ", or no earlier fault has a target to reuse"
		}
		return fmt.Errorf("%s cannot be scheduled: %s, "+
			"or a different fault occupies the network or the nodes at that time", s, why)
	}
	return nil
}

// episodes returns the finished schedule.
func (l *plan) episodes() ([]harness.Episode, error) {
	slices.SortStableFunc(l.out, byTime)
	episodes := make([]harness.Episode, len(l.out))
	for i, p := range l.out {
		if p.first { // the entry's other episodes are drawn in the same way
			if err := p.kind.keeps(p.fault); err != nil {
				return nil, err
			}
		}
		episodes[i] = p.episode()
		episodes[i].Waits = l.limit.caps() || p.follows != ""
		episodes[i].Traits = traitsOf(p.fault)
		episodes[i].UntilFailover, episodes[i].FailoverFactor = l.extension(&p)
		episodes[i].Eager = l.eager(&p)
		episodes[i].Retarget = retargeterFor(episodes[i], l.specs[p.spec].pinned())
		if s := l.specs[p.spec]; s.hidden(l.specs) {
			episodes[i].Entry = s.what().String()
		}
	}
	return episodes, nil
}

// eager reports whether an episode must not wait for restarted nodes to be ready: it follows another
// one, exposes a lying disk, or helps to exceed a limit. Under a limit that is to be kept, all wait.
func (l *plan) eager(p *planned) bool {
	exposes := func(q planned) bool {
		return q.at <= p.at && p.at < q.at+q.length && traitsOf(q.fault).Any(harness.IgnoresSyncs) &&
			traitsOf(p.fault).Any(harness.LosesUnsynced)
	}
	return !l.limit.caps() && builtin(p.kind.Name) != upgrades &&
		(p.follows != "" || l.limit.Beyond() || slices.ContainsFunc(l.out, exposes))
}

// split partitions a list, preserving its order.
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

// planned is an episode of a [plan].
type planned struct {
	name    string
	kind    Kind
	variant string
	options []string
	spec    int
	first   bool // it is one of its entry's required episodes
	rng     *rand.Rand
	when    Timing // the timing of its entry
	slot
	fault harness.Fault

	aim             *harness.Aim // nil: its nodes are known
	chosen          []int        // see [Draw]
	follows, source string       // the names of other episodes, see [plan.follow] and [plan.source]

	armed    bool // its fault is a [SiteCrash]
	restarts bool // its fault is an action that may restart nodes
}

func (p *planned) episode() harness.Episode {
	return harness.Episode{At: p.at, For: p.inForce(), Fault: p.fault, Aim: p.aim}
}

// change returns the episode's membership change, if any.
func (p *planned) change() harness.Change {
	if c, ok := p.fault.(harness.Reconfiguration); ok {
		return c.Change()
	}
	return harness.Change{}
}

// settle is the gap between two episodes that would interfere: the healing of the first must be verified
// before its nodes are targeted again. A container restarts in a few tenths of a second. Short phases use a
// smaller gap.
const settle = time.Second

// scale returns the time in which an entry without a timing has about three episodes. Beyond the base phase, their
// number and their length both grow with the square root of the phase. Membership changes stay few, because each
// may need a spare node.
func (l *plan) scale(s Spec) time.Duration {
	base := l.cluster.BasePhase
	if base <= 0 || l.length <= base || s.Reconfigures() {
		return l.length
	}
	return time.Duration(math.Sqrt(float64(base) * float64(l.length)))
}

// timeline draws the times of an entry's episodes.
func (l *plan) timeline(spec int, rng *rand.Rand) (eps []planned) {
	s := l.specs[spec]
	slots := s.When.slots(rng, l.length, l.scale(s), l.margin)
	if builtin(s.Kind) == upgrades {
		slots = slices.Values(l.upgradeSlots(s.When, rng))
	}
	if s.crashesAtSite() && !s.When.fixed() && s.When.After == "" {
		slots = slices.Values(s.When.windows(rng, l.length, l.scale(s)))
	}
	for when := range slots {
		p := l.blank(spec, rand.New(rand.NewPCG(rng.Uint64(), rng.Uint64())))
		p.slot, p.first = when, len(eps) < l.least(spec)
		if !s.When.fixed() && s.When.Every == 0 {
			p.length = min(p.length, l.longest)
		}
		if eps = append(eps, p); p.kind.Once && len(eps) == l.least(spec) {
			break
		}
	}
	return eps
}

// blank returns an episode of an entry, without a time or a fault.
func (l *plan) blank(spec int, rng *rand.Rand) planned {
	s := l.specs[spec]
	k, _ := kindNamed(s.Kind) // ScheduleOf has validated it
	p := planned{
		kind: k, variant: s.Variant, options: strings.Split(s.Options, ":"), spec: spec, when: s.When, rng: rng,
	}
	p.adaptToSites(s)
	return p
}

// stored is the JSON form of an episode.
type stored struct {
	At      time.Duration   `json:"at_ns"`
	For     time.Duration   `json:"for_ns"`
	Kind    string          `json:"kind"`
	Variant string          `json:"variant,omitempty"` // where it decides how the fault is read
	Fault   json.RawMessage `json:"fault,omitempty"`
	Leader  *storedAim      `json:"leader,omitempty"` // in place of Fault
	Boot    bool            `json:"boot,omitempty"`   // Fault is a [Boot]
	Site    bool            `json:"site,omitempty"`   // Fault is a [SiteCrash] or a [Delay]
	Waits   bool            `json:"waits,omitempty"`
	Eager   bool            `json:"eager,omitempty"`
	Movable bool            `json:"movable,omitempty"` // it avoids nodes that have stopped for good
	Entry   string          `json:"entry,omitempty"`
	Text    string          `json:"text"` // for people; ignored when read

	UntilFailover  bool           `json:"until_failover,omitempty"`
	FailoverFactor float64        `json:"failover_factor,omitempty"`
	Step           *harness.Waits `json:"step,omitempty"`
}

// storedAim is the JSON form of a [harness.Aim].
type storedAim struct {
	ID       string          `json:"id"`
	Faults   json.RawMessage `json:"faults"`
	State    string          `json:"state,omitempty"`
	Choice   uint32          `json:"choice,omitempty"`
	Optional bool            `json:"optional,omitempty"`
}

// Encode returns a schedule as JSON, for exact replay.
func Encode(episodes []harness.Episode) ([]byte, error) {
	out := make([]stored, len(episodes))
	for i, e := range episodes {
		var err error
		s := stored{
			At: e.At, For: e.For, Kind: e.Fault.Kind(), Boot: isBoot(e), Site: atSite(e.Fault), Waits: e.Waits,
			Eager: e.Eager, Entry: e.Entry, Text: e.Fault.String(),
		}
		s.UntilFailover, s.FailoverFactor = e.UntilFailover, e.FailoverFactor
		s.Movable, s.Step = e.Retarget != nil, e.Step
		if e.Aim == nil {
			s.Fault, err = json.Marshal(e.Fault)
		} else {
			s.Leader, s.Text = &storedAim{ID: e.Aim.ID, State: e.Aim.State, Choice: e.Aim.Choice}, "the "+e.Aim.Target()
			s.Leader.Optional = e.Aim.Optional
			s.Leader.Faults, err = json.Marshal(e.Aim.Faults)
		}
		if err != nil {
			return nil, fmt.Errorf("storing the %s fault: %w", s.Kind, err)
		}
		out[i] = s
		if k, err := kindNamed(e.Fault.Kind()); err == nil && k.parts != nil {
			out[i].Variant = SpecOf(e.Fault).Variant
		}
	}
	return json.MarshalIndent(out, "", "  ")
}

// validated is a fault that can check its fields, which a user may have edited in a stored schedule.
type validated interface{ Validate() error }

// Decode parses the output of [Encode].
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
			return nil, fmt.Errorf("episode %d of the schedule: %w; "+
				"a custom fault kind is available only in programs that import its package", i, err)
		}
		if k.parts != nil {
			if k, err = k.as(s.Variant); err != nil {
				return nil, fmt.Errorf("episode %d of the schedule: %w", i, err)
			}
		}
		if s.Boot {
			k.New, s.Leader = func() harness.Fault { return &Boot{} }, nil
		}
		if s.Site {
			k.New = k.newAtSite
		}
		if out[i], err = k.readEpisode(s); err != nil {
			return nil, fmt.Errorf("episode %d of the schedule: %w", i, err)
		}
		out[i].Traits, out[i].Retarget = traitsOf(out[i].Fault), retargeterFor(out[i], !s.Movable)
	}
	return out, nil
}

func (k *Kind) readEpisode(s stored) (e harness.Episode, err error) {
	e = harness.Episode{At: s.At, For: s.For, Waits: s.Waits, Eager: s.Eager, Entry: s.Entry, Step: s.Step}
	if s.Step != nil {
		if err := validateConditions(slices.Concat(s.Step.Before, s.Step.Begun, s.Step.Healed)); err != nil {
			return e, err
		}
	}
	e.UntilFailover, e.FailoverFactor = s.UntilFailover, s.FailoverFactor
	if s.Leader == nil {
		e.Fault, err = k.read(s.Fault)
		return e, err
	}
	var byNode []*json.RawMessage
	if err := json.Unmarshal(s.Leader.Faults, &byNode); err != nil {
		return e, err
	}
	e.Aim = &harness.Aim{
		ID: s.Leader.ID, State: s.Leader.State, Choice: s.Leader.Choice, Faults: make([]harness.Fault, len(byNode)),
	}
	e.Aim.Optional = s.Leader.Optional
	for n, data := range slices.Backward(byNode) {
		if data != nil {
			if e.Fault, err = k.read(*data); err != nil {
				return e, err
			}
			e.Aim.Faults[n] = e.Fault
		}
	}
	if e.Fault == nil {
		return e, errors.New("the episode has no fault for any leader")
	}
	return e, nil
}

// read decodes a stored fault of the kind, and rejects one that would have no effect.
func (k *Kind) read(data []byte) (harness.Fault, error) {
	f := k.New()
	err := json.Unmarshal(data, f)
	if err == nil && k.On != Network && len(f.Nodes()) == 0 {
		err = fmt.Errorf("the %s fault targets no node", k.Name)
	}
	if v, ok := f.(validated); ok && err == nil {
		err = v.Validate()
	}
	if err == nil && f.Kind() != k.Name {
		err = fmt.Errorf("the fields of the %s fault describe a fault of the kind %s", k.Name, f.Kind())
	}
	return f, err
}

// keeps returns an error if a fault changes when it is stored and read back, because replays and regression
// cases would then be wrong.
func (k *Kind) keeps(f harness.Fault) error {
	if f.Kind() != k.Name {
		return fmt.Errorf("fault kind %q creates a fault whose Kind method returns %q: return the name of the kind",
			k.Name, f.Kind())
	}
	data, err := json.Marshal(f)
	if err != nil {
		return fmt.Errorf("the %s fault cannot be stored: %w", k.Name, err)
	}
	reader := *k
	if atSite(f) {
		reader.New = k.newAtSite
	}
	back, err := reader.read(data)
	if err != nil {
		return fmt.Errorf("the %s fault cannot be read back from %s: %w", k.Name, data, err)
	}
	if back.Kind() != k.Name || back.String() != f.String() || !slices.Equal(back.Nodes(), f.Nodes()) {
		return fmt.Errorf("the %s fault %s changes when it is read back from %s: "+
			"keep its parameters in exported fields", k.Name, f, data)
	}
	return nil
}
