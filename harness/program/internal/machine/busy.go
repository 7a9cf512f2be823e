package machine

import (
	"cmp"
	"fmt"
	"strings"
)

// busyCalls is the number of host calls that take a simulated second by default, and about as long in real time.
const busyCalls = 10_000_000

// checkBusy ends the simulation if a process has spent most of its time on host calls. Simulated time then passes so
// slowly that a test would seem to hang.
func (p *process) checkBusy() {
	if p.now-p.countedFrom > 2*p.calls*int64(p.c.cfg.CallCost) {
		p.calls, p.countedFrom = 0, p.now
		return
	}
	var frames []string
	for _, f := range p.m.Stack().Main(3) {
		frames = append(frames, f.Brief())
	}
	where := cmp.Or(strings.Join(frames, ", called by "), "an unknown function")
	p.c.fail(p.m, fmt.Errorf("the program never blocks, so simulated time hardly passes; it loops in %s: "+
		"make that loop sleep or wait, or use --world local", where))
	p.wait(never, false)
}
