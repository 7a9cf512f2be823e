package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// scenario is an entry of the catalogue or of the user's file, with its part in one hunt.
type scenario struct {
	catalogue.Scenario

	// opens means that a hunt starts with the scenario, and is unknown unless one of its runs counts.
	// Such a scenario may use faults that random runs do not.
	opens bool
	early bool // see catalogue.Entry
	named bool // --scenarios lists it
	own   bool // it is the user's, so no part of it is omitted silently

	values map[string][]value // Load, parsed
}

// parseScenarios reads a file of scenarios, whose loads must be parameters of a hunt.
func parseScenarios(text []byte, opens bool, parse catalogue.FaultParser) ([]scenario, error) {
	entries, err := catalogue.Parse(text, parse)
	if err != nil {
		return nil, err
	}
	all := make([]scenario, len(entries))
	for i, entry := range entries {
		all[i] = scenario{Scenario: entry, opens: opens}
		if err := all[i].parseLoad(); err != nil {
			return nil, fmt.Errorf("scenario %s: load: %w", entry.Name, err)
		}
	}
	return all, nil
}

func (s *scenario) parseLoad() error {
	s.values = map[string][]value{}
	for _, flag := range slices.Sorted(maps.Keys(s.Load)) {
		if err := checkParameter(flag); err != nil {
			return err
		}
		if len(s.Load[flag]) == 0 {
			return fmt.Errorf("%s has no value", flag)
		}
		for _, text := range s.Load[flag] {
			v, err := parseValue(flag, text)
			if err != nil {
				return err
			}
			s.values[flag] = append(s.values[flag], v)
		}
	}
	return nil
}

// builtinScenarios returns the scenarios of each world.
var builtinScenarios = sync.OnceValue(func() map[string][]scenario {
	all := map[string][]scenario{}
	for _, w := range experiment.AllWorlds() {
		for _, entry := range catalogue.Hunted(w.Name) {
			s := scenario{Scenario: entry.Scenario, opens: !w.StateMachines, early: entry.Early}
			if err := s.parseLoad(); err != nil {
				panic(fmt.Sprintf("the scenario %s: %v", s.Name, err))
			}
			all[w.Name] = append(all[w.Name], s)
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
