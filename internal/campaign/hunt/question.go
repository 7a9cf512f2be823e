package hunt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// Question is all that decides a report. Shards of one hunt have the same.
type Question struct {
	Subject string `json:"subject"`
	Setting string `json:"setting"`
	World   string `json:"world"`
	Seed    uint64 `json:"seed,string"`
	Search
	// Args are the arguments of the command that does the whole hunt. They spell --runs as --seeds,
	// so that bisect can pass them to earlier versions.
	Args []string `json:"args"`
	// Faults and Claims are those that were named. A hunt that tested one in no run is not green.
	Faults []string         `json:"faults,omitempty"`
	Claims []checkers.Claim `json:"claims,omitempty"`
	Known  []string         `json:"known,omitempty"` // the names of the cases that were run first
	Assay  Build            `json:"assay"`
	// Opening are the scenarios with which the hunt starts, and Pool the faults that random runs draw from.
	Opening []Scenario `json:"opening,omitempty"`
	Pool    []string   `json:"pool,omitempty"`
	// Inherited is nil unless a corpus guided the hunt, which only earlier releases did.
	Inherited *Inherited `json:"corpus,omitempty"`
	// Quorums is zero unless N, R and W were all chosen. Otherwise they may differ from run to run.
	Quorums quorum.Sizes `json:"quorums,omitzero"`
}

// ofServers reports whether the nodes are whole programs.
func (q *Question) ofServers() bool { return experiment.WorldNamed(q.World).Compiled }

// inRealTime reports whether the nodes are real processes.
func (q *Question) inRealTime() bool { return !experiment.Simulated(q.World) }

// guidedPeriod is the interval of the guided runs of servers.
const guidedPeriod = 8

// drawn reports whether a run is independent of all others.
func (q *Question) drawn(number int) bool {
	opening := len(q.opening())
	if !q.ofServers() {
		opening *= openingRounds
	}

	switch {
	case number < opening || q.Scenarios != "" || q.inRealTime():
		return true
	case !q.ofServers() || q.Opening == nil: // hunts of earlier releases had no slots
		return q.Search.drawn(number)
	}
	guided := (number-opening)%guidedPeriod == guidedPeriod-1
	unprepared := number%q.Block < MostJobs && q.Inherited == nil
	return !guided || q.Unguided || unprepared
}

func (c *Config) question() Question {
	s := &c.Base
	args := append([]string{"hunt"}, s.Subject.FileFlag()...)
	add := func(needed bool, words ...string) {
		if needed {
			args = append(args, words...)
		}
	}
	usual := Usual(s.Subject, s.World)
	add(s.Subject.Beside && s.Subject.File == "", "--subject="+s.Subject.Name)
	defaults, always := catalogue.FlagsOf(&usual.Base), append(s.DefaultedFlags(), "world")
	if s.Zones != "" { // as flags, the defaults that follow from zones would be pinned
		usual.Base.Zones = s.Zones
		usual.Base.FitZones(c.Pinned...)
		always = slices.Concat(always, c.Pinned, []string{"zones"})
	}
	catalogue.FlagsOf(s).VisitAll(func(f *pflag.Flag) {
		value := f.Value.String()
		pins := slices.Contains(c.Pinned, f.Name) && (f.Name == briefFlag || f.Name == stopOnFlag ||
			slices.Contains(catalogue.Parameters, f.Name))
		for one := range strings.SplitSeq(value, "\n") { // a repeated flag has a line for each value
			add(slices.Contains(always, f.Name) || pins || value != defaults.Lookup(f.Name).Value.String(),
				"--"+f.Name+"="+one)
		}
	})
	add(s.Promised, "--promised")
	add(c.Seeds > 0, fmt.Sprint("--seeds=", c.Seeds))
	add(c.For > 0, "--for="+rangecheck.Text(c.For))
	add(c.Block != usual.Block, fmt.Sprint("--block=", c.Block))
	add(c.Unguided, "--unguided")
	add(c.ScenarioFile != "", "--scenario-file="+c.ScenarioFile)
	add(c.Scenarios != "", "--scenarios="+c.Scenarios)
	add(c.KeepGoing, "--keep-going")
	var chosen quorum.Sizes
	if s.N != 0 && s.R != 0 && s.W != 0 {
		chosen = quorum.Sizes{N: s.N, R: s.R, W: s.W}.Resolved()
	}
	return Question{Subject: s.Subject.Name, Setting: s.Setting, World: s.World, Seed: s.Seed, Search: c.Search, Args: args,
		Claims: s.Claims, Assay: ThisBuild(), Quorums: chosen}
}
