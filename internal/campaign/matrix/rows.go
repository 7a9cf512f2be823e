package matrix

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// row is one setting of the store: a row under every claim.
type row struct {
	label  string // the name of its rows in the matrix
	file   string // for names of directories
	sizes  Quorums
	detail string
	spec   experiment.Spec
	// compared are the claims that are checked only for comparison. They may stay undecided.
	compared []checkers.Claim
	// added are the mixes that it has beside the requested ones.
	added []Mix
}

func (r *row) scope() ledger.Scope { return ledger.Scope{World: r.spec.World, Setting: r.label} }

// rows returns a row for each setting, cluster size and workload, and with Grid for each R and W. It omits a
// workload that a setting does not support, unless no other was requested.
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
				s.UseDefaults(append([]string{"nemesis"}, c.Pinned...)...) // the mixes have the faults
				if c.Grid > 0 {
					s.N = c.Grid
				}
				s.Adjust(experiment.AddNodes)
				s.Claims = []checkers.Claim{checkers.NoCrash} // a row without promises is valid too
				if err := s.Validate(); err != nil {
					if len(works) > 1 && s.Unfit() {
						continue
					}
					return nil, err
				}
				grown, err := c.grown(s, own[i], len(own) > 1)
				if err != nil {
					return nil, err
				}
				for i := range grown {
					grown[i].spec.Claims = c.Base.Claims
					if len(works) > 1 {
						grown[i].qualify(work, work)
					}
				}
				rows = append(rows, grown...)
			}
		}
	}
	if c.Claims == nil && len(rows) > 0 && len(c.claims(rows)) == 0 {
		return nil, errors.New("no setting claims anything: choose claims with --claims")
	}
	c.addComparisons(rows)
	rows = slices.DeleteFunc(rows, func(r row) bool { return len(c.judged(&r)) == 0 })
	for i := range rows {
		if r := &rows[i]; len(r.spec.Claimed()) == 0 {
			r.spec.Claims = c.judged(r)
		}
	}
	rows = distinct(rows)
	if len(rows) == 0 && len(c.Claims) > 0 {
		return nil, fmt.Errorf("none of the claims %s can be checked on the workloads %s, or no setting supports those workloads", checkers.ListClaims(c.Claims), strings.Join(works, ", "))
	}
	if len(rows) == 0 {
		return nil, fmt.Errorf("no setting supports the workloads %s and promises something about them",
			strings.Join(works, ", "))
	}
	return rows, nil
}

// distinct adds the cluster size to rows with the same name, and removes duplicates.
func distinct(rows []row) []row {
	named := map[string]int{}
	for _, r := range rows {
		named[r.label]++
	}
	var out []row
	for _, r := range rows {
		if named[r.label] > 1 {
			r.qualify(fmt.Sprintf("on %d nodes", r.spec.Nodes), fmt.Sprintf("on-%d", r.spec.Nodes))
		}
		if !slices.ContainsFunc(out, func(other row) bool { return other.label == r.label }) {
			out = append(out, r)
		}
	}
	return out
}

// grown returns the row of a spec, or the rows of its quorums or its grid.
func (c *Config) grown(s experiment.Spec, nodes int, sized bool) ([]row, error) {
	if len(c.Quorums) > 0 {
		return c.quorumRows(s, nodes)
	}
	if c.Grid == 0 {
		r, err := newRow(s, sized)
		return []row{r}, err
	}
	var rows []row
	levels := experiment.LevelsOf(s.Subject, s.Setting)
	for s.R = 1; s.R <= c.Grid; s.R++ {
		for s.W = 1; s.W <= c.Grid; s.W++ {
			if levels.Check(Quorums{N: c.Grid, R: s.R, W: s.W}) != nil {
				continue
			}
			r, err := c.quorumRow(s)
			if err != nil {
				return nil, fmt.Errorf("--grid: %w", err)
			}
			rows = append(rows, r)
		}
	}
	return rows, nil
}

// newRow names the row of a spec. Its label has the sizes only if sized is set; see [results.Setup].
func newRow(s experiment.Spec, sized bool) (row, error) {
	d, err := s.Deployed()
	if err != nil {
		return row{}, err
	}
	q := Quorums{N: d.N, R: d.R, W: d.W}
	r := row{label: s.Setting, file: q.FileName(s.Setting), sizes: q, spec: s}
	switch {
	case sized && q.N == 0:
		r.qualify(fmt.Sprintf("on %d", s.Nodes), fmt.Sprintf("on-%d", s.Nodes))
	case sized:
		r.label = s.Setting + " " + experiment.LevelsOf(s.Subject, s.Setting).Text(q)
	}
	return r, nil
}

// qualify extends the names of a row to distinguish it from others.
func (r *row) qualify(detail, file string) {
	r.label += " " + detail
	r.file += "-" + file
	r.detail = strings.TrimSpace(r.detail + " " + detail)
}

func (c *Config) setup(r *row) results.Setup {
	s := results.Setup{Row: r.label, Setting: r.spec.Setting, Sizes: r.sizes, Detail: r.detail}
	if set, err := r.spec.Subject.Setting(s.Setting); err == nil {
		s.Doc = set.Doc
	}
	if levels := experiment.LevelsOf(r.spec.Subject, s.Setting); len(levels) > 0 {
		s.Levels = levels.Text(r.sizes)
	}
	if len(c.Workloads) > 1 {
		s.Workload = r.spec.Workload
	}
	if zonesOf(&r.spec) != nil {
		s.Zones = r.spec.Zones
	}
	return s
}

// sizesOf returns the cluster sizes of one setting.
func (c *Config) sizesOf(setting string) (own []int) {
	if !c.DefaultNodes {
		return c.sizes()
	}
	s := c.Base
	s.Setting, s.N = setting, max(s.N, c.Grid)
	for _, s.Nodes = range c.sizes() {
		own = xslices.AppendNew(own, s.DefaultNodes())
	}
	return own
}

// sizes returns the cluster sizes.
func (c *Config) sizes() []int {
	if len(c.Nodes) > 0 && !c.nodesFollowQuorums() {
		return c.Nodes
	}
	return []int{c.Base.Nodes}
}
