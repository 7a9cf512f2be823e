package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// siteHold is the lease under which a real node waits at a site for its crash.
const siteHold = 10 * time.Second

// CheckFileSites returns an error if the entry crashes a node at a site that a [harness.SiteHolder] does not see.
func (s Spec) CheckFileSites() error {
	if !s.crashesAtSite() {
		return nil
	}
	return cmp.Or(siteOption.Or(s.draw(), "").CheckFiles(), againOption.Or(s.draw(), "").CheckFiles())
}

// checkHoldable returns an error if the crash needs more than a [harness.SiteHolder].
func (c *SiteCrash) checkHoldable() error {
	if c == nil {
		return nil
	}
	if c.Pass != 0 || c.Seed != 0 || c.Corrupt != "" || (c.Again != nil && c.Again.Power) {
		return errors.New("only the simulator can reproduce a crash point of a hunt: use --world program")
	}
	return cmp.Or(c.Site.CheckFiles(), c.Again.checkHoldable())
}

// hold waits until a real node is at the site. The crash is left to Apply, so that the history has the fault from the
// moment at which it affects clients.
func (c *SiteCrash) hold(ctx context.Context, w harness.SiteHolder, window time.Duration) (*siteCrashed, error) {
	pass, err := w.HoldAt(ctx, c.trap(c.Targets, window, siteHold), func() error { return nil })
	if err != nil {
		return nil, err
	}
	if pass == nil {
		return nil, idleError(c.whyMissed(w.Sites()))
	}

	_ = w.Sleep(ctx, c.Lag) // Cancellation only shortens the lag.
	return c.crashed(Kill{Targets: []int{pass.Node}}, *pass, min(c.Lag, time.Duration(w.Now()-pass.At))), nil
}

// applyHeld crashes the node that is held, and then once more during its recovery if the fault has a second site.
func (c *siteCrashed) applyHeld(ctx context.Context, w harness.SiteHolder, lease time.Duration) error {
	again := c.armed.Again
	if err := c.armed.crashHeld(ctx, w, c.Fault, c.pass, lease); err != nil || again == nil {
		return err
	}

	pass, err := w.HoldAt(ctx, again.trap(c.Nodes(), recoveryPatience, siteHold), func() error {
		return w.Start(ctx, c.pass.Node)
	})
	if err != nil {
		return err
	}
	if pass == nil {
		c.againUnreached = true
		return fmt.Errorf("the restarted node did not pass %s", again.Site)
	}

	c.againSite = pass.Site
	return again.crashHeld(ctx, w, c.kill, *pass, lease)
}

// crashHeld applies a crash, and returns an error if the node may have left its site before.
func (c *SiteCrash) crashHeld(
	ctx context.Context, w harness.World, crash harness.Fault, pass harness.SitePass, lease time.Duration,
) error {
	if err := crash.Apply(ctx, w, lease); err != nil {
		return err
	}
	if c.Lag == 0 && time.Duration(w.Now()-pass.At) >= siteHold {
		return fmt.Errorf("the crash took more than %v, so n%d may have continued beyond %s", siteHold, pass.Node, pass.Site)
	}
	return nil
}
