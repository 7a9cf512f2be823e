// Package gotest implements assay.Test and assay.Hunt.
//
// A test first runs its regression cases from testdata/assay/NAME, and then consecutive seeds. A
// simulated run that breaks a promise is shrunk, saved as a regression case, and reported. A failure that
// assay-accepted.yaml accepts is only printed.
package gotest

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/base/testcache"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/internal/gotest/call"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// Option changes a test.
type Option func(*options)

type options struct {
	nemesis, setting string
	// steadyLoad is set by the options whose author may have relied on the full load.
	steadyLoad   bool
	nodes        int // 0 means the default
	breaks       checkers.Claim
	worlds       []string
	scenarioFile string
	zones        string
	checker      checkers.Engine
	quorums      string
	workload     string
	claims       string
}

func collect(opts []Option) (o options) {
	for _, change := range opts {
		if change != nil {
			change(&o)
		}
	}
	return o
}

// Nemesis, In, Nodes, Breaks, Worlds and ScenarioFile are documented in the module's root package.
func Nemesis(list string) Option         { return func(o *options) { o.nemesis = list } }
func In(setting string) Option           { return func(o *options) { o.setting = setting } }
func Nodes(n int) Option                 { return func(o *options) { o.nodes = n } }
func Breaks(claim checkers.Claim) Option { return func(o *options) { o.breaks = claim } }
func Worlds(names ...string) Option      { return func(o *options) { o.worlds = names } }
func ScenarioFile(path string) Option    { return func(o *options) { o.scenarioFile = path } }

// Claims is documented in the module's root package.
func Claims(list string) Option { return func(o *options) { o.claims = list } }

// Zones is documented in the module's root package.
func Zones(list string) Option { return func(o *options) { o.zones = list } }

// Checker is documented in the module's root package.
func Checker(engine checkers.Engine) Option { return func(o *options) { o.checker = engine } }

// Quorums is documented in the module's root package.
func Quorums(sizes string) Option { return func(o *options) { o.quorums = sizes } }

// chooseQuorums applies the option Quorums to a spec.
func (o *options) chooseQuorums(s *experiment.Spec) error {
	if o.quorums == "" {
		return nil
	}
	list, err := experiment.ParseQuorums(o.quorums, s.Subject, o.setting)
	if err != nil {
		return fmt.Errorf("assay.Quorums: %w", err)
	}
	if len(list) > 1 {
		return fmt.Errorf("assay.Quorums takes one N/R/W, not %q: use a subtest for each", o.quorums)
	}
	s.N, s.R, s.W = list[0].N, list[0].R, list[0].W
	return nil
}

// usualNemesis is the default fault list. Faults that the world or the subject does not support are omitted.
const usualNemesis = "partition,kill,power,pause,action"

// test is one call of Run or Hunt in one world.
type test struct {
	*testing.T
	subject  *subject.Subject
	call     string // the name of the call (see package call), or "" if the command serves the clients
	opts     options
	flags    *flags
	base     experiment.Spec // shared by all runs, except for the seed
	runs     int
	planned  int           // required runs, approximately
	hunts    bool          // a run depends on those before it
	shrink   time.Duration // bounds the search for a smaller run
	began    time.Time
	progress *progress
	deadline *deadline
	// allowance is that of the current world.
	allowance *planner.Allowance
	// defaultFaults is the list from which the faults of base were selected, or "" if the test named them.
	defaultFaults string

	acceptances   acceptances
	severalWorlds bool
	workloads     []string     // all that the test runs
	ranCases      bool         // with an earlier workload
	announced     *atomic.Bool // a violation has been printed

	// saved is the regression case of the first failure, before it is shrunk. If isNewCase, the shrunk run replaces it,
	// unless the two may show different bugs.
	saved     string
	isNewCase bool
}

