package harness

import "time"

// Cutoff ends parts of a run early, at times of the history's clock. Unlike a shorter schedule or
// phase, it changes nothing before those times. A zero time means no cutoff.
type Cutoff struct {
	// Faults is the time from which no fault begins. Active faults end as planned.
	Faults time.Duration
	// Load is the time after which the load ends, as if Options.Observe had ended it.
	Load time.Duration
}

// reached reports whether a time of a [Cutoff] has come.
func (e *env) reached(cutoff time.Duration) bool { return cutoff > 0 && e.now() >= int64(cutoff) }
