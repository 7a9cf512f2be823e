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
func (y *readiness) checkPeers(ctx context.Context, waited time.Duration) error {
	if y.opts.Violated == nil || waited < crashPatience {
		return nil
	}
	crashes, _ := y.crashes.all(ctx) // the run manifest reports the error
	for _, c := range crashes {
		final := !c.Excused() || c.Damaged && waited >= y.test.RecoverWithin
		if !final || !slices.Contains(y.roster.members(), c.Node) {
			continue
		}
		if s, err := y.status(ctx, c.Node); err == nil && !s.Up {
			return fmt.Errorf("was not ready within %s, and node %d has crashed for good",
				textfmt.Span(waited.Round(time.Second)), c.Node)
		}
	}
	return nil
}

// giveUp reports whether to stop a run that has a violation, and has waited for a restarted node for the
// whole time for recovery. The run then has no recovery phase, so a node that is only slow breaks no claim.
func (st *stopping) giveUp(now int64) bool {
	patience := max(st.test.RecoverWithin, crashPatience)
	if st.opts.Violated == nil || now-max(st.delay.heldSince.Load(), st.lookedWhileHeld) < int64(patience) {
		return false
	}
	st.lookedWhileHeld = now
	nodes := st.ready.awaited()
	if len(nodes) == 0 || !st.opts.Violated(st.rec.SoFar()) {
		return false
	}
	st.warn("the run was stopped, because a claim was already broken and the restarted node %d was not ready within %s",
		nodes[0], textfmt.Span(patience))
	return true
}