// Run is assay.Test.
func Run(t *testing.T, s *subject.Subject, workload string, opts ...Option) {
	t.Helper()
	k, worlds := begin(t, s, workload, opts)
	defer k.progress.stop()
	if k.explains(workload) || k.inspects(workload) || k.reruns(workload) {
		return
	}
	if len(worlds) == 0 {
		t.Skipf("this test of %s needs containers: go test -tags chaos, or -assay.world=local", s.Name)
	}
	k.readAcceptances()
	k.workloads = k.workloadsFor(workload)
	for _, world := range worlds {
		for i, workload := range k.workloads {
			k.began = budgetclock.Now()
			k.allowance = new(planner.Allowance)
			k.ranCases = i > 0
			k.require(k.prepare(world, workload))
			k.runAll()
		}
	}
}

// workloadsFor returns the workload that a test has named, or else one for each data type of its setting.
func (k *test) workloadsFor(named string) []string {
	set, _ := k.subject.Setting(k.opts.setting) // begin has resolved it.
	if named != "" || set.Types == nil || k.opts.breaks != "" || k.flags.claims != "" || k.opts.claims != "" {
		return []string{named}
	}
	return set.Types
}

// begin reads options and flags, and returns the worlds to run in. The caller must stop the test's progress.
func begin(t *testing.T, s *subject.Subject, workload string, opts []Option) (test, []string) {
	t.Helper()
	if err := s.Validate(); err != nil {
		t.Fatal(err)
	}
	name := call.Next(t, s)
	if commandServes() {
		name = ""
	}
	ran.Store([2]string{t.Name(), s.Name}, true)
	if err := given.fits(t); err != nil {
		t.Fatal(err)
	}
	if given.jobs < 0 {
		t.Fatalf("assay: -assay.jobs %d: use at least 1, or 0 for the default", given.jobs)
	}
	o := collect(opts)
	if o.workload != "" && o.workload != workload {
		t.Fatal("assay: the option Workload is for Script: Test and Hunt take the workload as an argument")
	}
	chosen := experiment.Default(s, experiment.Sim) // the default setting is the same in all worlds
	chosen.Workload = workload
	o.setting = cmp.Or(given.setting, o.setting)
	if err := o.chooseQuorums(&chosen); err != nil {
		t.Fatal(err)
	}
	o.steadyLoad = o.nemesis != "" || o.breaks != ""
	o.nemesis, o.setting = cmp.Or(given.nemesis, o.nemesis), cmp.Or(o.setting, chosen.DefaultSetting())
	set, err := s.Setting(o.setting)
	if err != nil {
		t.Fatal(err)
	}
	supported := experiment.Worlds(&subject.Subject{Settings: []subject.Setting{*set}})
	containers := chaos || linked.IsAdopted(set.Default().System) // the test has started them already
	worlds := worldChoice{flag: given.world, option: o.worlds, tag: containers, taggedFile: chaos && callerIsTagged()}.among(supported)
	if chaos && given.world == "" && o.worlds == nil && slices.Contains(supported, experiment.Docker) &&
		!slices.Contains(worlds, experiment.Docker) {
		t.Log(`not run in containers: add assay.Worlds("docker") or -assay.world=docker for that`)
	}
	k := test{T: t, subject: s, call: name, opts: o, flags: &given, deadline: deadlineOf(t), allowance: new(planner.Allowance)}
	k.severalWorlds = len(worlds) > 1
	k.announced = new(atomic.Bool)
	if len(worlds) > 0 && k.deadline.expired() { // Even planning takes time, and many tests may follow.
		k.failForTime()
	}
	k.progress = showProgress(t)
	k.warnBeforeTimeout()

	// Only state machines are part of the test binary, and a file may be outside the module.
	if !slices.Equal(worlds, []string{experiment.Sim}) || o.scenarioFile != "" {
		testcache.Disable()
	}
	return k, worlds
}

