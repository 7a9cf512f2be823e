package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// The variants of a kill that wait for a moment. Their restart is quick, so that the next process
// meets what the last one has left under way.
const (
	killSyncing = string(harness.WhileSyncing)
	killSending = string(harness.WhileSending)
)

var moments = []string{killSyncing, killSending}

// momentPatience is how long they wait.
const momentPatience = time.Second

// drawMoment makes a kill one of those variants, if one is asked for.
func (k *Kill) drawMoment(d Draw) *Kill {
	if slices.Contains(moments, d.Variant) {
		k.Moment, k.down = harness.Moment(d.Variant), drawQuick(d)
	}
	return k
}

func (k *Kill) applyAtMoment(ctx context.Context, w harness.World, lease time.Duration) (err error) {
	killer, ok := w.(harness.MomentKiller)
	if !ok {
		return harness.ErrNoMoments
	}
	k.caught, err = killer.KillAt(ctx, k.Targets, k.Moment, momentPatience, lease)
	return err
}

// met sees that the kill has met its moment, if it has one.
func (k *Kill) met() (evidence string, err error) {
	switch {
	case k.Moment == "":
		return "", nil
	case k.caught < 0:
		return "", fmt.Errorf("no node was caught %s within %s", k.Moment, textfmt.Span(momentPatience))
	}
	return fmt.Sprintf("; n%d was %s", k.caught, k.Moment), nil
}

func (k *Kill) validateMoment() error {
	switch {
	case k.Moment == "":
		return nil
	case !slices.Contains(moments, string(k.Moment)):
		return textfmt.Unknown("moment", string(k.Moment), moments)
	case k.Grace > 0 || k.Restart != "":
		return errors.New("a kill with a Moment cannot have Grace or Restart")
	}
	return nil
}
