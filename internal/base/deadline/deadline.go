// Package deadline bounds the wait for work that does not watch the clock itself.
package deadline

import (
	"context"
	"time"

	"github.com/assay-chaos/assay/internal/base/ctxwait"
)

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

	ctx, cancel := context.WithDeadline(context.Background(), at)
	defer cancel()
	result, err := ctxwait.Run(ctx, func() (T, error) { return work(), nil })
	return result, err == nil
}
