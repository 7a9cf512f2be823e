package nightly

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// runInRealTime runs the known failures of containers or local processes, and then the settings in
// turn. The first run may exceed the stage's time, so that a short nightly run has one too.
func (n *night) runInRealTime(ctx context.Context, until time.Time) error {
	stage, end := n.begin(n.realTime())
	defer end()
	where := experiment.Where(n.realTime())
	if left := n.left(n.searchEnd()); left < n.cfg.DockerDuration {
		n.ledger.Gap("there was no time for a run %s: one takes more than %s, and %s were left; raise --for",
			where, textfmt.Span(n.cfg.DockerDuration), textfmt.Span(left.Round(time.Second)))
		return nil
	}
	runs, settings := realTimeRuns{night: n, stage: stage}, n.realTimeSettings()
	runs.repeatKnown(ctx, until)
	skipped := runs.runSettings(ctx, settings, until)
	if runs.impossible {
		return nil
	}
	if len(skipped) > 0 {
		n.ledger.Omit("new seeds %s, for lack of time: %s", where, textfmt.List(skipped))
	}
	if others := len(n.cfg.Settings) - len(settings); others > 0 {
		n.ledger.Omit("%s: %s not promise linearizability",
			where, textfmt.Counted(others, "setting that does", "settings that do"))
	}
	return nil
}

// realTimeRuns is the state of the stage in containers or local processes.
type realTimeRuns struct {
	*night
	stage      *Stage
	started    int
	needed     time.Duration // by the next run
	impossible bool          // no further run can succeed
}

func (t *realTimeRuns) fits(ctx context.Context, until time.Time) bool {
	return ctx.Err() == nil && !t.impossible && t.needed <= t.left(until)
}

// overtime returns the deadline of the runs on which the verdict depends. They may take the time of
// a hunt, but not that of a simulator.
func (t *realTimeRuns) overtime(until time.Time) time.Time {
	if t.simulated() == "" {
		return t.searchEnd()
	}
	return until
}

// beginSetting enters the obligations and omissions of a setting, and returns its next run.
func (t *realTimeRuns) beginSetting(setting string) experiment.Spec {
	s := t.realTimeSpec(setting, t.started)
	t.require(s)
	campaign.OmitFaults(&t.ledger, s, cmp.Or(t.cfg.namedFaults(s.World), "all"))
	return s
}

func (t *realTimeRuns) repeatKnown(ctx context.Context, until time.Time) {
	for i, known := range t.realTimeKnown {
		left := len(t.realTimeKnown) - i
		if !t.fits(ctx, t.overtime(until)) {
			t.ledger.Gap("there was no time to repeat %s %s",
				textfmt.Plural(left, "known failure"), experiment.Where(t.realTime()))
			return
		}
		if slices.Contains(t.cfg.Settings, known.spec.Setting) {
			t.beginSetting(known.spec.Setting)
		}
		t.recheck(ctx, known, t.share(until, left+1), func(s experiment.Spec, _ bool) executed {
			return t.run(ctx, repetition{s, known.known})
		})
	}
}

// runSettings runs what the ledger needs, and otherwise the next setting. It returns those that had no turn.
func (t *realTimeRuns) runSettings(ctx context.Context, settings []string, until time.Time) (skipped []string) {
	turn := 0
	for t.fits(ctx, t.overtime(until)) {
		s, needed := t.nextNeeded(t.stage, t.realTime(), append(t.ledger.Blocking(), t.ledger.Unmet()...))
		if !needed {
			if turn > 0 && !t.fits(ctx, until) {
				break
			}
			s = t.beginSetting(settings[turn%len(settings)])
			turn++
		}
		t.run(ctx, repetition{spec: s})
	}
	return settings[min(turn, len(settings)):]
}

func (t *realTimeRuns) run(ctx context.Context, next repetition) executed {
	t.started++
	d, _ := next.spec.Deployed() // runOnceInRealTime reports the error.
	cluster := Scope{Setting: next.spec.Setting, N: d.N, R: d.R, W: d.W}.cluster()
	t.progress("%s: run %d, %s", t.stage.Name, t.started, cluster)
	r, err := t.runOnceInRealTime(ctx, t.stage, next)
	if err != nil {
		t.ledger.Gap("%s was not run %s: %v", next.spec.Setting, experiment.Where(t.realTime()), err)
		t.impossible, r.Stopped = true, true
	}
	t.needed = r.took*3/2 + 5*time.Second
	return r
}

