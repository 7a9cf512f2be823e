package matrix

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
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

// applies reports whether a row has runs under a mix. Power and disk faults are not a default for every row.
func (c *Config) applies(r row, m Mix) bool {
	s := c.spec(r, m)
	if c.added[m] {
		return slices.Contains(r.added, m)
	}
	power := nemesis.Spec{Kind: "power"}
	byDefault := m.Nemesis == power.Kind && len(c.Mixes)-len(c.added) > 1 && !c.named(r, m)
	return !s.Unfit() && (!byDefault || experiment.CheckDefault(r.spec, power) == nil)
}

// addMixes adds the mix of ExtendMixes, and mixes with fewer faults for the promises that the requested ones suspend.
func (c *Config) addMixes(rows []row) {
	for i, r := range rows {
		rows[i].added = c.narrowMixes(r)
		if !c.ExtendMixes || r.sizes.N == 0 || r.spec.Nodes < 2 || r.spec.SettingDefaults().Nemesis != "" {
			continue
		}
		for _, m := range []Mix{replaceMix, rollbackMix} {
			s := c.spec(r, m)
			s.Nemesis = s.Usual(s.Nemesis)
			if len(kindsOf(&s)) == 2 && s.Validate() == nil {
				rows[i].added = append(rows[i].added, m)
				break
			}
		}
	}
	c.added = map[Mix]bool{}
	for _, r := range rows {
		for _, m := range r.added {
			if !slices.Contains(c.Mixes, m) {
				c.Mixes, c.added[m] = append(slices.Clip(c.Mixes), m), true
			}
		}
	}
}

// narrowMixes returns mixes for the promises of a row that no mix with a fault tests. If nobody named the mixes, these
// are only the promises that the setting lists.
func (c *Config) narrowMixes(r row) (mixes []Mix) {
	deployed, _ := r.spec.Deployed() // the row was validated
	for _, m := range c.Mixes {
		s := c.spec(r, m)
		s.Promised = true
		s.Claims = slices.DeleteFunc(c.stated(&r.spec), func(claim checkers.Claim) bool {
			tests := func(other Mix) bool {
				return other.Nemesis != "" && c.applies(r, other) && planner.Promises(new(c.spec(r, other)))(claim)
			}
			wanted := c.requires(r, m) || slices.Contains(deployed.Claimed, claim)
			return !wanted || slices.ContainsFunc(c.Mixes, tests)
		})
		var l ledger.Ledger
		planner.Require(&l, r.scope(), s, ledger.Default)
		for _, narrow := range planner.Cover(s, planner.Unserved(s, l.Unmet())) {
			mixes = append(mixes, MixOf(narrow.Nemesis))
		}
	}
	return mixes
}

// requires reports whether each fault of a mix was named.
func (c *Config) requires(r row, m Mix) bool { return c.named(r, m) && !nemesis.IsAll(m.Nemesis) }

// explores reports whether nobody asked for a mix, and the promises of none of the rows cover it.
func (c *Config) explores(m Mix, rows ...row) bool {
	return c.added[m] && c.ExtendMixes && losesData(m) && !slices.ContainsFunc(rows, func(r row) bool {
		deployed, _ := r.spec.Deployed() // the row was validated
		return deployed.CoversDiskLoss
	})
}

// MixOf returns the mix that has all faults of a list.
func MixOf(list string) Mix { return Mix{strings.NewReplacer(",", "+", " ", "").Replace(list), list} }

// durations describes the lengths of the rows' runs.
func durations(rows []row) string {
	var all []string
	for i := range rows {
		all = xslices.AppendNew(all, textfmt.Span(rows[i].spec.Duration()))
	}
	return strings.Join(all, " or ")
}
