package matrix

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// stated returns the claims that the user named or, by default, those that a spec's setting mentions.
func (c *Config) stated(s *experiment.Spec) []checkers.Claim {
	if c.Claims == nil {
		return checkers.SortClaims(append(s.Judged(), s.Watched()...))
	}
	asked := slices.DeleteFunc(slices.Clone(c.Claims), func(x checkers.Claim) bool {
		d, _ := checkers.Define(x) // a user's claim may have replaced the built-in one
		watched := d.Always != "" && (x == checkers.NoForbiddenLog || x == checkers.Invariants)
		return !s.CanJudge(x) || watched
	})
	return checkers.SortClaims(append(asked, s.Watched()...))
}

// isIncidental reports whether ordinary runs owe no verdict on a claim.
func (c *Config) isIncidental(claim checkers.Claim) bool {
	d, _ := checkers.Define(claim)
	return d.Incidental && c.Claims == nil
}

// addComparisons gives each row the default claims and those of the other rows, unless the user named the claims.
func (c *Config) addComparisons(rows []row) {
	if c.Claims != nil {
		return
	}
	all := checkers.UsualClaims()
	for i := range rows {
		all = append(all, rows[i].spec.Judged()...)
	}
	all = checkers.SortClaims(all)
	for i := range rows {
		r := &rows[i]
		stated := c.stated(&r.spec)
		for _, claim := range all {
			d, _ := checkers.Define(claim)
			if d.Always == "" && r.spec.AimsAt(claim) && !slices.Contains(stated, claim) {
				r.compared = append(r.compared, claim)
			}
		}
	}
}

// judged returns the claims to check for a row.
func (c *Config) judged(r *row) []checkers.Claim {
	return checkers.SortClaims(append(c.stated(&r.spec), r.compared...))
}

// claims returns the claims of all rows, in table order.
func (c *Config) claims(rows []row) (all []checkers.Claim) {
	for i := range rows {
		all = append(all, c.judged(&rows[i])...)
	}
	return checkers.SortClaims(all)
}
