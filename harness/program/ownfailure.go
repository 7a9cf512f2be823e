package program

import (
	"fmt"
	"runtime/debug"

	"github.com/assay-chaos/assay/harness/internal/virtual"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
)

// hostEvents implements [virtual.World]. No code of a node runs natively, so a panic in an event is assay's.
type hostEvents struct{ loop *virtual.Loop }

// Happen is never called, because this world queues only functions.
func (hostEvents) Happen(uint32, *virtual.Item) { panic("program: an Item was queued") }

// Recover ends the run with an error if an event has panicked.
func (h hostEvents) Recover() {
	if r := recover(); r != nil {
		h.loop.Fail(machine.OwnFailure("the simulated host", fmt.Sprintf("%v\n%s", r, debug.Stack())))
	}
}
