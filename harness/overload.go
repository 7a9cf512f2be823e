package harness

import "time"

// An Overload is an interval in which the machine ran the harness late, or had too few CPUs.
type Overload struct {
	// From and To are nanoseconds on the world's clock, and in an [Account] on the history's.
	From int64 `json:"from"`
	To   int64 `json:"to"`
	// Delay is the total time by which a periodic timer fired late, and Longest is its longest single delay.
	Delay   time.Duration `json:"delay_ns"`
	Longest time.Duration `json:"longest_ns"`
	// Pressure is how long at least one task was waiting for a CPU, or 0 if the kernel does not report it.
	Pressure time.Duration `json:"pressure_ns,omitempty"`
	// Contention is how long a busy task would have waited if all runnable tasks shared the CPUs equally.
	Contention time.Duration `json:"contention_ns,omitempty"`
}

// Lost estimates how long a node could not run. Delay alone is too low, because schedulers favor tasks
// that mostly sleep. Pressure alone is too high, because one waiting task is enough to raise it.
func (o Overload) Lost() time.Duration { return max(o.Delay, min(o.Pressure, o.Contention)) }

// An OverloadWatcher is a [World] whose timing depends on the load of the machine.
type OverloadWatcher interface {
	// WatchOverload measures until stop is called, once. The intervals are in order and do not overlap.
	WatchOverload() (stop func() []Overload)
}

// overloadMonitor collects [Account.Overloads].
type overloadMonitor struct {
	*env

	intervals []Overload
}

// watch starts the measurement of [Account.Overloads].
func (m *overloadMonitor) watch() (stop func()) {
	w, ok := m.world.(OverloadWatcher)
	if !ok {
		return func() {}
	}
	measured := w.WatchOverload()
	return func() {
		for _, o := range measured() {
			o.From, o.To = o.From-m.start, o.To-m.start
			m.intervals = append(m.intervals, o)
		}
	}
}
