package subject

import (
	"fmt"
	"time"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/domain/zonelist"
)

// checkDefaults returns an error if the flag of one of the setting's defaults would reject its value.
func (set *Setting) checkDefaults() error {
	outside := func(d, most time.Duration) bool { return d != 0 && (d < time.Millisecond || d > most) }
	switch {
	case !(set.Rate >= 0 && set.Rate <= 1e6): // also rejects NaN
		return fmt.Errorf("rate is %v: use up to 1,000,000 operations per second", set.Rate)
	case outside(set.Duration, rangecheck.Longest):
		return fmt.Errorf("duration is %v: use 1ms to %s", set.Duration, rangecheck.Text(rangecheck.Longest))
	case outside(set.OpTimeout, time.Hour):
		return fmt.Errorf("op-timeout is %v: use 1ms to 1h", set.OpTimeout)
	}
	if _, err := zonelist.Parse(set.Zones); err != nil {
		return fmt.Errorf("zones: %w", err)
	}
	if err := set.checkFaults(set.Nemesis); err != nil {
		return fmt.Errorf("nemesis: %w", err)
	}
	return nil
}
