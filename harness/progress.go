package harness

import (
	"context"
	"time"
)

// progress tracks the latest progress report and the latest flush of the history.
type progress struct {
	phase   string
	told    time.Time // real time, even in a simulation, because reports are for the user
	flushed int64     // the world's time, so that a simulated run writes the same file every time
}

// progressInterval is the real time between calls of Options.Progress.
const progressInterval = 500 * time.Millisecond

// tick does the periodic work: it reports progress, checks the world, samples the replicas and flushes the history.
func (r *run) tick(ctx context.Context) error {
	r.progressNow()
	if err := r.lost(); err != nil {
		return err
	}
	now := r.now()
	if r.opts.Sample > 0 {
		if err := r.sampleIfDue(ctx, now); err != nil {
			return err
		}
	}
	if r.opts.Log == nil || now-r.progress.flushed < tick {
		return nil
	}
	r.progress.flushed = now
	return r.rec.Flush()
}

// progressNow reports progress if progressInterval has passed since the last report.
func (r *run) progressNow() {
	if r.opts.Progress != nil && time.Since(r.progress.told) >= progressInterval {
		r.report(r.progress.phase)
	}
}

func (r *run) report(phase string) {
	r.progress.phase = phase
	if r.opts.Progress == nil {
		return
	}
	r.progress.told = time.Now()
	c := r.rec.Counts()
	r.opts.Progress(Snapshot{
		Elapsed: time.Duration(r.now()),
		Total:   r.test.length(),
		Phase:   phase,
		Invoked: c.Invoked, OK: c.OK, Fail: c.Fail, Info: c.Info,
		InForce: c.InForce,
		Unready: r.ready.awaited(),
	})
}
