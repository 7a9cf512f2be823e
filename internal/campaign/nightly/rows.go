package nightly

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// A row is what takes turns in a nightly run: a setting, with one entry of Config.Quorums if there are any.
type row struct {
	setting string
	sizes   quorum.Sizes
}

func (c *Config) label(r row) string {
	return r.setting + " " + experiment.LevelsOf(c.Subject, r.setting).Text(r.sizes)
}

// expandQuorums replaces each setting with the names of its rows.
func (c *Config) expandQuorums() error {
	if c.Quorums == nil {
		return nil
	}
	if c.Overrides.N != 0 || c.Overrides.R != 0 || c.Overrides.W != 0 {
		return errors.New("nightly: --quorums already chooses N, R and W: omit --n, --r and --w")
	}
	if err := quorum.CheckList(c.Quorums, experiment.MaxNodes); err != nil {
		return fmt.Errorf("nightly: --quorums: %w", err)
	}
	settings := c.Settings
	c.Settings, c.rows = nil, map[string]row{}
	for _, setting := range settings {
		for _, sizes := range c.Quorums {
			r := row{setting, sizes}
			c.rows[c.label(r)] = r
			c.Settings = append(c.Settings, c.label(r))
		}
	}
	return nil
}

// choose gives a spec the setting and the quorums of a row.
func (c *Config) choose(s *experiment.Spec, name string) {
	r, hasQuorums := c.rows[name]
	if !hasQuorums {
		s.Setting = name
		return
	}
	s.Setting = r.setting
	s.N = r.sizes.N
	s.R, s.W = r.sizes.R, r.sizes.W
	s.Nodes = max(s.Nodes, s.N)
}

// rowOf returns the name of a run's row.
func (c *Config) rowOf(s *experiment.Spec) string {
	d, _ := s.Deployed() // an invalid spec has no quorums
	return c.rowName(Scope{Setting: s.Setting, N: d.N, R: d.R, W: d.W})
}

func (c *Config) rowName(s Scope) string {
	if c.Quorums == nil || s.N == 0 {
		return s.Setting
	}
	return c.label(row{s.Setting, quorum.Sizes{N: s.N, R: s.R, W: s.W}})
}

// plainSettings returns the settings of the rows.
func (c *Config) plainSettings() (settings []string) {
	for _, name := range c.Settings {
		settings = xslices.AppendNew(settings, cmp.Or(c.rows[name].setting, name))
	}
	return settings
}

// neglectedFirst orders rows by their runs in a stage of the recent nightly runs, so that short ones take turns.
func (n *night) neglectedFirst(stage string, rows []string) []string {
	runs := map[string]int{}
	for _, s := range n.earlier[max(0, len(n.earlier)-trend):] {
		for key, c := range s.cells() {
			if key.stage == stage {
				runs[n.cfg.rowName(key.Scope)] += c.Runs
			}
		}
	}
	return slices.SortedStableFunc(slices.Values(rows), func(a, b string) int { return runs[a] - runs[b] })
}
