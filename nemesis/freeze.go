package nemesis

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Freeze returns a schedule in which the faults that are active when the last episode begins last
// until the end of the fault phase. As in the liveness mode of TigerBeetle's simulator, this
// exposes a system that makes progress only because faults change. Quick restarts and membership
// changes keep their length, and no new overlaps arise.
func Freeze(episodes []harness.Episode, phase time.Duration) []harness.Episode {
	frozen := slices.Clone(episodes)
	for i, e := range frozen {
		if last := frozen[len(frozen)-1]; e.At+e.For > last.At && downOf(e.Fault) == 0 && !isSiteCrash(e.Fault) &&
			!SpecOf(e.Fault).Reconfigures() {
			frozen[i].For = phase - e.At
		}
	}
	return frozen
}
