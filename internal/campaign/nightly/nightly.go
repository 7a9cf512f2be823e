// Package nightly spends a time budget on looking for broken promises. It writes a directory with
// summaries for people and programs, JUnit XML, and a run directory per distinct failure. Its stages:
//
//	known     the failures of earlier nightly runs and hunts
//	docker    a series in containers (or local: in plain processes), and hunts there if time allows
//	sim       a series with fresh seeds from the date, over all settings and mixes of faults (requests.go)
//	hunt      a guided search of each setting
//	matrix    as many runs per cell as there is time for
//	sim       the rest of the time, except a reserve for the triage (budget.go)
//
// Failing runs become sightings, and the sightings that one reproducer explains become one failure (group.go). The
// triage tests those groups by experiment, and shrinks their reproducers. known.go then updates the list of failures.
//
// One ledger decides the verdict, and only promised claims count. A nightly run is unknown unless it repeats the known
// failures, injects the headline faults in each of its worlds, and simulates each setting under each mix. Other work
// that does not fit is listed as skipped. All files are written after each stage, and when a failure is found.
//
// The settings with the fewest recent runs go first. Concurrent jobs can share one directory. In a simulator, an
// accepted failure is announced as new if a further ingredient makes its runs fail clearly more often.
//
// This package is part of assay's implementation. It keeps working for existing
// programs, but new code should not use it; package assay lists the supported API.
package nightly

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/accepted"
	"github.com/assay-chaos/assay/internal/campaign/coverage"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// Config says what a night is to do.
type Config struct {
	Subject *subject.Subject
	// Others are subjects whose nights may be kept in the same Dir: what broke in these is
	// left to them.
	Others []*subject.Subject
	// Budget is how long the nightly run may take, including the time reserved for shrinking, but not builds.
	Budget time.Duration
	// Date names the night, as 2006-01-02, and decides its seeds.
	Date string
	// Dir has a directory for each night, and the file of what broke.
	Dir string
	// Worlds are where to run: one that is simulated, containers, or both.
	Worlds   []string
	Settings []string
	// Quorums tests every setting with each of these choices of N, R and W.
	Quorums []matrix.Quorums
	// Accepted is the file of the failures that do not affect the verdict. It need not exist.
	Accepted string
	// Keep is how many nightly runs stay in Dir, besides those with the reproducer of an open failure. 0 keeps all.
	Keep int
	// DockerNemesis and DockerDuration are those of a run in containers.
	DockerNemesis  string
	DockerDuration time.Duration
	// Overrides take precedence over the defaults of the settings, and those over the two fields above.
	// DockerOverrides take precedence over all of them in containers and local processes.
	Overrides, DockerOverrides experiment.Overrides
	// RecoverWithin and StartTimeout replace those of every setting unless they are 0.
	RecoverWithin, StartTimeout time.Duration
	Workers                     int // most runs at a time; 0: by the processors and their load
	// Progress is told now and then how much of the budget is used up, of 1, and on what;
	// never concurrently.
	Progress func(used float64, on string)
	// Found is called for each failure once it is stored; never concurrently. The triage may still join or split them.
	Found func(Failure)
	// clock tells the time, for tests; nil: the system's clock.
	clock func() time.Time
	// rows defines the entries of Settings once they include the Quorums.
	rows map[string]row

	// Profiles is used if Settings is empty.
	//
	// Deprecated: Use Settings.
	Profiles []string
	// Self are the arguments that make the running program a node of the reference store.
	//
	// Deprecated: Pass them to sut.Subject.
	Self []string
}

func (c *Config) now() time.Time {
	if c.clock != nil {
		return c.clock()
	}
	return budgetclock.Now()
}

// night has the state of a nightly run.
type night struct {
	// realTimeBase is copied for each real-time run, so that the runs share what they learn about failovers.
	realTimeBase experiment.Spec
	// simulatedBase is copied for each simulated run, so that the client is checked once.
	simulatedBase experiment.Spec
	// abort ends the stages with an error.
	abort context.CancelCauseFunc
	// progressMu serializes Config.Progress, which real-time runs call from their workers.
	progressMu sync.Mutex

	cfg      Config
	start    time.Time
	ledger   ledger.Ledger
	summary  Summary                  // without what report takes from the ledger
	dir      string                   // of this night
	overhead map[string]time.Duration // of the latest run in each world, beyond its nominal time
	canaries canaries
	survey   survey
	code     coverage.Code // without the runs of the matrix and the repetitions of failures
	counted  int           // runs
	saveErr  error         // the first; the search goes on

	sightings []*sighting
	current   []*group       // parallel to summary.Failures
	ordinary  map[string]int // runs by row
	saved     []string       // run directories
	accepted  accepted.List

	entries []*entry
	names   map[string]bool    // of the failures that this nightly run did not add to the list
	written map[entryID]*entry // what it has written to the list, and what each replaced
	earlier []*Summary         // the oldest first
}

