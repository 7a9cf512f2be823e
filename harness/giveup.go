package harness

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// This file shortens the wait for a restarted node in a run that has already failed; see [Options.Violated].

// crashPatience is how long a node may take to become ready once another has crashed for good. It may
// be waiting for a quorum that will never return.
const crashPatience = 15 * time.Second

// checkPeers returns an error if the wait for a node should end because of another node's crash. If
// damaged files excuse that crash, the run may still hold, so the node gets the time for recovery.
func (r *run) checkPeers(ctx context.Context, waited time.Duration) error {
	if r.opts.Violated == nil || waited < crashPatience {
		return nil
	}
	crashes, _ := r.crashes(ctx) // the run manifest reports the error
	for _, c := range crashes {
		final := !c.Excused() || c.Damaged && waited >= r.test.RecoverWithin
		if !final || !slices.Contains(r.roster.members(), c.Node) {
			continue
		}
		if s, err := r.status(ctx, c.Node); err == nil && !s.Up {
			return fmt.Errorf("was not ready within %s, and node %d has crashed for good",
				textfmt.Span(waited.Round(time.Second)), c.Node)
		}
	}
	return nil
}

// giveUp reports whether to stop a run that has a violation, and has waited for a restarted node for the
// whole time for recovery. The run then has no recovery phase, so a node that is only slow breaks no claim.
func (r *run) giveUp(now int64) bool {
	patience := max(r.test.RecoverWithin, crashPatience)
	if r.opts.Violated == nil || now-max(r.faults.heldSince.Load(), r.ready.reviewed) < int64(patience) {
		return false
	}
	r.ready.reviewed = now
	nodes := r.ready.awaited()
	if len(nodes) == 0 || !r.opts.Violated(r.rec.SoFar()) {
		return false
	}
	r.warn("the run was stopped, because a claim was already broken and the restarted node %d was not ready within %s",
		nodes[0], textfmt.Span(patience))
	return true
}
