// Package gotest puts a subject under faults inside go test: it is what assay.Test does.
//
// First come the cases that failed earlier, from testdata/assay/NAME, then runs with
// seeds that count up from one. A run that breaks a promise in the simulator is made
// smaller, kept as such a case, and told; the last line is the command that runs it again.
package gotest

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/gotest/call"
	"github.com/assay-chaos/assay/internal/util/textfmt"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/matrix"
	"github.com/assay-chaos/assay/results/subject"
	"github.com/assay-chaos/assay/results/trial"
)

// Option changes a test.
type Option func(*options)

type options struct {
	nemesis, setting string
	nodes            int // 0: as many as is usual
	breaks           checkers.Claim
	worlds           []string
}

// Nemesis, In, Nodes, Breaks and Worlds are documented in the module's root package.
func Nemesis(list string) Option         { return func(o *options) { o.nemesis = list } }
func In(setting string) Option           { return func(o *options) { o.setting = setting } }
func Nodes(n int) Option                 { return func(o *options) { o.nodes = n } }
func Breaks(claim checkers.Claim) Option { return func(o *options) { o.breaks = claim } }
func Worlds(names ...string) Option      { return func(o *options) { o.worlds = names } }

// usualNemesis are the faults that most stores can be put under. What a world cannot do is left
// out of them.
const usualNemesis = "partition,kill,power,pause"

// test is one call of Run or Hunt in one world.
type test struct {
	*testing.T
	subject *subject.Subject
	call    string // its name, see package call
	opts    options
	flags   *flags
	base    experiment.Spec // but for the seed
	runs    int
	hunts   bool          // a run depends on those before it
	shrink  time.Duration // bounds the search for a smaller run
	began   time.Time
}

// Run is assay.Test.
func Run(t *testing.T, s *subject.Subject, workload string, opts ...Option) {
	t.Helper()
	k, worlds := begin(t, s, workload, opts)
	if len(worlds) == 0 {
		t.Skipf("this test of %s needs containers: go test -tags chaos", s.Name)
	}
	for _, world := range worlds {
		k.began = time.Now()
		if err := k.prepare(world, workload); err != nil {
			t.Fatalf("assay: %s", advice(err))
		}
		k.all()
	}
}

// begin reads options and flags, and returns the worlds to run in.
func begin(t *testing.T, s *subject.Subject, workload string, opts []Option) (test, []string) {
	t.Helper()
	if err := s.Validate(); err != nil {
		t.Fatal(err)
	}
	name := call.Next(t, s.Name)
	ran.Store([2]string{t.Name(), s.Name}, true)
	if err := given.fits(t); err != nil {
		t.Fatal(err)
	}
	var o options
	for _, change := range opts {
		if change != nil {
			change(&o)
		}
	}
	o.nemesis, o.setting = cmp.Or(given.nemesis, o.nemesis), cmp.Or(given.setting, o.setting, s.For(workload))
	set, err := s.Setting(o.setting)
	if err != nil {
		t.Fatal(err)
	}
	supported := experiment.Worlds(&subject.Subject{Settings: []subject.Setting{*set}})
	worlds := worldChoice{flag: given.world, option: o.worlds, tag: chaos, taggedFile: chaos && callerIsTagged()}.among(supported)
	if chaos && given.world == "" && o.worlds == nil && slices.Contains(supported, experiment.Docker) && !slices.Contains(worlds, experiment.Docker) {
		t.Log(`not run in containers: add assay.Worlds("docker") or -assay.world=docker for that`)
	}
	return test{T: t, subject: s, call: name, opts: o, flags: &given}, worlds
}

// prepare makes the spec that all runs share.
func (k *test) prepare(world, workload string) error {
	u := matrix.UsualIn(world, k.subject)
	s := u.Base
	k.runs, k.shrink = u.Runs, u.Shrink
	if k.opts.breaks != "" {
		k.runs = max(k.runs, 3) // the first that breaks it is the last
	}
	if k.flags.runs != 0 {
		k.runs = k.flags.runs
	}
	if k.runs < 1 {
		return fmt.Errorf("-assay.runs %d: take at least one run", k.runs)
	}
	s.World = world
	if err := k.choose(&s, workload); err != nil {
		return err
	}
	if s.Nemesis == "" || nemesis.IsAll(s.Nemesis) { // nobody named one that it cannot feel
		s.Nemesis = s.Usual(cmp.Or(s.Nemesis, usualNemesis))
	}
	s.MakeRoom()
	s.Clients = max(s.Clients, s.UsualClients())
	k.base = s
	return s.Validate()
}

// choose puts into a spec what options and flags ask for.
func (k *test) choose(s *experiment.Spec, workload string) error {
	s.Workload, s.Setting, s.Nemesis, s.Seed = workload, k.opts.setting, k.opts.nemesis, k.flags.seed
	s.Nodes = cmp.Or(k.opts.nodes, s.Nodes)
	s.RecoverWithin, s.StartTimeout = k.flags.recoverWithin, k.flags.startTimeout
	if k.flags.duration > 0 {
		s.SetDuration(k.flags.duration)
	}
	switch {
	case k.opts.breaks != "":
		s.Claims = []checkers.Claim{k.opts.breaks}
	case k.flags.claims != "":
		var err error
		if s.Claims, err = experiment.ParseClaims(k.flags.claims); err != nil {
			return fmt.Errorf("-assay.claims: %w", err)
		}
	default:
		// One that nobody promises may break, which is no failure of the store.
		s.Promised = true
	}
	return nil
}