func newNight(cfg Config) *night {
	n := &night{
		cfg: cfg, start: cfg.now(), overhead: map[string]time.Duration{}, canaries: canaries{},
		ordinary: map[string]int{}, names: map[string]bool{}, written: map[entryID]*entry{},
		ledger: ledger.Ledger{Subject: cfg.Subject.Name},
	}
	simulated, _ := campaign.Defaults(cfg.Subject, cmp.Or(n.simulated(), experiment.Sim))
	n.simulatedBase = cfg.withWaits(simulated)
	n.realTimeBase = cfg.withWaits(experiment.Default(cfg.Subject, n.realTime()))
	n.summary = Summary{
		Schema: formats.Nightly.Current, Date: cfg.Date, Started: time.Now().UTC(),
		Budget: cfg.Budget, Assay: results.ThisBuild(), Commit: commitOf(cfg.Subject),
	}
	return n
}

// Run spends the budget. The summary is never nil when the directory of the night
// could be made, and is written there, also when ctx is done or something fails.
func Run(ctx context.Context, cfg Config) (*Summary, error) {
	cfg.applyDeprecated()
	requested := cfg.Settings
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	entries, err := accepted.Read(cfg.Accepted)
	if err != nil {
		return nil, fmt.Errorf("nightly: %w", err)
	}
	n := newNight(cfg)
	n.accepted = entries
	n.realTimeBase = experiment.WithDiskProbe(ctx, n.realTimeBase)
	if err := n.makeDir(); err != nil {
		return nil, err
	}
	known, cases, err := readKnown(cfg.Dir)
	if err != nil {
		return nil, fmt.Errorf("nightly: %w", err)
	}
	unmark, err := campaign.NightlyMarker.Set(n.dir)
	if err != nil {
		return nil, fmt.Errorf("nightly: %w", err)
	}
	defer unmark()
	n.earlier, n.saveErr = Nights(cfg.Dir)
	n.cfg.Settings = n.neglectedFirst(n.simulated(), cfg.Settings)
	n.know(known, cases...)
	if cfg.rows != nil {
		requested = slices.Collect(maps.Keys(cfg.rows))
	}
	for _, name := range xslices.Without(requested, cfg.Settings...) {
		n.ledger.Plan(ledger.Part(ledger.Scope{}, ledger.Feature, name), ledger.Plan{Obstacle: "nothing is promised there"})
	}
	n.checkpoint()
	err = n.runStages(ctx)
	err = errors.Join(err, n.saveErr)
	if err != nil {
		why := err.Error()
		if errors.Is(err, context.Canceled) {
			n.ledger.Interrupt()
			why = "it was " + results.Interrupted
		} else {
			n.ledger.Abort()
		}
		n.ledger.Gap("the nightly run was cut short: %s", why)
	}
	return n.finish(err)
}

// The ranges of a nightly run's parameters.
var (
	budgetRange  = rangecheck.Range[time.Duration]{Flag: "for", Least: 5 * time.Second, Most: rangecheck.Longest}
	dockerRange  = rangecheck.Range[time.Duration]{Flag: "docker-duration", Least: time.Second, Most: rangecheck.Longest}
	recoverRange = rangecheck.Range[time.Duration]{Flag: "recover-within", Most: 24 * time.Hour}
	startRange   = rangecheck.Range[time.Duration]{Flag: "start-timeout", Most: 24 * time.Hour}
	keepRange    = rangecheck.Range[int]{Flag: "keep", Most: 100_000, Or: "0: all"}
)

