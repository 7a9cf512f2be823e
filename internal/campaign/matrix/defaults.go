package matrix

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// DefaultMixes returns the mixes of a matrix for which the user chose none: no faults, the default
// faults of each setting, and the fallback if a setting has no such default.
func (c *Config) DefaultMixes(fallback []Mix) []Mix {
	mixes := []Mix{{Name: "none"}}
	for _, setting := range c.Settings {
		s, own := c.Base, fallback
		s.Setting = setting
		if list := s.SettingDefaults().Nemesis; list != "" {
			own = []Mix{MixOf(list)}
		}
		for _, m := range own {
			if !slices.ContainsFunc(mixes, func(other Mix) bool { return other.Name == m.Name }) {
				mixes = append(mixes, m)
			}
		}
	}
	return mixes
}

// named reports whether the user or the setting of a row has asked for a mix.
func (c *Config) named(r row, m Mix) bool {
	return slices.Contains(c.Pinned, "nemesis") || m.Nemesis == r.spec.SettingDefaults().Nemesis
}

// omits reports whether a row has no runs under a default mix of power or disk faults. A sole mix is no default.
func (c *Config) omits(r row, m Mix) bool {
	if c.addedDiskLoss(m) {
		return !c.suitsDiskLoss(r, m)
	}
	power := nemesis.Spec{Kind: "power"}
	byDefault := m.Nemesis == power.Kind && len(c.Mixes) > 1 && !c.named(r, m)
	return byDefault && experiment.CheckDefault(r.spec, power) != nil
}

// MixOf returns the mix that has all faults of a list.
func MixOf(list string) Mix { return Mix{strings.NewReplacer(",", "+", " ", "").Replace(list), list} }

// durations describes the lengths of the rows' runs.
func durations(rows []row) string {
	var all []string
	for i := range rows {
		if d := textfmt.Span(rows[i].spec.Duration()); !slices.Contains(all, d) {
			all = append(all, d)
		}
	}
	return strings.Join(all, " or ")
}
