package machine

// signals is what a program reads its signals from.
type signals struct {
	device
	pending []uint32
}

func (s *signals) ready(bool) bool { return len(s.pending) > 0 }

// signal sends the process a signal. One that does not read signals is ended by it.
func (p *process) signal(number uint32) {
	if p.signals != nil {
		p.signals.pending = append(p.signals.pending, number)
		p.notify()
		return
	}
	p.fatal = number
	p.polling, p.until = false, p.now
	p.wake()
}

// openSignals is sim.signals(fd *int32): it opens a descriptor that is readable while
// there are signals.
func openSignals(p *process, m memory, a []uint64) errno {
	if p.signals == nil {
		p.signals = &signals{}
	}
	m.putUint32(a[0], p.open(p.signals))
	return success
}

// nextSignal is sim.signal(fd int32, number *uint32).
func nextSignal(p *process, m memory, a []uint64) errno {
	s, ok := p.file(a[0]).(*signals)
	switch {
	case !ok:
		return eBADF
	case len(s.pending) == 0:
		return eAGAIN
	}
	m.putUint32(a[1], s.pending[0])
	s.pending = s.pending[1:]
	p.m.felt.Signals++
	return success
}
