package crashpoints

import (
	"context"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// finalClaims are decided by the data that the nodes have at the end of a run, so they need no load after a crash.
var finalClaims = []checkers.Claim{checkers.NoLostWrites, checkers.Converges}

// rejoinNext decides a state by the run that would confirm a loss of data: the load ends at the crash, the node
// restarts among its peers, and all nodes are read.
func (s *step) rejoinNext(ctx context.Context) error {
	c := s.rejoining[0]
	s.rejoining = slices.Delete(s.rejoining, 0, 1)
	spec, err := c.source.repeat(c, suspect(checkers.NoLostWrites, "", ""))
	if err != nil {
		return fmt.Errorf("planning a run with the crash point %s: %w", describe(c), err)
	}
	out := s.execute(ctx, spec, nil)
	switch {
	case s.failed:
		s.covered.Failed++
	case ctx.Err() != nil:
	case out == nil || !crashed(out.Run, c):
		s.countUndecided(c, "the crash did not recur")
	case allAnswered(out.Run):
		s.countRejoined(c, out)
	case c.Damaged:
		s.countUndecided(c, unanswered)
	default: // only a run with further load can show that a node does not serve
		why := suspect(checkers.Recovers, unanswered, unanswered)
		if err := s.confirm(ctx, c, why); err != nil {
			return err
		}
		s.countSuspect(ctx, c, why)
	}
	return nil
}

const unanswered = "a node could not be read at the end of the run"

// crashed reports whether the crash of a state took effect in a run. A source has no crashes of its own.
func crashed(run *harness.Result, c *candidate) bool {
	return run.History != nil && slices.ContainsFunc(run.History.Faults, func(f history.Fault) bool {
		return f.Kind == c.fault().Kind() && f.Effect.OK
	})
}

// allAnswered reports whether no node failed the reads at the end of a run.
func allAnswered(run *harness.Result) bool {
	rows := slices.Concat(run.Replicas, run.FinalReads)
	return !slices.ContainsFunc(rows, func(row []harness.Replica) bool { return row == nil })
}

// countRejoined counts a state by the claims that its run has upheld. A run whose load ends early tests too little
// to be evidence for the other claims.
func (s *step) countRejoined(c *candidate, out *trial.Outcome) {
	upheld := map[checkers.Claim]int{}
	for _, claim := range finalClaims {
		if r := out.Result(claim); r.Verdict == checkers.Held || r.Code == checkers.Untested {
			upheld[claim] = 1
		}
	}
	if len(upheld) == 0 || out.Run.Account.EndedEarly != "" {
		s.countUndecided(c, "the run decided neither no-lost-write nor converges")
		return
	}
	s.covered.count(result{}, c.first != nil)
	s.covered.Add(&Coverage{Rejoined: 1, Upheld: upheld})
}

// countUndecided counts a state whose run has shown nothing. It has recovered if the node started alone.
func (s *step) countUndecided(c *candidate, reason string) {
	s.covered.Add(&Coverage{Undecided: 1, FirstUndecided: fmt.Sprintf("with %s, %s", describe(c), reason)})
	if !c.excused {
		s.covered.count(result{}, c.first != nil)
	}
}
