package hunt

import (
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/nemesis"
)

// A corpus collects the exposures and behaviours of a block's runs, which guide its later runs. Exposures take
// priority over rare behaviours. In a hunt of servers, the behaviours only group the failures.
//
// Source of the latter: Lemieux, Sen, FairFuzz, ASE 2018.
type corpus struct {
	trails []*trail

	blocks   blockNames
	passed   int                            // runs that have added their behaviours
	suspects map[ledger.Key]map[string]bool // see cause.go
	saved    []*observation                 // the runs of a corpus file

	all    []*behaviour
	byName map[string]*behaviour
	// A family is the behaviours whose names are equal up to the colon. Families are equally likely, so that
	// thousands of message orders do not outweigh a few marks.
	families []string
	members  map[string][]*behaviour
}

// A lead describes how to produce a run. The zero lead draws an independent run.
type lead struct {
	aimed    *planner.Run    // the whole run, if it is an aimed one
	scenario *fittedScenario // the scenario of a drawn run; nil: any, or none
	drew     *fittedScenario // the scenario that the run got
	retry    string          // the name of a scenario that is to run again
	first    nemesis.Spec    // the entry of the scenario's first row whose turn it is; zero: any
	// due are the faults of a random run, whose turn it is.
	due      []nemesis.Spec
	serves   []task // the obligations for which those faults are due; the claim of the first must count
	parent   *observation
	exposure *exposure // the parent's exposure to target; nil: mutate the parent
}

// A trail is the leads of the exposures of one name.
type trail struct {
	name string
	// Both are stacks. Targeted runs come before mutants, which may add further exposures.
	targeted, mutants []lead
	followed          int
}

const (
	// The number of leads that one run adds to a trail.
	targetedOfRun, mutantsOfRun = 2, 6
	// mostFollowed bounds the leads that a block follows, because some stores have exposures by design.
	mostFollowed = 100
)

type behaviour struct {
	name string
	uses int // runs that showed it, and mutants that were made for it
	last *observation
}

func newCorpus() *corpus {
	return &corpus{byName: map[string]*behaviour{}, members: map[string][]*behaviour{},
		suspects: map[ledger.Key]map[string]bool{}}
}

func (c *corpus) add(o *observation) {
	behaviours := slices.Concat(o.behaviours, c.blocks.executed(o.cover))
	for _, name := range behaviours {
		if c.byName[name] == nil {
			o.fresh++
		}
	}
	if o.failure != nil || o.from.exposure != nil { // a targeted run repeats its parent
		return
	}
	c.addExposures(o)
	if o.idle != "" { // its mutants would test too little as well
		return
	}
	c.passed++
	for _, name := range behaviours {
		if b := c.behaviour(name); b.last != o { // inlined code has several blocks of one name
			b.uses, b.last = b.uses+1, o
		}
	}
}

// behaviour returns the record of a behaviour, which it creates if necessary.
func (c *corpus) behaviour(name string) *behaviour {
	b := c.byName[name]
	if b == nil {
		b = &behaviour{name: name}
		family, _, _ := strings.Cut(name, ":")
		if c.members[family] == nil {
			c.families = append(c.families, family)
		}
		c.all, c.byName[name], c.members[family] = append(c.all, b), b, append(c.members[family], b)
	}
	return b
}

func (c *corpus) addExposures(o *observation) {
	targeted := map[*trail]int{}
	for i := range o.exposures {
		x := &o.exposures[i]
		t := c.trail(x.Name)
		n, seen := targeted[t]
		if !seen {
			t.mutants = append(t.mutants, slices.Repeat([]lead{{parent: o}}, mutantsOfRun)...)
		}
		if n < targetedOfRun && x.At >= 0 && len(x.Holders)+len(x.Unsynced) > 0 {
			t.targeted, n = append(t.targeted, lead{parent: o, exposure: x}), n+1
		}
		targeted[t] = n
	}
}

func (c *corpus) trail(name string) *trail {
	i := slices.IndexFunc(c.trails, func(t *trail) bool { return t.name == name })
	if i < 0 {
		i, c.trails = len(c.trails), append(c.trails, &trail{name: name})
	}
	return c.trails[i]
}

// choose returns the lead for a run.
func (c *corpus) choose(rng *rand.Rand) lead {
	if c.saved != nil {
		return lead{parent: pick(rng, c.saved)}
	}
	var freshest *trail
	followed := 0
	for _, t := range c.trails {
		followed += t.followed
		if len(t.targeted)+len(t.mutants) > 0 && (freshest == nil || t.followed < freshest.followed) {
			freshest = t
		}
	}
	if freshest != nil && followed < mostFollowed {
		return freshest.follow()
	}
	return lead{parent: c.rare(rng)}
}

func (t *trail) follow() (l lead) {
	from := &t.targeted
	if len(t.targeted) == 0 {
		from = &t.mutants
	}
	last := len(*from) - 1
	l, *from = (*from)[last], (*from)[:last]
	t.followed++
	return l
}

// tournament is the size of the sample from which the rarest behaviour is chosen.
const tournament = 8

// rare returns a run that has shown a rare behaviour; nil if there is none.
func (c *corpus) rare(rng *rand.Rand) *observation {
	if c.families == nil {
		return nil
	}
	family := c.members[pick(rng, c.families)]
	rarest := pick(rng, family)
	for range tournament - 1 {
		if b := pick(rng, family); b.uses < rarest.uses {
			rarest = b
		}
	}
	rarest.uses++
	return rarest.last
}
