package matrix

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results/experiment"
)

// row is one setting of the store: a row under every claim.
type row struct {
	label string // for the table
	file  string // for names of directories
	spec  experiment.Spec
}

// rows are the settings for each size of the cluster, with each workload, and with
// Grid for every R and W of that N. Where a setting cannot do a workload there is
// no row, unless it was the only one asked for.
func (c *Config) rows() ([]row, error) {
	sizes := c.sizes()
	works := c.Workloads
	if len(works) == 0 {
		works = []string{c.Base.Workload}
	}
	var rows []row
	for i := range sizes {
		for _, setting := range c.Settings {
			own := c.sizesOf(setting)
			if i >= len(own) {
				continue
			}
			for _, work := range works {
				s := c.Base
				s.Setting, s.Nodes, s.Workload = setting, own[i], work
				if c.Grid > 0 {
					s.N = c.Grid
				}
				s.Adjust(experiment.AddNodes)
				if len(s.Claimed()) == 0 { // it promises nothing, so that only what is named can be judged
					if s.Claims = c.judged(&row{spec: s}); len(s.Claims) == 0 && len(c.Settings) > 1 {
						continue
					}
				}
				if err := s.Validate(); err != nil {
					if len(works) > 1 && s.Unfit() {
						continue
					}
					return nil, err
				}
				grown, err := c.grown(s, len(own) > 1)
				if err != nil {
					return nil, err
				}
				for i := range grown {
					if len(works) > 1 {
						grown[i].label += " " + work
						grown[i].file += "-" + work
					}
				}
				rows = append(rows, grown...)
			}
		}
	}
	rows = slices.DeleteFunc(rows, func(r row) bool { return len(c.judged(&r)) == 0 })
	rows = distinct(rows)
	if len(rows) == 0 && len(c.Claims) > 0 {
		return nil, fmt.Errorf("none of the claims %s can be checked on the workloads %s, or no setting supports those workloads", checkers.ListClaims(c.Claims), strings.Join(works, ", "))
	}
	if len(rows) == 0 {
		return nil, fmt.Errorf("no setting supports the workloads %s and promises something about them", strings.Join(works, ", "))
	}
	return rows, nil
}

// distinct tells rows of one name apart by the size of their cluster, and drops those
// that are there twice.
func distinct(rows []row) []row {
	named := map[string]int{}
	for _, r := range rows {
		named[r.label]++
	}
	seen := map[string]bool{}
	var out []row
	for _, r := range rows {
		if named[r.label] > 1 {
			r.label += fmt.Sprintf(" on %d nodes", r.spec.Nodes)
			r.file += fmt.Sprintf("-on-%d", r.spec.Nodes)
		}
		if !seen[r.label] {
			seen[r.label] = true
			out = append(out, r)
		}
	}
	return out
}

// judged gives the claims that are judged of a row.
func (c *Config) judged(r *row) []checkers.Claim {
	if c.Claims == nil {
		return checkers.SortClaims(append(r.spec.Judged(), r.spec.Watched()...))
	}
	asked := slices.DeleteFunc(slices.Clone(c.Claims), func(x checkers.Claim) bool {
		return !r.spec.CanJudge(x) || x == checkers.NoForbiddenLog || x == checkers.Invariants
	})
	return checkers.SortClaims(append(asked, r.spec.Watched()...))
}

// claims are all that are judged, in their order.
func (c *Config) claims(rows []row) []checkers.Claim {
	return slices.DeleteFunc(checkers.Claims(), func(x checkers.Claim) bool {
		return !slices.ContainsFunc(rows, func(r row) bool { return slices.Contains(c.judged(&r), x) })
	})
}

// grown gives the row of a spec, or those of its grid.
func (c *Config) grown(s experiment.Spec, sized bool) ([]row, error) {
	if c.Grid == 0 {
		r := row{label: s.Setting, file: s.Setting, spec: s}
		return []row{r}, r.name(sized)
	}
	var rows []row
	for s.R = 1; s.R <= c.Grid; s.R++ {
		for s.W = 1; s.W <= c.Grid; s.W++ {
			if err := s.Validate(); err != nil {
				return nil, fmt.Errorf("--grid: %w", err)
			}
			r := row{spec: s}
			if err := r.name(true); err != nil {
				return nil, err
			}
			rows = append(rows, r)
		}
	}
	return rows, nil
}

// name calls a row by its setting, and with N, R and W where others have the same.
func (r *row) name(numbers bool) error {
	r.label, r.file = r.spec.Setting, r.spec.Setting
	if !numbers {
		return nil
	}
	d, err := r.spec.Deployed()
	if err != nil {
		return err
	}
	if d.N == 0 { // the store has no such numbers
		r.label += fmt.Sprintf(" on %d", r.spec.Nodes)
		r.file += fmt.Sprintf("-on-%d", r.spec.Nodes)
		return nil
	}
	r.label += fmt.Sprintf(" %d/%d/%d", d.N, d.R, d.W)
	r.file += fmt.Sprintf("-%d-%d-%d", d.N, d.R, d.W)
	return nil
}

// sizesOf returns the cluster sizes of one setting.
func (c *Config) sizesOf(setting string) (own []int) {
	if !c.DefaultNodes {
		return c.sizes()
	}
	s := c.Base
	s.Setting = setting
	for _, s.Nodes = range c.sizes() {
		if nodes := s.DefaultNodes(); !slices.Contains(own, nodes) {
			own = append(own, nodes)
		}
	}
	return own
}

// sizes of the cluster.
func (c *Config) sizes() []int {
	if len(c.Nodes) > 0 {
		return c.Nodes
	}
	return []int{c.Base.Nodes}
}
