// Package overload measures how late the machine runs this process, the kernel's CPU pressure, and stalls of the disk.
package overload

import (
	"time"

	"github.com/assay-chaos/assay/harness"
)

const (
	// period is how long the probe sleeps.
	period = 20 * time.Millisecond
	// slack is the delay that a timer may have on an idle machine.
	slack = 2 * time.Millisecond
	// samplePeriod is the time between two readings of the kernel's figures.
	samplePeriod = 200 * time.Millisecond
	// interval is the resolution of the measurement.
	interval = time.Second
)

// Watch measures until stop is called, and returns the intervals of which at least a tenth was lost.
// now is a clock in nanoseconds, and read is normally [ReadCPU]. log is on the nodes' disk, or nil; Watch closes it.
func Watch(now func() int64, read func() CPU, log Log) (stop func() []harness.Overload) {
	m := meter{read: read, pressure: read().Pressure, sampled: now()}
	m.current = harness.Overload{From: m.sampled, To: m.sampled}
	quit, done := make(chan struct{}), make(chan struct{})

	// stop does not wait for this probe, which a stalled disk can block for any time.
	if log != nil {
		go m.disk.run(log, now, quit)
	}

	go func() {
		defer close(done)
		for {
			select {
			case <-time.After(period):
				m.wake(now())
			case <-quit:
				m.wake(now())
				m.endInterval()
				return
			}
		}
	}()
	return func() []harness.Overload {
		close(quit)
		<-done
		return m.found
	}
}

type meter struct {
	read     func() CPU
	sampled  int64            // the time of the latest reading
	pressure time.Duration    // its Pressure
	current  harness.Overload // To is the probe's latest wake-up
	found    []harness.Overload

	disk         diskProbe
	stallCounted int64 // the time up to which stalls of the disk have been added
}

// wake records a wake-up of the probe.
func (m *meter) wake(at int64) {
	o := &m.current
	if late := time.Duration(at-o.To) - period; late > slack {
		o.Delay, o.Longest = o.Delay+late, max(o.Longest, late)
	}
	m.addStall(at)

	if o.To = at; time.Duration(at-m.sampled) >= samplePeriod {
		m.sample()
	}
	if time.Duration(o.To-o.From) >= interval {
		m.endInterval()
	}
}

// addStall adds the part of a slow sync that no earlier wake-up has added.
func (m *meter) addStall(at int64) {
	since, stalled := m.disk.stalledSince(at)
	if !stalled {
		return
	}

	m.current.DiskStall += time.Duration(at - max(since, m.stallCounted))
	m.stallCounted = at
}

// sample adds the kernel's figures for the time since the previous reading.
func (m *meter) sample() {
	o, cpu := &m.current, m.read()
	elapsed := time.Duration(o.To - m.sampled)
	if m.pressure > 0 && cpu.Pressure > m.pressure {
		o.Pressure += min(cpu.Pressure-m.pressure, elapsed)
	}
	if cpu.Count > 0 && cpu.Runnable > cpu.Count {
		o.Contention += elapsed - elapsed/time.Duration(cpu.Runnable)*time.Duration(cpu.Count)
	}
	m.sampled, m.pressure = o.To, cpu.Pressure
}

func (m *meter) endInterval() {
	if m.sampled < m.current.To {
		m.sample()
	}
	o := m.current
	if o.Lost() > 0 && o.Lost() >= time.Duration(o.To-o.From)/10 {
		m.found = append(m.found, o)
	}
	m.current = harness.Overload{From: o.To, To: o.To}
}
