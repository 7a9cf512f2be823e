package catalogue

import (
	"fmt"
	"slices"
	"sync"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

// Entry is a scenario that is aimed at some claims. The first lines of aimed.yaml describe the fields.
type Entry struct {
	Scenario
	Claims     []checkers.Claim
	Worlds     []string
	ExtraNodes bool
	FullLength bool
	Walks      int
	Sites      harness.SitePattern
	During     Procedure
	// Early means that a hunt starts with an optional entry, as it does with the required ones. An aimed entry runs
	// first in real time.
	Early bool
	// StepsOf names the aimed entry whose steps a scenario of hunts shares.
	StepsOf string
}

// Procedure is something in which a server changes its files in several steps.
type Procedure string

const (
	Compaction Procedure = "compaction"
	Recovery   Procedure = "recovery"
	Failover   Procedure = "failover" // includes the former leader's catch-up
)

// UnmarshalYAML implements [yaml.Unmarshaler].
func (e *Entry) UnmarshalYAML(n *yaml.Node) error {
	err := e.decode(n, map[string]field{
		"exposes":     {&e.Claims, "a list of claims"},
		"worlds":      {&e.Worlds, "a list of worlds"},
		"steps":       {&e.Steps, "a list of steps"},
		"steps-of":    {&e.StepsOf, "the name of an aimed entry"},
		"full-length": {&e.FullLength, "true or false"},
		"walks":       {&e.Walks, "a number"},
		"sites":       {&e.Sites, "a pattern of sites"},
		"during":      {&e.During, "a procedure"},
		"early":       {&e.Early, "true or false"},
		"extra-nodes": {&e.ExtraNodes, "true or false"},
	})
	if err != nil {
		return err
	}
	return e.parseRows(nemesis.Parse)
}

var aimed = sync.OnceValue(func() []*Entry { return load("scenarios/aimed.yaml") })

var hunted = sync.OnceValue(func() []*Entry {
	all := load("scenarios/hunts.yaml")
	for _, e := range all {
		for _, shared := range Aimed(e.Worlds[0]) {
			if shared.Name == e.StepsOf {
				e.Doc, e.Steps, e.Repeat = shared.Doc, shared.Steps, shared.Repeat
			}
		}
		if e.Steps != nil {
			e.Rows = rowsOf(e.Steps)
		}
	}
	return all
})

func load(file string) (all []*Entry) {
	text, err := files.ReadFile(file)
	if err == nil {
		err = yaml.Unmarshal(text, &all)
	}
	if err != nil {
		panic(fmt.Sprintf("%s: %v", file, err))
	}
	return all
}

// Aimed returns the entries of a world, the most productive first. The caller must not change them.
func Aimed(world string) []*Entry { return inWorld(aimed(), world) }

// Hunted is like Aimed, for the further scenarios of hunts.
func Hunted(world string) []*Entry { return inWorld(hunted(), world) }

func inWorld(all []*Entry, world string) []*Entry {
	return slices.DeleteFunc(slices.Clone(all), func(e *Entry) bool {
		return e.Worlds != nil && !slices.Contains(e.Worlds, world)
	})
}

// HasSteps reports whether the faults of the entry's runs are steps.
func (e *Entry) HasSteps() bool { return e.Steps != nil || e.Walks > 0 }

// Exposes reports whether the entry is aimed at a claim.
func (e *Entry) Exposes(c checkers.Claim) bool {
	return slices.Contains(e.Claims, c) || slices.Contains(e.Claims, representative(c))
}

// Checks reports whether a violation of a claim in a run of the entry is a failure of the store.
func (e *Entry) Checks(c checkers.Claim) bool {
	d, _ := checkers.Define(c)
	switch {
	case d.Always != "", slices.Contains(e.Claims, c):
		return true
	case e.Load["move-every"] != nil: // a promise about sessions may assume that a client stays at its node
		return c == representative(c) || c == checkers.FreshReads
	case e.Load["tail-delay"] != nil && d.Models == nil: // the network stays too slow for a time bound
		return false
	}
	return AppliesToAnyLoad(c)
}

// AppliesToAnyLoad reports whether the promise of a claim also covers runs without the ordinary load.
func AppliesToAnyLoad(c checkers.Claim) bool { return representative(c) != "" }

// representative returns the claim that stands for c in the catalogue. There is none for a claim about a rate or a
// delay during faults, because its promise assumes the ordinary load.
func representative(c checkers.Claim) checkers.Claim {
	d, _ := checkers.Define(c)
	switch {
	case c == checkers.BoundedStaleness:
		return ""
	case c == checkers.Recovers, d.Always != "":
		return checkers.Recovers
	case d.Models != nil && d.Ending:
		return checkers.NoLostWrites
	case d.Models != nil:
		return checkers.Linearizable
	case d.Replicas:
		return checkers.Converges
	}
	return ""
}
