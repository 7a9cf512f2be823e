package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// scenarios returns the user's scenarios, followed by the built-in ones that they do not replace.
func (c *Config) scenarios() (all []*catalogue.Entry, err error) {
	if c.ScenarioFile != "" {
		text, err := results.ReadFile(c.ScenarioFile)
		if err != nil {
			return nil, fmt.Errorf("reading the scenarios: %w", err)
		}
		if all, err = catalogue.Parse(text, c.parseFaults); err != nil {
			return nil, fmt.Errorf("%s: %w", c.ScenarioFile, err)
		}
	}

	for _, e := range slices.Concat(catalogue.Later(c.Base.World), catalogue.FirstRound(c.Base.World)) {
		if catalogue.Find(all, e.Name) == nil {
			all = append(all, e)
		}
	}
	if c.Scenarios == "" {
		return all, nil
	}
	return c.named(all)
}

// named returns the scenarios that the user has listed.
func (c *Config) named(all []*catalogue.Entry) ([]*catalogue.Entry, error) {
	only, err := textfmt.Names(c.Scenarios)
	if only == nil {
		return nil, cmp.Or(err, errors.New("--scenarios names no scenario"))
	}

	var known []string
	named := []*catalogue.Entry{}
	for _, e := range all {
		known = append(known, e.Name)
		if slices.Contains(only, e.Name) || slices.Contains(only, e.Formerly) {
			selected := *e
			selected.Named = true
			named = append(named, &selected)
		}
	}

	if experiment.WorldNamed(c.Base.World).Compiled {
		known = append(known, crashPointsName)
	}
	for _, name := range only {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("%s: %w", experiment.Where(c.Base.World), textfmt.Unknown("scenario", name, known))
		}
	}
	return named, nil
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
