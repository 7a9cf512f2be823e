// Package overload measures how late the machine runs this process, and the kernel's CPU pressure.
package overload

import (
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
)

const (
	// period is how long the probe sleeps.
	period = 20 * time.Millisecond
	// slack is the delay that a timer may have on an idle machine.
	slack = 2 * time.Millisecond
	// interval is the resolution of the measurement.
	interval = time.Second
)

// Watch measures until stop is called, and returns the intervals of which at least a tenth was delay.
// now is a clock in nanoseconds, and pressure is a counter like [CPUPressure].
func Watch(now func() int64, pressure func() time.Duration) (stop func() []harness.Overload) {
	m := meter{pressure: pressure, counter: pressure()}
	m.current.From = now()
	m.current.To = m.current.From
	quit, done := make(chan struct{}), make(chan struct{})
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
	pressure func() time.Duration
	counter  time.Duration    // the pressure at the start of current
	current  harness.Overload // To is the probe's latest wake-up
	found    []harness.Overload
}

// wake records a wake-up of the probe.
func (m *meter) wake(at int64) {
	o := &m.current
	if late := time.Duration(at-o.To) - period; late > slack {
		o.Delay, o.Longest = o.Delay+late, max(o.Longest, late)
	}
	if o.To = at; time.Duration(o.To-o.From) >= interval {
		m.endInterval()
	}
}

func (m *meter) endInterval() {
	o, counter := m.current, m.pressure()
	length := time.Duration(o.To - o.From)
	if m.counter > 0 && counter > m.counter {
		o.Pressure = min(counter-m.counter, length)
	}
	if o.Delay > 0 && o.Delay >= length/10 {
		m.found = append(m.found, o)
	}
	m.current, m.counter = harness.Overload{From: o.To, To: o.To}, counter
}

// CPUPressure returns the total time since boot in which a task was waiting for a CPU. It returns 0
// without Linux's pressure stall information.
func CPUPressure() time.Duration {
	text, _ := os.ReadFile("/proc/pressure/cpu")
	return parsePressure(string(text))
}

// parsePressure reads the microseconds in a first line such as "some avg10=0.00 … total=12".
func parsePressure(text string) time.Duration {
	line, _, _ := strings.Cut(text, "\n")
	_, total, _ := strings.Cut(line, " total=")
	micros, err := strconv.ParseUint(total, 10, 53) // more bits would overflow a Duration
	if err != nil || !strings.HasPrefix(line, "some ") {
		return 0
	}
	return time.Duration(micros) * time.Microsecond
}