// validate checks the configuration, and removes the settings that promise nothing.
func (c *Config) validate() error {
	if _, err := time.Parse(time.DateOnly, c.Date); err != nil {
		return fmt.Errorf("nightly: --date %q is not a date: use the form 2026-11-25", c.Date)
	}
	err := rangecheck.First(
		budgetRange.Check(c.Budget), dockerRange.Check(c.DockerDuration), experiment.Workers.Check(c.Workers),
		recoverRange.Check(c.RecoverWithin), startRange.Check(c.StartTimeout), keepRange.Check(c.Keep))
	if err != nil {
		return fmt.Errorf("nightly: %w", err)
	}
	faults := experiment.Spec{
		Subject: c.Subject, Plan: results.Plan{Nemesis: c.DockerNemesis, Zones: c.Overrides.Zones},
	}
	if len(c.Settings) > 0 {
		faults.Setting = c.Settings[0]
	}
	if _, err := faults.FaultList(); err != nil {
		return fmt.Errorf("nightly: --docker-nemesis: %w", err)
	}
	switch {
	case len(c.Worlds) == 0:
		return errors.New("nightly: no world to run in")
	case len(c.Settings) == 0:
		return errors.New("nightly: no setting to run")
	}
	for _, p := range c.Settings {
		if _, err := c.Subject.Setting(p); err != nil {
			return fmt.Errorf("nightly: %w", err)
		}
	}
	for _, w := range c.Worlds {
		if err := experiment.CheckWorld(w); err != nil {
			return fmt.Errorf("nightly: %w", err)
		}
	}
	simulated := xslices.Count(c.Worlds, experiment.Simulated)
	if len(c.Worlds)-simulated > 1 {
		return fmt.Errorf("nightly: only one real-time world is allowed: use %s or %s", experiment.Docker, experiment.Local)
	}
	if simulated > 1 {
		return fmt.Errorf("nightly: only one simulated world is allowed: use one of %s", textfmt.List(c.Worlds))
	}
	if err := c.expandQuorums(); err != nil {
		return err
	}
	c.Settings = slices.DeleteFunc(slices.Clone(c.Settings), func(p string) bool {
		s, _ := campaign.Defaults(c.Subject, experiment.Sim)
		c.choose(&s, p)
		_, refused := s.Deployed() // checkOverrides reports it
		return len(s.Judged()) == 0 && (refused == nil || c.Quorums == nil)
	})
	if len(c.Settings) == 0 {
		return errors.New("nightly: no setting promises anything, so there is nothing to check")
	}
	return c.checkOverrides()
}

// makeDir creates the nightly run's directory. It preserves that of an earlier run on the same date.
func (n *night) makeDir() error {
	dir, err := results.Create(n.cfg.Dir, n.cfg.Date)
	if err == nil {
		n.dir, n.summary.Path = dir.Path(), dir.Path()
	}
	return err
}

// simulated returns the simulated world to use, or "".
func (n *night) simulated() string { return xslices.Find(n.cfg.Worlds, experiment.Simulated) }

// realTime returns the real-time world to use, or "".
func (n *night) realTime() string {
	return xslices.Find(n.cfg.Worlds, func(w string) bool { return !experiment.Simulated(w) })
}

// withWaits returns a spec with the time bounds of the configuration.
func (c *Config) withWaits(s experiment.Spec) experiment.Spec {
	s.RecoverWithin, s.StartTimeout = c.RecoverWithin, c.StartTimeout
	return s
}

// Seeds derive from the date, so that each date has its own.
func (n *night) seed(i int) uint64 {
	day, _ := time.Parse(time.DateOnly, n.cfg.Date)
	return uint64(day.Year()*10_000+int(day.Month())*100+day.Day())*1_000_000 + uint64(i)
}

func (n *night) progress(format string, args ...any) {
	if n.cfg.Progress != nil {
		n.progressMu.Lock()
		defer n.progressMu.Unlock()
		n.cfg.Progress(float64(n.cfg.now().Sub(n.start))/float64(n.cfg.Budget), fmt.Sprintf(format, args...))
	}
}

func (n *night) note(format string, args ...any) {
	n.summary.Notes = append(n.summary.Notes, fmt.Sprintf(format, args...))
}

// finish writes the results of the nightly run.
func (n *night) finish(err error) (*Summary, error) {
	if w := n.realTime(); w != "" && n.summary.runs(w) == 0 && len(n.ledger.Gaps) == 0 {
		n.ledger.Gap("there was no time for a run %s; %s", experiment.Where(w), n.raiseFor(n.budgetFor(true)))
	}
	for _, d := range n.canaries.doubts() {
		n.ledger.Gap("%s", d)
	}
	listErr := campaign.UpdateList(n.cfg.Dir, n.learn)
	n.accept()
	if n.code.Files != nil {
		n.summary.Notes = append(n.summary.Notes, n.code.Report(filepath.Join(n.dir, coverage.ProfileFile))...)
	}

	s := n.report()
	s.Thoroughness = n.survey.bounds(s.total())
	return s, errors.Join(err, listErr, s.write(n.dir, n.earlier), n.prune())
}