// prepare makes the spec that all runs share.
func (k *test) prepare(world, workload string) error {
	s, u := campaign.Defaults(k.subject, world)
	s = experiment.WithDiskProbe(k.Context(), s)
	s.InSeries = false // Porcupine checks every key
	k.runs, k.shrink = u.Runs, u.Shrink
	if k.opts.breaks != "" {
		k.runs = max(k.runs, 3) // the series ends at the first broken run
	}
	if k.flags.runs != 0 {
		k.runs = k.flags.runs
	}
	if k.runs < 1 {
		return fmt.Errorf("-assay.runs %d: use at least one run", k.runs)
	}
	if err := k.choose(&s, workload); err != nil {
		return err
	}
	k.defaultFaults = planner.DefaultFaults(&s, k.opts.nemesis != "", usualNemesis)
	adjust := experiment.AddNodes | experiment.AddClients
	if k.opts.nodes == 0 {
		adjust |= experiment.DefaultNodes
	}
	if s.Nemesis == "" || nemesis.IsAll(s.Nemesis) { // no fault was named
		s.Nemesis, adjust = cmp.Or(s.Nemesis, usualNemesis), adjust|experiment.DropDefaultFaults
	}
	s.Adjust(adjust)
	k.base, k.planned = s, k.runs
	return s.Validate()
}

// choose applies the options and flags to a spec.
func (k *test) choose(s *experiment.Spec, workload string) error {
	s.Workload, s.Setting, s.Seed = workload, k.opts.setting, k.flags.seed
	s.Nodes = cmp.Or(k.opts.nodes, s.Nodes)
	if err := k.opts.chooseQuorums(s); err != nil {
		return err
	}
	s.Checker = cmp.Or(k.flags.checker, k.opts.checker)
	s.RecoverWithin, s.StartTimeout = k.flags.recoverWithin, k.flags.startTimeout
	s.UseDefaults(k.overrides().Apply(s)...)
	switch {
	case k.opts.breaks != "":
		s.Claims = []checkers.Claim{k.opts.breaks}
	case k.flags.claims != "":
		var err error
		if s.Claims, err = experiment.ParseClaims(k.flags.claims); err != nil {
			return fmt.Errorf("-assay.claims: %w", err)
		}
	case k.opts.claims != "":
		var err error
		if s.Claims, err = experiment.ParseClaims(k.opts.claims); err != nil {
			return fmt.Errorf("assay.Claims: %w", err)
		}
	default:
		// Breaking a claim that is not promised is not a failure of the store.
		s.Promised = true
	}
	return nil
}

// overrides returns what the options and flags put in place of the setting's defaults.
func (k *test) overrides() experiment.Overrides {
	f := k.flags
	return experiment.Overrides{
		Rate: f.rate, Duration: f.duration, OpTimeout: f.opTimeout, Nemesis: k.opts.nemesis, Zones: k.opts.zones,
	}
}

// with adds the options that all runs share.
func (k *test) with(o experiment.Options) experiment.Options {
	o.InGoTest = true
	o.Local = k.localCommand
	o.Logf, o.Building = k.Logf, k.progress.print
	// In the program world, this test binary is the client program. With -test.v it logs why it skips the test.
	if k.call != "" {
		o.Clients = []string{"-test.v", "-test.run=" + k.pattern(), "-" + call.Flag + "=" + k.call}
	}
	return o
}

// usableRoot returns where run directories go, or "" if none are wanted. A root that cannot be
// created fails the test, but does not hide the failure report.
func (k *test) usableRoot() string {
	k.Helper()
	root := k.runsRoot()
	if err := os.MkdirAll(cmp.Or(root, "."), 0o755); err != nil {
		k.Errorf("assay: cannot create the run directory: %v: choose another place with -assay.out", err)
		return ""
	}
	return root
}

// directory creates the directory of a run. It returns nil if none is wanted or possible.
func (k *test) directory(s *experiment.Spec) *results.Dir {
	k.Helper()
	root := k.usableRoot()
	if root == "" {
		return nil
	}
	dir, err := results.Create(root, s.Name())
	if err != nil {
		k.Errorf("assay: cannot create the run directory: %v: choose another place with -assay.out", ofFile(err))
	}
	return dir
}
