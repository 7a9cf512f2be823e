package system

import (
	"fmt"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
)

// silentPhases finds the phases of which a quarter or more passed without an operation in flight. It separates those
// in which a measured delay of the harness explains that, because the store and its clients are then not the cause.
//
// The pauses of a low rate do not count, only those of a tenth of the phase and of ten mean intervals between calls.
func silentPhases(in verdict.Input, busy activity, slowest time.Duration) (idle, stalled []string) {
	if in.Account == nil {
		return nil, nil
	}

	pauses := pausesOf(in)
	busy = busy.union(pauses)
	interval := max(int64(slowest), in.History.End()/int64(max(len(in.History.Ops), 1)))

	for _, p := range in.History.Phases {
		end := min(p.End, in.History.End())
		length := end - p.Start - pauses.overlap(p.Start, end)
		quiet := busy.silence(p.Start, end, max(length/10, 10*interval))
		if length <= 0 || 4*quiet < length {
			continue
		}

		why := fmt.Sprintf("no operation was in flight for %s of the %s of phase %q", view.Span(quiet), view.Span(length), p.Name)

		// A phase may be shorter than a measurement, whose share in it can then be less than one stall.
		measured, _ := overloads(in.Account.Overloads).within(p.Start, end)
		delay := int64(max(measured.Delay, measured.Longest))
		if 4*(quiet-delay) < length {
			stalled = append(stalled, why+", and the machine delayed the harness for "+view.Span(delay))
		} else {
			idle = append(idle, why)
		}
	}
	return idle, stalled
}