// shortestRealHunt is the least time that the hunt of a setting gets in real time.
const shortestRealHunt = 3 * time.Minute

// huntInRealTime hunts in as many settings as the time allows.
func (n *night) huntInRealTime(ctx context.Context, until time.Time) error {
	world := n.realTime()
	if n.summary.runs(world) == 0 { // The stage before has reported why.
		return nil
	}
	hunted, skipped := takeTurns(n.realTimeSettings(), int(n.left(until)/shortestRealHunt), n.cfg.Date)
	if len(skipped) > 0 {
		n.ledger.Omit("hunts %s, for lack of time: %s", experiment.Where(world), textfmt.List(skipped))
	}
	if len(hunted) == 0 {
		return nil
	}
	return n.huntIn(ctx, huntStage+"-"+world, world, hunted, until)
}

// takeTurns chooses at most count settings, and the following ones on the next date.
func takeTurns(settings []string, count int, date string) (chosen, others []string) {
	count = min(count, len(settings))
	day, _ := time.Parse(time.DateOnly, date) // It was validated.
	first := day.YearDay() * count % len(settings)
	settings = slices.Concat(settings[first:], settings[:first])
	return settings[:count], settings[count:]
}

func (n *night) realTimeSpec(setting string, i int) experiment.Spec {
	if n.realTimeBase.Subject == nil {
		n.realTimeBase = experiment.Default(n.cfg.Subject, n.realTime())
	}
	s := n.cfg.withWaits(n.realTimeBase)
	s.SetDuration(n.cfg.DockerDuration)
	s.Setting, s.Nemesis, s.Seed = setting, n.cfg.DockerNemesis, n.seed(realTimeSeeds+i)
	n.cfg.override(&s)
	s.Adjust(experiment.DefaultNodes | experiment.DropFaults | experiment.AddNodes)
	return s
}

// runOnceInRealTime executes a run that cannot be repeated, so it saves the run as it goes. An error
// means that no further run can succeed.
func (n *night) runOnceInRealTime(ctx context.Context, stage *Stage, run repetition) (executed, error) {
	if err := run.spec.Validate(); err != nil {
		return executed{}, err
	}
	dir, err := results.Create(n.runsDir(), run.spec.Name())
	if err != nil {
		return executed{}, err
	}
	var mu sync.Mutex // Nodes start concurrently.
	notice := func(format string, args ...any) {
		mu.Lock()
		defer mu.Unlock()
		n.progress(format, args...)
	}
	r := n.execute(ctx, run.spec, n.cfg.withSelf(experiment.Options{Dir: dir, Logf: notice}))
	r.known, r.dir = run.known, dir
	switch {
	case errors.Is(r.err, node.ErrNoEngine) || errors.Is(r.err, node.ErrNoNamespaces):
		return r, errors.Join(r.err, os.RemoveAll(dir.Path()))
	case r.Status() == tally.Interrupted:
		if errors.Is(ctx.Err(), context.DeadlineExceeded) { // It may have been waiting for a system that is stuck.
			n.ledger.Gap("%s had not ended when the time was up; see %s, or raise --for", r.scope.label(), r.path())
		}
		return r, nil
	}
	n.enter(ctx, stage, &r)
	n.measureRates(stage, &r)
	if n.summary.refersTo(r.path()) {
		return r, nil
	}
	return r, os.RemoveAll(dir.Path())
}

// measureRates counts a run for the failures that its cell had before. A later nightly run needs their
// rates to show that they are fixed.
func (n *night) measureRates(stage *Stage, r *executed) {
	for i := range n.summary.Failures {
		switch f := &n.summary.Failures[i]; {
		case f.Stage != stage.Name || f.Cell != r.scope.label():
		case f.Test.Recurrence == nil: // The run that found it would inflate the rate.
			f.Test.Recurrence = &rundir.Recurrence{Activity: r.Activity}
		case r.Has(f.key().Kind):
			f.Test.Recurrence.Failed++
			f.Test.Recurrence.Runs++
		default:
			f.Test.Recurrence.Runs++
		}
	}
}

// realTimeSettings returns the settings that promise linearizability under the real-time faults,
// or all settings if none does. Real-time runs are too long to spend on what is expected to break.
func (n *night) realTimeSettings() (settings []string) {
	for _, name := range n.cfg.Settings {
		s := n.realTimeSpec(name, 0)
		if x, err := s.Expect(checkers.Linearizable); err == nil && x.Holds {
			settings = append(settings, name)
		}
	}
	if settings == nil {
		return n.cfg.Settings
	}
	return settings
}
