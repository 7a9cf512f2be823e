package hunt

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// scenario combines faults and a load that expose one class of bug. Random runs would draw such a
// combination once in several hundred runs. docs/reference/scenarios.md describes the fields.
type scenario struct {
	Name       string
	Doc        string
	Faults     []words
	Load       map[string]words
	Needs      words
	Shape      shape
	Weight     int
	Repeat     int
	Failover   time.Duration
	Frozen     bool
	Survivable bool
	Optional   bool

	// opens means that a hunt starts with the scenario, and is unknown unless one of its runs counts.
	// Such a scenario may use faults that random runs do not.
	opens bool
	named bool // --scenarios lists it
	own   bool // it is the user's, so no part of it is omitted silently

	rows   [][]nemesis.Spec   // Faults, parsed; the zero Spec is none
	values map[string][]value // Load, parsed
}

// A faultParser parses a fault list, which may name the roles and states of the subject.
type faultParser func(list string) ([]nemesis.Spec, error)

// The words that a scenario adds to the syntax of faults.
const (
	noFault = "none"
	// throughout is the timing of an episode that lasts as long as the fault phase.
	throughout = "@throughout"
	// anyClass is a file pattern that each run draws from the files of the nodes; see [survey].
	anyClass = "files={class}"
	// allFiles stands for anyClass in a parsed entry.
	allFiles = "files=*"
)

const maxWeight, maxRepeat = 100, 100

//go:embed scenarios/*.yaml
var builtinFiles embed.FS

// builtinScenarios returns the scenarios of each world.
var builtinScenarios = sync.OnceValue(func() map[string][]scenario {
	all := map[string][]scenario{}
	for _, w := range experiment.AllWorlds() {
		file := w.Name
		if !w.Simulated {
			file = "real"
		}
		text, err := builtinFiles.ReadFile("scenarios/" + file + ".yaml")
		if err == nil {
			all[w.Name], err = parseScenarios(text, !w.StateMachines, nemesis.Parse)
		}
		if err != nil {
			panic(fmt.Sprintf("the scenarios of the %s world: %v", w.Name, err))
		}
	}
	return all
})

// scenarios returns the user's scenarios, followed by the built-in ones that they do not replace.
func (c *Config) scenarios() (all []scenario, err error) {
	if c.ScenarioFile != "" {
		text, err := results.ReadFile(c.ScenarioFile)
		if err != nil {
			return nil, fmt.Errorf("reading the scenarios: %w", err)
		}
		if all, err = parseScenarios(text, true, c.parseFaults); err != nil {
			return nil, fmt.Errorf("%s: %w", c.ScenarioFile, err)
		}
		for i := range all {
			all[i].own = true
		}
	}
	for _, s := range builtinScenarios()[c.Base.World] {
		if !slices.Contains(namesOf(all), s.Name) {
			all = append(all, s)
		}
	}
	if c.Scenarios == "" {
		return all, nil
	}
	only, err := textfmt.Names(c.Scenarios)
	if only == nil {
		return nil, cmp.Or(err, errors.New("--scenarios names no scenario"))
	}
	known := namesOf(all)
	if experiment.WorldNamed(c.Base.World).Compiled {
		known = append(known, crashPointsName)
	}
	for _, name := range only {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("%s: %w",
				experiment.Where(c.Base.World), textfmt.Unknown("scenario", name, known))
		}
	}
	all = slices.DeleteFunc(all, func(s scenario) bool { return !slices.Contains(only, s.Name) })
	for i := range all {
		all[i].opens, all[i].Optional = true, false
		all[i].named = true
	}
	return all, nil
}

func (c *Config) parseFaults(list string) ([]nemesis.Spec, error) {
	set, err := c.Base.Subject.Setting(c.Base.Setting)
	if err == nil {
		list, err = set.Canonical(list, 0)
	}
	if err != nil {
		return nil, err
	}
	return nemesis.Parse(list)
}

func namesOf(all []scenario) (names []string) {
	for _, s := range all {
		names = append(names, s.Name)
	}
	return names
}
