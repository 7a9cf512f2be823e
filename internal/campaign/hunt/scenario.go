package hunt

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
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
	Weight     int
	Frozen     bool
	Survivable bool

	// opens means that a hunt starts with the scenario, and is unknown unless one of its runs counts.
	// Such a scenario may use faults that random runs do not.
	opens bool
	own   bool // it is the user's, so no part of it is omitted silently
	// parse reads a fault list, which may name the roles and states of the subject.
	parse faultParser
}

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

const maxWeight = 100

//go:embed scenarios/*.yaml
var builtinFiles embed.FS

// builtinScenarios returns the scenarios of each simulated world.
var builtinScenarios = sync.OnceValue(func() map[string][]scenario {
	all := map[string][]scenario{}
	for _, w := range experiment.AllWorlds() {
		if !w.Simulated {
			continue
		}
		text, err := builtinFiles.ReadFile("scenarios/" + w.Name + ".yaml")
		if err == nil {
			all[w.Name], err = parseScenarios(text, w.Compiled, nemesis.Parse)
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
	for _, name := range only {
		if !slices.Contains(namesOf(all), name) {
			return nil, fmt.Errorf("%s: %w", experiment.Where(c.Base.World), textfmt.Unknown("scenario", name, namesOf(all)))
		}
	}
	all = slices.DeleteFunc(all, func(s scenario) bool { return !slices.Contains(only, s.Name) })
	for i := range all {
		all[i].opens = true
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

// parseScenarios reads a file of scenarios.
func parseScenarios(text []byte, opens bool, parse faultParser) (all []scenario, err error) {
	if all, err = decodeScenarios(text); err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, errors.New("it has no scenario")
	}
	for i := range all {
		s := &all[i]
		s.opens, s.parse = opens, parse
		if err := textfmt.CheckName(fmt.Sprint("scenario ", i+1), s.Name); err != nil {
			return nil, err
		}
		if slices.Contains(namesOf(all[:i]), s.Name) {
			return nil, fmt.Errorf("two scenarios are named %s", s.Name)
		}
		if err := s.validate(); err != nil {
			return nil, fmt.Errorf("scenario %s: %w", s.Name, err)
		}
	}
	return all, nil
}

func (s *scenario) validate() error {
	switch {
	case len(s.Faults) == 0 || slices.ContainsFunc(s.Faults, func(row words) bool { return len(row) == 0 }):
		return errors.New("faults needs at least one row, and each row at least one entry")
	case slices.Contains(s.Faults[0], noFault):
		return errors.New("the first row of faults cannot have the entry none")
	case s.Weight < 0 || s.Weight > maxWeight:
		return fmt.Errorf("the weight is %d: use 1 to %d", s.Weight, maxWeight)
	}
	for i, row := range s.Faults {
		for _, text := range row {
			if _, err := s.entry(i, text, time.Second); err != nil {
				return err
			}
		}
	}
	var flags []string
	for _, d := range dimensions {
		flags = append(flags, d.flag)
	}
	for _, flag := range slices.Sorted(maps.Keys(s.Load)) {
		if !slices.Contains(flags, flag) {
			return fmt.Errorf("load: %w", textfmt.Unknown("flag", flag, flags))
		}
		if len(s.Load[flag]) == 0 {
			return fmt.Errorf("load: %s has no value", flag)
		}
		for i, value := range s.Load[flag] {
			var err error
			if s.Load[flag][i], err = flagValue(flag, value); err != nil {
				return fmt.Errorf("load: %w", err)
			}
		}
	}
	for _, flag := range s.Needs {
		if s.Load[flag] == nil {
			return fmt.Errorf("it needs %q, for which its load has no values", flag)
		}
	}
	return nil
}

// entry parses one fault of a row, for a fault phase of the given length. The zero Spec is none.
func (s *scenario) entry(row int, text string, phase time.Duration) (nemesis.Spec, error) {
	if text == noFault {
		return nemesis.Spec{}, nil
	}
	plain, whole := strings.CutSuffix(strings.Replace(text, anyClass, allFiles, 1), throughout)
	var earlier []string // an entry may refer to those of earlier rows
	for _, r := range s.Faults[:row] {
		if i := slices.IndexFunc(r, func(e string) bool { return e != noFault }); i >= 0 {
			earlier = append(earlier, strings.TrimSuffix(strings.Replace(r[i], anyClass, allFiles, 1), throughout))
		}
	}
	list, err := s.parse(plain)
	if err != nil && earlier != nil {
		if list, err = s.parse(strings.Join(append(earlier, plain), ",")); err == nil {
			list = list[min(len(earlier), len(list)):]
		}
	}
	switch {
	case err != nil:
		return nemesis.Spec{}, err
	case len(list) != 1:
		return nemesis.Spec{}, fmt.Errorf("%q is not a single fault: give each fault its own entry", text)
	case whole && s.Frozen: // it stays in any case
		list[0].When = nemesis.Timing{Times: 1}
	case whole:
		list[0].When = nemesis.Timing{To: phase}
	}
	return list[0], nil
}