// all does the runs.
func (k *test) all() {
	k.Helper()
	if k.opts.breaks == "" && experiment.Simulated(k.base.World) && !k.flags.replays() {
		k.knownCases()
	}
	ops, faults, n := 0, 0, 0
	var unknown []experiment.Spec
	idle := 0 // of these, such as tested too little, and had nothing else against them
	var held []checkers.Claim
	for ; n < k.runs || time.Since(k.began) < k.flags.during; n++ {
		s := k.base
		s.Seed += uint64(n)
		out := k.one(s)
		ops += len(out.Run.History.Ops)
		faults += len(out.Run.History.Faults)
		if k.opts.breaks != "" {
			if r := out.Result(k.opts.breaks); r.Verdict == checkers.Broken {
				k.Logf("as expected, %s is broken with seed %d: %s", r.Claim, s.Seed, r.Reason)
				return
			}
			continue
		}
		for _, r := range out.Results {
			if r.Verdict == checkers.Held {
				held = append(held, r.Claim)
			}
		}
		switch {
		case out.Verdict == checkers.Broken || out.Verdict != checkers.Held && !experiment.Simulated(s.World):
			k.failed(s, out)
		case out.Verdict != checkers.Held:
			unknown = append(unknown, s) // a later run may say more
			if out.Result(checkers.Tested).Verdict == checkers.Unknown {
				idle++
			}
		}
	}
	if excused(len(unknown), idle, n) {
		for _, s := range unknown {
			k.Logf("the run with seed %d tested too little, and counts for nothing", s.Seed)
		}
		unknown = nil
	}
	if len(unknown) > 0 {
		out := k.tell(unknown[0], k.command(&unknown[0]))
		k.Fatalf("%d of %s could not be decided, and none broke a promise; the first is that of seed %d\n\n%s", len(unknown), textfmt.Plural(n, "run"), unknown[0].Seed, out.Story())
	}
	if k.opts.breaks != "" {
		k.Fatalf("none of %s broke %s, which was expected: seeds %d to %d in the world %s, %s under %s",
			textfmt.Plural(n, "run"), k.opts.breaks, k.base.Seed, k.base.Seed+uint64(n)-1, k.base.World, textfmt.Plural(ops, "operation"), textfmt.Plural(faults, "fault"))
	}
	k.Logf("%s in the world %s, seeds %d to %d, %s under %s of %s: held %s",
		textfmt.Plural(n-idle, "run"), k.base.World, k.base.Seed, k.base.Seed+uint64(n)-1, textfmt.Plural(ops, "operation"), textfmt.Plural(faults, "fault"), k.base.Nemesis, checkers.ListClaims(checkers.SortClaims(held)))
	if left := k.unpromised(); len(left) > 0 {
		k.Logf("not judged, since the setting does not promise it under these faults: %s", checkers.ListClaims(left))
	}
}

// excused reports whether runs that could not be decided count for nothing. Now and then a
// schedule leaves nobody alive to feel a fault: one run in twenty may be such, if that is all
// there is to say of it, and the others were tested.
func excused(unknown, idle, runs int) bool { return idle == unknown && idle <= runs/20 }

// unpromised are the claims that are made of the setting, but not under these faults.
func (k *test) unpromised() []checkers.Claim {
	d, err := k.base.Deployed()
	if err != nil || !k.base.Promised {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(d.Claimed), func(c checkers.Claim) bool { return d.Expect(c).Holds || !k.base.CanJudge(c) })
}

// one does one run. In the simulator what it leaves can be had later.
func (k *test) one(s experiment.Spec) *trial.Outcome {
	k.Helper()
	o := experiment.Options{Replay: k.command(&s)}
	if !experiment.Simulated(s.World) {
		o.Dir = k.directory(&s)
	}
	return k.execute(s, o)
}

func (k *test) execute(s experiment.Spec, o experiment.Options) *trial.Outcome {
	k.Helper()
	var out *trial.Outcome
	var different string
	var err error
	if k.flags.twice && experiment.Simulated(s.World) {
		out, different, err = experiment.Twice(k.Context(), s, k.with(o))
	} else {
		out, err = experiment.Execute(k.Context(), s, k.with(o))
	}
	if err != nil {
		k.saveFailedStart(err) // err names the directory from now on
		k.Fatalf("assay: the run with seed %d failed: %v", s.Seed, err)
	}
	if different != "" {
		k.Fatalf("assay: two runs with seed %d are not the same; the first that differs is %s", s.Seed, different)
	}
	return out
}

// with adds to the options of a run what all runs have.
func (k *test) with(o experiment.Options) experiment.Options {
	o.Logf, o.Building = k.Logf, func(doing string) { k.Log(doing) }
	// In the simulator they are this test. With -test.v it says why, if it is skipped there.
	o.Clients = []string{"-test.v", "-test.run=" + k.pattern(), "-" + call.Flag + "=" + k.call}
	return o
}

// directory is where a run leaves its page and its history, nil if nobody wants them. That
// it cannot be made fails the test, and hides nothing that the run has to tell.
func (k *test) directory(s *experiment.Spec) *results.Dir {
	k.Helper()
	root := k.runsRoot()
	if root == "" {
		return nil
	}
	dir, err := results.Create(root, s.Name())
	if err != nil {
		k.Errorf("assay: no run directory can be made: %v: choose another place with -assay.out", ofFile(err))
	}
	return dir
}
