package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/assay-chaos/assay/harness"
)

const (
	firstAttempt = time.Second // the time limit of an action's first attempt; each later one gets that much more
	retryPause   = 100 * time.Millisecond
)

// Actions implements harness.Operable.
func (System) Actions() []harness.Action {
	return []harness.Action{
		{Name: "compact", Doc: "discard the history before the current revision, on all members"},
		{Name: "defragment", Doc: "rewrite the database file of one member"},
		{Name: "transfer", Doc: "transfer the leadership to another member"},
	}
}

// Act repeats an action until it succeeds, because other faults may be in force.
func (s System) Act(ctx context.Context, w harness.World, action string, node int) (string, error) {
	for attempt := 1; ; attempt++ {
		limited, cancel := w.Timeout(ctx, time.Duration(attempt)*firstAttempt)
		evidence, err := ask(w, node, func(c client) (string, error) {
			switch action {
			case "compact":
				return c.compact(limited, int64(s.number("compact-keep", 0)))
			case "defragment":
				return c.defragment(limited)
			case "transfer":
				return c.transfer(limited, w, attempt)
			}
			return "", fmt.Errorf("etcd has no action %s: %w", action, errors.ErrUnsupported)
		})
		cancel()
		if errors.Is(err, errors.ErrUnsupported) || pauseAfter(ctx, w, err) == nil || ctx.Err() != nil {
			return evidence, err
		}
	}
}

// pauseAfter returns err. It first waits if that is not nil, so that the caller's retries do not flood the nodes.
func pauseAfter(ctx context.Context, w harness.World, err error) error {
	if err != nil {
		_ = w.Sleep(ctx, retryPause) // the caller sees that ctx is done
	}
	return err
}

// compact returns when the compaction is committed. The members delete the revisions afterwards.
func (c client) compact(ctx context.Context, keep int64) (string, error) {
	r, err := c.KV.Get(ctx, "ready")
	if err != nil {
		return "", err
	}
	revision := max(1, r.Header.Revision-keep)
	if _, err = c.Compact(ctx, revision); errors.Is(err, rpctypes.ErrCompacted) {
		return fmt.Sprintf("revision %d was already compacted", revision), nil
	}
	return fmt.Sprintf("compacted at revision %d", revision), err
}

func (c client) defragment(ctx context.Context) (string, error) {
	before, err := c.status(ctx)
	if err != nil {
		return "", err
	}
	if _, err := c.maintenance().Defragment(ctx, &etcdserverpb.DefragmentRequest{}); err != nil {
		return "", err
	}
	after, err := c.status(ctx)
	return fmt.Sprintf("the database had %d bytes and has %d", before.DbSize, after.GetDbSize()), err
}

// transfer moves the leadership to the client's node. If that node leads, successive attempts try
// the other voting members in turn.
func (c client) transfer(ctx context.Context, w harness.World, attempt int) (string, error) {
	members, err := c.members(ctx, w)
	if err != nil {
		return "", err
	}
	status, err := c.status(ctx)
	if err != nil {
		return "", err
	}
	voters := slices.DeleteFunc(members, func(m member) bool { return m.learner })
	from := slices.IndexFunc(voters, func(m member) bool { return m.id == status.Leader })
	to := slices.IndexFunc(voters, func(m member) bool { return m.id == status.Header.MemberId })
	switch {
	case from < 0 || to < 0:
		return "", errors.New("the node knows no leader, or does not vote")
	case len(voters) == 1:
		return fmt.Sprintf("n%d remains the leader, because no other member votes", voters[from].node), nil
	case from == to:
		to = (from + 1 + (attempt-1)%(len(voters)-1)) % len(voters)
	}
	return ask(w, voters[from].node, func(leader client) (string, error) {
		_, err := leader.MoveLeader(ctx, voters[to].id)
		return fmt.Sprintf("the leadership moved from n%d to n%d", voters[from].node, voters[to].node), err
	})
}
