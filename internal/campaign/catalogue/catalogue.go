// Package catalogue holds what assay knows about breaking stores, as data.
//
// The folder scenarios has one file for each topic, and order.yaml says which scenarios the first round of a plan has.
// Package planner fits them to a subject. A built-in scenario has the format of docs/reference/scenarios.md, and these
// further keys:
//
//	exposes      The claims that the scenario is aimed at, or everything. linearizable stands for all claims about what
//	             clients observe, no-lost-write for those about the final data, and recovers for no-crash and the like.
//	             An aimed scenario has exactly its load. Any other draws the values that it does not set.
//	formerly     The name that it had in a release, and that an aimed scenario has now. That name selects both.
//	worlds       Where it runs: sim, program or real-time. The default is everywhere.
//	in           The keys that have other values in one of those worlds.
//	extra-nodes  The cluster has two nodes more than N, if the subject permits that.
//	bare         The cluster has the smallest quorums that the rules of the promises cover, so no replica hides a loss.
//	needs        As in a user's file. An aimed scenario that needs values gets the forms that the probes have found.
//	options      The first round has runs with the extremes of the subject's options, and with each value that has no order.
//	steps        They become a fault list with the parts and conditions of docs/development/planning.md#steps:
//	               inject A or B [or none] [as NAME]   begins the first possible fault; later turns prefer the next
//	               briefly A or B [or none]            also heals it at once
//	               heal [NAME]                         heals one fault, or all; the end of the steps does so too
//	               await CONDITION, sleep DURATION     between two changes, the conditions come first
//	               sleep N timeouts                    that many operation timeouts
//	               for each action: [STEP...]          repeats those steps, in which action stands for each in turn
//	             A run counts only if its conditions were met, and each fault without "or none" took effect.
//	             Periodic faults race with the store on purpose, so a scenario with those has rows or tracks instead.
//	repeat       In real time, steps occur half as often.
//	full-length  The scenario is left out, not shortened, if the user has chosen too short a duration.
//	walks        The scenario has this many runs with random steps; see walk.go.
//	seeds        The first round has this many runs of the scenario.
//	random       Its faults are drawn. A scenario without this key, steps or faults has those of its request.
//	sites        A pattern. Each run is aimed at a matching site, whose name replaces a pattern that is only *.
//	             In files=*, its file does.
//	during       The procedure with those sites. A probe finds them, under the load of the first such scenario.
//	early        In real time an aimed scenario runs first, so that even a short test has a crash, a partition and
//	             skew. A hunt has any other during its first round, although it is optional.
//	optional     In real time an aimed scenario runs after the others, and a default Go test makes it only if there is
//	             time. A hunt of servers has any other only in its later rounds.
package catalogue

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
)

// Entry is a scenario: faults and a load that expose one class of bug. Random runs would draw such a combination once
// in several hundred runs.
type Entry struct {
	Name     string
	Formerly string
	// Situation is a short noun phrase for reports, such as "a crash during a compaction". A user's scenario may have none.
	Situation string
	Doc       string
	Claims    []checkers.Claim // the key exposes

	Steps  []Step
	Walks  int
	Seeds  int
	Random bool
	// Tracks has the rows of the key faults, or else the tracks. Composed means the latter.
	Tracks   []Track
	Composed bool
	Repeat   int
	Failover time.Duration
	Frozen   bool
	Sites    harness.SitePattern
	During   Procedure

	Load       map[string]words
	Needs      words
	Shape      Shape
	Survivable bool
	ExtraNodes bool
	FullLength bool
	Options    bool
	Bare       bool

	Weight   int
	Optional bool
	Early    bool
	// Own means that the scenario is from the user's file, so no part of it is omitted silently.
	Own bool
	// Named means that the user has selected it.
	Named bool
}

// Procedure is something in which a server changes its files in several steps.
type Procedure string

const (
	Compaction Procedure = "compaction"
	Recovery   Procedure = "recovery"
	Failover   Procedure = "failover" // includes the former leader's catch-up
	Action     Procedure = "action"
)

// WithArticle returns a phrase such as "a compaction".
func (p Procedure) WithArticle() string {
	if p == Action {
		return "an action"
	}
	return "a " + string(p)
}

// Aimed reports whether the scenario is aimed at some claims.
func (e *Entry) Aimed() bool { return e.Claims != nil }

// Chosen reports whether the user has written or selected the scenario.
func (e *Entry) Chosen() bool { return e.Own || e.Named }

// HasSteps reports whether the faults of the entry's runs are steps.
func (e *Entry) HasSteps() bool { return e.Steps != nil || e.Walks > 0 }

// AwaitsProbe reports whether the entry has no run until an optional probe has ended.
func (e *Entry) AwaitsProbe() bool { return e.Sites != "" || slices.Contains(e.Needs, ValuesFlag) }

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
	case e.Load["move-every"] != nil && e.Shape != sessionTokens: // a promise about sessions may assume that a client stays at its node
		return c == representative(c) || c == checkers.FreshReads
	case e.Load["tail-delay"] != nil && (d.Models == nil || c == checkers.BoundedStaleness): // the network stays too slow for a time bound
		return false
	}
	return AppliesToAnyLoad(c)
}

// AppliesToAnyLoad reports whether the promise of a claim also covers runs without the ordinary load.
func AppliesToAnyLoad(c checkers.Claim) bool { return representative(c) != "" }

// representative returns the claim that stands for c in the catalogue. There is none for a claim about the
// rate of service during faults, because its promise assumes the ordinary load.
func representative(c checkers.Claim) checkers.Claim {
	d, _ := checkers.Define(c)
	switch {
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
