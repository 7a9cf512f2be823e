package machine

import "github.com/assay-chaos/assay/harness/program/internal/wasm"

// Meter receives the counters of the processes of one program, one process after the other.
type Meter struct {
	// Counts has an element for each counter of the program. It is complete when no process runs.
	Counts []uint64
	// Counting reports whether code that runs at a time is added to Counts.
	Counting func(at int64) bool

	// Watched are the counters of which Noted receives every increment, in the order of execution.
	Watched []int
	Noted   func(at int64, n wasm.Note)
	// Lost receives the number of increments that Noted has missed, because there were thousands
	// between two host calls.
	Lost func(at int64, n int)
}

// metering is the use of a Meter by one process. Time passes only in host calls, so all code between
// two of them runs at one instant.
type metering struct {
	*Meter         // nil: the counters are not read
	areaSize int   // of the wasm.Area, or 0
	at       int64 // when the latest host call returned
	counting bool  // the counters hold executions that belong in Counts
}

func (p *process) area() wasm.Area {
	size := uint32(p.meter.areaSize)
	area, _ := p.memory.Read(p.memory.Size()-size, size)
	return area
}

func (p *process) startMeter() {
	m, area := &p.meter, p.area()
	m.at, m.counting = p.now, m.Counting(p.now)
	for _, counter := range m.Watched {
		area.Watch(counter)
	}
}

// readMeter accounts for the code that has run since the previous host call.
func (p *process) readMeter() {
	m := &p.meter
	if len(m.Watched) > 0 && p.area().HasNotes() {
		notes, lost := p.area().TakeNotes()
		for n := range notes {
			m.Noted(m.at, n)
		}
		if lost > 0 {
			m.Lost(m.at, lost)
		}
	}
	if m.at = p.now; m.Counting(p.now) != m.counting {
		p.area().TakeCounts(m.Counts, m.counting)
		m.counting = !m.counting
	}
}

// stopMeter reads the counters of a process that has ended, before its memory is released.
func (p *process) stopMeter() {
	p.readMeter()
	p.area().TakeCounts(p.meter.Counts, p.meter.counting)
}
