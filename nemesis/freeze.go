package nemesis

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Freeze returns a schedule in which the faults that are in force when the last episode begins stay
// until the end of the fault phase. A system that gets on only because faults come and go is stuck
// then, as in the liveness mode of TigerBeetle's simulator. Quick restarts and changes of the
// members take their course. No faults overlap that did not before.
func Freeze(episodes []harness.Episode, phase time.Duration) []harness.Episode {
	frozen := slices.Clone(episodes)
	for i, e := range frozen {
		if last := frozen[len(frozen)-1]; e.At+e.For > last.At && downOf(e.Fault) == 0 && !SpecOf(e.Fault).Reconfigures() {
			frozen[i].For = phase - e.At
		}
	}
	return frozen
}
