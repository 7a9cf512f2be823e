package catalogue

import (
	"errors"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// A Shape restricts a scenario to subjects of some size or design. The zero value allows all.
type Shape string

const (
	singleNode    Shape = "single-node"
	multiNode     Shape = "cluster"
	multiMaster   Shape = "multi-master"
	coordinated   Shape = "coordinated" // a cluster that is not multi-master
	sessionTokens Shape = "session-tokens"
)

func (s Shape) validate() error {
	known := []Shape{singleNode, multiNode, multiMaster, coordinated, sessionTokens}
	if s != "" && !slices.Contains(known, s) {
		return textfmt.Unknown("shape", string(s), xslices.Strings(known))
	}
	return nil
}

// A Design is what a subject declares and promises, as far as it decides which scenarios suit it.
type Design struct {
	Nodes int
	// Eventual means that the store promises no fresh reads, so its nodes may accept conflicting writes.
	Eventual bool
	// Leaderless means that, in addition, the store has neither a leader nor quorums that it has to wait for.
	Leaderless    bool
	SessionTokens bool
}

// Check returns an error if a subject has another shape.
func (s Shape) Check(d Design) error {
	switch {
	case s == singleNode && d.Nodes > 1:
		return errors.New("it is for a single node")
	case s != "" && s != singleNode && d.Nodes == 1:
		return errors.New("it needs several nodes")
	case s == multiMaster && !d.Eventual:
		return errors.New("it is for stores whose nodes accept writes alone")
	case s == coordinated && d.Leaderless:
		return errors.New("it is for stores with a leader or with quorums")
	case s == sessionTokens && !d.SessionTokens:
		return errors.New("it needs clients with session tokens")
	}
	return nil
}
