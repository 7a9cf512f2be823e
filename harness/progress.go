package harness

import "time"

// progress tracks the latest progress report and the latest flush of the history.
type progress struct {
	*env
	ready *readiness

	phase   string
	told    time.Time // real time, even in a simulation, because reports are for the user
	flushed int64     // the world's time, so that a simulated run writes the same file every time
}

// progressInterval is the real time between calls of Options.Progress.
const progressInterval = 500 * time.Millisecond

// flushIfDue flushes the history once per tick.
func (p *progress) flushIfDue(now int64) error {
	if p.opts.Log == nil || now-p.flushed < tick {
		return nil
	}
	p.flushed = now
	return p.rec.Flush()
}

// reportIfDue reports progress if progressInterval has passed since the last report.
func (p *progress) reportIfDue() {
	if p.opts.Progress != nil && time.Since(p.told) >= progressInterval {
		p.report(p.phase)
	}
}

func (p *progress) report(phase string) {
	p.phase = phase
	if p.opts.Progress == nil {
		return
	}
	p.told = time.Now()
	c := p.rec.Counts()
	p.opts.Progress(Snapshot{
		Elapsed: time.Duration(p.now()),
		Total:   p.test.length(),
		Phase:   phase,
		Invoked: c.Invoked, OK: c.OK, Fail: c.Fail, Info: c.Info,
		InForce: c.InForce,
		Unready: p.ready.awaited(),
	})
}
