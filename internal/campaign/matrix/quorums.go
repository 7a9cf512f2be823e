package matrix

import (
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// Quorums is a choice of N, R and W.
type Quorums = quorum.Sizes

// nodesFollowQuorums reports whether each entry of Quorums determines the size of its own cluster.
func (c *Config) nodesFollowQuorums() bool {
	return len(c.Quorums) > 0 && (c.DefaultNodes || len(c.Nodes) == 0)
}

func (c *Config) checkQuorums() error {
	switch {
	case (len(c.Quorums) > 0 || c.Grid > 0) && (c.Base.R != 0 || c.Base.W != 0):
		return errors.New("--quorums and --grid already choose R and W: omit --r and --w")
	case len(c.Quorums) == 0:
		return nil
	case c.Grid > 0:
		return errors.New("--quorums and --grid both choose N, R and W: omit one of them")
	case c.Base.N > 0:
		return errors.New("--quorums already chooses N: omit --n")
	}
	if err := quorum.CheckList(c.Quorums, experiment.MaxNodes); err != nil {
		return fmt.Errorf("--quorums: %w", err)
	}
	for _, q := range c.Quorums {
		if nodes := slices.Min(c.sizes()); !c.nodesFollowQuorums() && nodes < q.N {
			return fmt.Errorf("--quorums %s does not fit on --nodes %d: use at least %d, or omit --nodes", q, nodes, q.N)
		}
	}
	return nil
}

// quorumRows returns a row of the spec for each entry of Quorums.
func (c *Config) quorumRows(s experiment.Spec, nodes int) ([]row, error) {
	if d, err := s.Deployed(); err == nil && d.N == 0 {
		return nil, fmt.Errorf("the setting %s has no configurable N, R and W: omit --quorums, "+
			"or declare quorums; see docs/tutorials/quorums.md", s.Setting)
	}
	var rows []row
	for _, q := range c.Quorums {
		s.Nodes, s.N, s.R, s.W = nodes, q.N, q.R, q.W
		if c.nodesFollowQuorums() {
			s.Nodes = experiment.NodesForReplicas(s)
		}
		s.Adjust(experiment.AddNodes)
		r, err := c.quorumRow(s)
		if err != nil {
			return nil, fmt.Errorf("--quorums %s: %w", q, err)
		}
		if r.sizes != q {
			return nil, fmt.Errorf("--quorums %s: the setting %s uses %s instead: choose another with --setting",
				q, s.Setting, r.sizes)
		}
		rows = append(rows, r)
	}
	return rows, nil
}

// quorumRow returns the row of a spec whose R and W the matrix has chosen.
func (c *Config) quorumRow(s experiment.Spec) (row, error) {
	if len(s.Claimed()) == 0 { // no rule promises anything for these quorums
		s.Claims = c.judged(&row{spec: s})
	}
	if err := s.Validate(); err != nil {
		return row{}, err
	}
	return newRow(s, true)
}
