package harness

// overloadMonitor collects the delays that are due to neither the system nor a fault: [Account.Overloads] in real
// time, and [Account.Spikes] in a simulator.
type overloadMonitor struct {
	*env

	intervals []Overload
	spikes    []LatencySpike
}

// watch starts both measurements.
func (m *overloadMonitor) watch() (stop func()) {
	stopOverloads := m.watchOverloads()
	stopSpikes := m.watchSpikes()
	return func() {
		stopOverloads()
		stopSpikes()
	}
}

func (m *overloadMonitor) watchOverloads() (stop func()) {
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

// spikeShare is the part of the operation timeout from which one delay may fail a request. A request has several
// delays in a row, and a store may give up before its client does.
const spikeShare = 5

func (m *overloadMonitor) watchSpikes() (stop func()) {
	w, ok := m.world.(SpikeWatcher)
	if !ok {
		return func() {}
	}

	collected := w.WatchSpikes(m.test.OpTimeout / spikeShare)
	return func() {
		for _, s := range collected() {
			m.spikes = append(m.spikes, LatencySpike{From: s.From - m.start, To: s.To - m.start})
		}
	}
}
