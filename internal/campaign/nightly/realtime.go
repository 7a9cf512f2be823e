package nightly

import (
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// runInRealTime runs the known failures of containers or local processes, and then the settings in
// turn. The first run may exceed the stage's time, so that a short nightly run has one too.
func (n *night) runInRealTime(ctx context.Context, until time.Time) error {
	stage, end := n.begin(n.realTime())
	defer end()
	where := experiment.Where(n.realTime())
	if left := n.left(n.searchEnd()); left < n.cfg.DockerDuration {
		n.summary.doubt("there was no time for a run %s: one takes more than %s, and %s were left; raise --for",
			where, textfmt.Span(n.cfg.DockerDuration), textfmt.Span(left.Round(time.Second)))
		return nil
	}
	settings, known, turn := n.realTimeSettings(), n.realTimeKnown, 0
	var needed time.Duration
	hasTime := func() bool {
		if n.simulated() == "" && (len(known) > 0 || stage.needsRuns() != nil) { // the verdict needs these, and no hunt
			return needed <= n.left(n.searchEnd())
		}
		return needed <= n.left(until)
	}
	for i := 0; ctx.Err() == nil && hasTime(); i++ {
		var next repetition
		switch open := stage.needsRuns(); {
		case len(known) > 0:
			next, known = known[0], known[1:]
		case open != nil:
			next.spec = n.realTimeSpec(open.Scope.Setting, i)
		default:
			next.spec = n.realTimeSpec(settings[turn%len(settings)], i)
			turn++
		}
		d, _ := next.spec.Deployed() // runOnceInRealTime reports the error.
		n.progress("%s: run %d, %s", stage.Name, i+1, Scope{Setting: next.spec.Setting, N: d.N, R: d.R, W: d.W}.cluster())
		took, err := n.runOnceInRealTime(ctx, stage, next)
		if err != nil {
			n.summary.doubt("%s was not run %s: %v", next.spec.Setting, where, err)
			return nil
		}
		needed = took*3/2 + 5*time.Second
	}
	if len(known) > 0 {
		n.summary.doubt("there was no time to repeat %s %s", textfmt.Plural(len(known), "known failure"), where)
	}
	if turn < len(settings) {
		n.summary.skip("%s, for lack of time: %s", where, textfmt.List(settings[turn:]))
	}
	if others := len(n.cfg.Settings) - len(settings); others > 0 {
		n.summary.skip("%s: %s not promise linearizability",
			where, textfmt.Counted(others, "setting that does", "settings that do"))
	}
	return nil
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
		n.summary.skip("hunts %s, for lack of time: %s", experiment.Where(world), textfmt.List(skipped))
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
func (n *night) runOnceInRealTime(ctx context.Context, stage *Stage, run repetition) (time.Duration, error) {
	if err := run.spec.Validate(); err != nil {
		return 0, err
	}
	dir, err := results.Create(n.runsDir(), run.spec.Name())
	if err != nil {
		return 0, err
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
		return 0, errors.Join(r.err, os.RemoveAll(dir.Path()))
	case ctx.Err() != nil && len(r.broken) == 0:
		if errors.Is(ctx.Err(), context.DeadlineExceeded) { // It may have been waiting for a system that is stuck.
			n.summary.doubt("%s had not ended when the time was up; see %s, or raise --for", r.scope.label(), r.path())
		}
		return 0, nil
	}
	n.count(stage, &r)
	if n.summary.refersTo(r.path()) {
		return r.took, nil
	}
	return r.took, os.RemoveAll(dir.Path())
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
