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

// The variants of a kill that wait for a moment. They restart quickly, so that the old process's requests are
// still in flight.
const (
	killSyncing = string(harness.WhileSyncing)
	killSending = string(harness.WhileSending)
)

var moments = []string{killSyncing, killSending}

// momentPatience bounds the wait for that moment.
const momentPatience = time.Second

// drawMoment sets the moment of a kill if the entry's variant has one.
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

// met verifies that the kill happened at its moment, if it has one.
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
