// Package deadline bounds the wait for work that does not watch the clock itself.
package deadline

import "time"

// Passed reports whether a deadline has passed. The zero time never does.
func Passed(at time.Time) bool { return !at.IsZero() && !time.Now().Before(at) }

// Run returns the result of work, or false if the deadline passes first. The work is then
// abandoned, not stopped, so it must change nothing that the caller goes on to use.
func Run[T any](at time.Time, work func() T) (result T, ok bool) {
	switch {
	case at.IsZero():
		return work(), true
	case Passed(at):
		return result, false
	}
	done := make(chan T, 1)
	go func() { done <- work() }()
	timer := time.NewTimer(time.Until(at))
	defer timer.Stop()
	select {
	case result = <-done:
		return result, true
	case <-timer.C:
		return result, false
	}
}
