package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// LeaderIDs is the answer of a node that names itself and the leader by the system's own identifiers.
// [Led.Leader] returns it as its error, because one node cannot supply the leader's number. The runner
// matches the answers of all nodes each time it asks, so identifiers may change during a run.
type LeaderIDs struct {
	Own    string `json:"own"`
	Leader string `json:"leader"` // empty if the node knows of none
}

func (ids LeaderIDs) Error() string { return fmt.Sprintf("own ID %q, leader %q", ids.Own, ids.Leader) }

// leaderAnswer is the result of [Led.Leader] at one node.
type leaderAnswer struct {
	leader int
	ids    *LeaderIDs // if not nil, it replaces leader
	err    error      // why the node has no vote
}

// newLeaderAnswer separates an answer by identifiers from a failure. [Led.Leader] returns both as errors.
func newLeaderAnswer(leader int, err error) leaderAnswer {
	if ids, ok := errors.AsType[LeaderIDs](err); ok {
		return leaderAnswer{ids: &ids}
	}
	return leaderAnswer{leader: leader, err: err}
}

func (a leaderAnswer) knowsLeader() bool {
	if a.ids != nil {
		return a.ids.Leader != ""
	}
	return a.err == nil && a.leader >= 0
}

// vote reports whether the answer counts, and whether it names a node that gave the answer theirs.
func (a leaderAnswer) vote(node int, theirs leaderAnswer) (counts, names bool) {
	if a.ids != nil {
		return true, a.knowsLeader() && theirs.ids != nil && a.ids.Leader == theirs.ids.Own
	}
	return a.err == nil, a.err == nil && a.leader == node
}

func (a leaderAnswer) String() string {
	switch {
	case a.err != nil:
		return textfmt.Clip(strings.Join(strings.Fields(a.err.Error()), " "), 300)
	case a.ids != nil:
		return textfmt.Clip(a.ids.Error(), 300)
	case a.leader < 0:
		return "no leader"
	}
	return fmt.Sprintf("leader n%d", a.leader)
}

// pollLeader asks the running members among the first size nodes for their leader. The leader must name itself, and a
// majority of the votes must agree, because a deposed leader may still name itself. An error lists the answers.
func pollLeader(ctx context.Context, w World, system Led, size int, members []int, limit time.Duration) (int, error) {
	ctx, cancel := w.Timeout(ctx, limit)
	defer cancel()
	answers := slices.Repeat([]leaderAnswer{{err: errors.New("not asked")}}, size)
	err := w.All(ctx, size, func(ctx context.Context, n int) error {
		if slices.Contains(members, n) {
			answers[n] = askLeader(ctx, w, system, n)
		}
		return nil
	})
	elected, votes := countVotes(answers)
	if len(elected) == 1 {
		return elected[0], nil
	}
	problem := errors.New("the nodes agreed on none")
	if ctx.Err() != nil && 2*votes < len(members) {
		problem = fmt.Errorf("%w within %s", errFewAnswers, textfmt.Span(limit))
	}
	var each []string
	for n, a := range answers {
		if slices.Contains(members, n) {
			each = append(each, fmt.Sprintf("n%d: %s", n, a))
		}
	}
	return 0, because(fmt.Errorf("%w [%s]", problem, strings.Join(each, "; ")), err)
}

func askLeader(ctx context.Context, w World, system Led, node int) (a leaderAnswer) {
	switch s, err := w.Status(ctx, node); {
	case err != nil:
		a.err = err
	case !s.Up:
		a.err = errors.New("down")
	case s.Paused:
		a.err = errors.New("paused")
	default:
		var leader int
		err = guard("Leader", func() (err error) {
			leader, err = system.Leader(ctx, w, node)
			return err
		})
		a = newLeaderAnswer(leader, err)
	}
	return a
}

// countVotes returns the nodes that name themselves and have a majority, and the number of votes. Several
// nodes qualify only if they report the same identifier.
func countVotes(answers []leaderAnswer) (elected []int, votes int) {
	support := make([]int, len(answers))
	for n, candidate := range answers {
		counts, stands := candidate.vote(n, candidate)
		if counts {
			votes++
		}
		for _, a := range answers {
			if _, names := a.vote(n, candidate); names && stands {
				support[n]++
			}
		}
	}
	for n := range answers {
		if 2*support[n] > votes {
			elected = append(elected, n)
		}
	}
	return elected, votes
}
