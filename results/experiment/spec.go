// Package experiment puts one run together: a subject in a setting, a workload, a
// nemesis and a world, from one [Spec]; runs it, has it judged, and leaves a run
// directory. The command, the matrix and the tests all go through it.
//
// Nothing here decides what is right: stores, faults, checkers and worlds come
// from their own rooms.
package experiment

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/util/textfmt"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/subject"
	"github.com/assay-chaos/assay/workloads"
)

// The worlds.
const (
	Sim     = "sim"
	Program = "program"
	Docker  = "docker"
	Local   = "local"
)

var worlds = []string{Sim, Program, Docker, Local}

// AboutWorld says in a line what a world is.
func AboutWorld(name string) string {
	return map[string]string{
		Sim:     "a simulator, for stores that are written as state machines",
		Program: "a simulator for whole Go programs, which are built for it at first",
		Docker:  "containers, for any store; it needs a container engine",
		Local:   "the same as plain processes, without an engine; it needs Linux",
	}[name]
}

// Where names a world within a sentence, as in "in containers".
func Where(world string) string {
	if world == Docker {
		return "in containers"
	}
	return "in the world " + world
}

// Simulated reports whether a run in a world is the same to the byte with the same seed.
func Simulated(world string) bool { return world != Docker && world != Local }

// Spec is everything that decides a run. Together with the version of assay it
// decides a simulated run to the byte.
type Spec struct {
	Subject *subject.Subject
	World   string
	results.Plan
	// Schedule is the fault schedule; nil to draw it from Seed and Nemesis.
	Schedule []harness.Episode
	// Programs are those that a stored run had, in the world of programs: others are refused.
	// The zero value asks for none.
	Programs results.Programs
	// Promised leaves out, where nobody named Claims, what people claim and theory does
	// not promise under these faults.
	Promised bool
	Budget   checkers.Budget // see trial.Options
	// Sampled says that the run is one of many with randomly chosen faults: see checkers.TestedOptions.
	Sampled bool

	informational []checkers.Claim // of Claims, where these were resolved and not requested
	// fixedPhases marks the plan of an earlier version, which has no RecoverWithin. It runs as it did
	// then: no phase is extended, and definite errors do not reopen a client.
	fixedPhases bool

	// Profile overrides Setting if it is not empty.
	//
	// Deprecated: Use Setting.
	Profile string
}

// Default is a spec that only lacks a setting.
func Default(of *subject.Subject, world string) Spec {
	s := Spec{Subject: of, World: world, Plan: results.Plan{
		Nodes: 3, Clients: 6, Rate: 500, Keys: 5, WriteOnce: defaultWriteOnce, OpTimeout: time.Second, Settle: AutoSettle,
	}}
	s.SetDuration(30 * time.Second)
	if world == Program { // it computes for as long, or longer
		s.SetDuration(10 * time.Second)
	}
	return s
}

// SetDuration divides the time of a whole run into its phases.
func (s *Spec) SetDuration(d time.Duration) {
	s.Before = d / 8
	s.Recovery = d / 4
	s.During = d - s.Before - s.Recovery
}

// Duration is the length of all phases.
func (s *Spec) Duration() time.Duration { return s.Before + s.During + s.Recovery }

// Deployed is the subject in the run's setting, with the spec's own numbers.
func (s *Spec) Deployed() (subject.Deployed, error) {
	if _, err := s.setting(); err != nil {
		return subject.Deployed{}, err
	}
	c := s.choice()
	d, err := s.Subject.Deployed(c)
	if c.Nemesis = s.drawn(); err != nil || c.Nemesis == s.Nemesis {
		return d, err
	}
	// A variant that is never drawn takes no promise away.
	narrow, err := s.Subject.Deployed(c)
	d.Claimed, d.Expect = narrow.Claimed, narrow.Expect
	return d, err
}

// drawn is the nemesis list with the variants that are possible in place of each kind whose
// needs are all its variants'.
func (s *Spec) drawn() string {
	faults, _ := nemesis.Parse(s.Nemesis) // the subject refuses a wrong list
	var list []nemesis.Spec
	for _, f := range faults {
		variants := slices.DeleteFunc(f.Variants(), func(v nemesis.Spec) bool { return f.Needs() != "" || !s.possible(v) })
		if len(variants) == 0 {
			list = append(list, f)
		}
		for _, v := range variants {
			if !slices.Contains(faults, v) && !slices.Contains(list, v) {
				list = append(list, v)
			}
		}
	}
	return nemesis.List(list)
}

// choice is what the spec asks of its subject.
func (s *Spec) choice() subject.Choice {
	return subject.Choice{Subject: s.Subject.Name, Setting: s.settingName(), Workload: s.Workload, Nemesis: s.Nemesis,
		Nodes: s.Nodes, N: s.N, R: s.R, W: s.W, OpTimeout: s.OpTimeout, With: s.With, Programs: s.World != Sim}
}

func (s *Spec) setting() (*subject.Setting, error) {
	if s.Subject == nil {
		return nil, errors.New("the spec has no subject: say what is under test")
	}
	return s.Subject.Setting(s.settingName())
}

// what is the workload of the run.
func (s *Spec) what() (workloads.Workload, error) {
	set, err := s.setting()
	if err != nil {
		return workloads.Workload{}, err
	}
	return s.Subject.Workload(s.Workload, set)
}

// hasFault says that the nemesis has such an entry.
func (s *Spec) hasFault(is func(nemesis.Spec) bool) bool {
	specs, err := nemesis.Parse(s.Nemesis)
	return err == nil && slices.ContainsFunc(specs, is)
}

// MakeRoom adds nodes if the setting or the faults need more of them than there are
// replicas of a key, and leaves the number of replicas as it is. What Validate would
// refuse stays as it is too.
func (s *Spec) MakeRoom() {
	d, err := s.Deployed()
	if err != nil {
		return
	}
	n := s.replicas(&d)
	need := d.Nodes
	if s.hasFault(nemesis.Spec.Leaves) {
		need = max(need, n+1)
	}
	if s.Nodes < need {
		s.Nodes = need
		if d.N > 0 {
			s.N = n
		}
	}
}

// UsualClients is how many clients there are unless the user says: at least one for each node.
// Fewer go round, and may not come to every node within a short recovery.
func (s *Spec) UsualClients() int {
	return max(Default(s.Subject, s.World).Clients, min(s.Nodes, MaxNodes))
}

// replicas is how many replicas a key has: all nodes where the store has no other number.
func (s *Spec) replicas(d *subject.Deployed) int { return cmp.Or(d.N, s.Nodes) }

// Felt is a nemesis list without the faults that the setting cannot feel, or the world
// cannot do to its system, as far as others are left. Not every container engine can do the
// faults that need FUSE, so they stay only if the list has them by name, and not by "all".
func (s *Spec) Felt(list string) string { return s.felt(list, list) }

// Usual is [Spec.Felt] for a list of defaults, in which the user has named nothing.
func (s *Spec) Usual(list string) string { return s.felt(list, "") }

func (s *Spec) felt(list, named string) string {
	set, err := s.setting()
	if err != nil {
		return list
	}
	d := set.In(subject.Deployment{Nodes: s.Nodes, OpTimeout: s.OpTimeout})
	felt := set.Felt(list)
	faults, err := nemesis.Parse(felt)
	out := func(f nemesis.Spec) bool {
		unasked := !Simulated(s.World) && docker.NeedsFaultyDisks(f.Needs()) && !strings.Contains(named, f.Kind)
		return unasked || s.lacks(d.System, f) != nil
	}
	if err != nil || !slices.ContainsFunc(faults, out) {
		return felt
	}
	return cmp.Or(nemesis.List(slices.DeleteFunc(faults, out)), felt)
}

// cannot refuses a fault that the world can never do to the system. What depends on the
// machine the world says itself.
func (s *Spec) cannot(d *subject.Deployed, faults []nemesis.Spec) error {
	for _, f := range faults {
		if err := s.lacks(d.System, f); err != nil {
			return err
		}
		if err := harness.CheckLed(d.System); err != nil && f.NeedsLeader() {
			return &faultError{f, err}
		}
	}
	_, err := nemesis.Surviving(faults, d.Survives)
	return cmp.Or(err, nemesis.Noticeable(faults))
}

// lacks is cannot for one fault. Of a kind whose needs are all its variants', one variant
// has to be possible.
func (s *Spec) lacks(system harness.System, f nemesis.Spec) (err error) {
	switch needs := f.Needs(); {
	case needs == "":
		for _, v := range f.Variants() {
			if err = s.lacks(system, v); err == nil {
				break
			}
		}
		return err
	case needs == harness.CanReconfigure:
		err = harness.CheckReconfigurable(system)
	case s.World == Sim:
		err = sim.Supports(system, needs)
	case s.World == Program:
		err = program.Supports(system, needs)
	case needs == harness.CanSkewTimers, needs == harness.CanChooseMoment:
		err = fmt.Errorf("it cannot be done %s: take --world %s, or leave it out of --nemesis", Where(s.World), Sim)
	}
	if err != nil {
		return &faultError{f, err}
	}
	return nil
}

// possible reports whether the world can do a fault, and the setting can feel it.
func (s *Spec) possible(f nemesis.Spec) bool { return s.refusal(f) == nil }

// Unfit says that the setting cannot do the workload, or cannot feel a fault.
func (s *Spec) Unfit() bool {
	d, err := s.Deployed()
	if err != nil {
		return false
	}
	faults, _ := nemesis.Parse(s.Nemesis) // Deployed has parsed it
	return d.Unfit != nil || s.cannot(&d, faults) != nil
}

// Validate names the first field that makes no sense, and what would.
func (s *Spec) Validate() error {
	if _, err := s.setting(); err != nil {
		return err
	}
	if err := s.bounds(); err != nil {
		return err
	}
	if err := CheckWorld(s.World); err != nil {
		return err
	}
	d, err := s.Deployed()
	if err != nil {
		return err
	}
	n := s.replicas(&d)
	switch {
	case n < 1 || n > s.Nodes:
		return fmt.Errorf("%d replicas of a key on %d nodes: take 1 to %d", n, s.Nodes, s.Nodes)
	case d.N > 0 && s.Nodes == n && s.hasFault(nemesis.Spec.Leaves):
		return fmt.Errorf("%d replicas of a key on %d nodes: none of them can leave; take %d nodes, or fewer replicas", n, s.Nodes, s.Nodes+1)
	case s.PlainDelays && s.World != Sim:
		return fmt.Errorf("plain delays in the world %s: only those of %s can be chosen", s.World, Sim)
	case (s.TailDelay > 0 || s.Faster > 0 || s.Backlog > 0) && s.World != Sim:
		return fmt.Errorf("--tail-delay, --faster and --backlog are for the world %s: leave them out in the world %s", Sim, s.World)
	case s.TailDelay > 0 && s.PlainDelays:
		return errors.New("plain delays are all the same: leave out --tail-delay or --plain-delays")
	case s.TailDelay > 0 && s.TailDelay < sim.DefaultLatency.Median:
		return fmt.Errorf("--tail-delay is %v, and half of the messages take more than %v: give at least that", s.TailDelay, sim.DefaultLatency.Median)
	case s.StopOnViolation && !slices.Contains(s.Claimed(), checkers.Linearizable) && !slices.ContainsFunc(s.Claimed(), checkers.IsLevel):
		return fmt.Errorf("to stop at a violation of %s or of an isolation level, it has to be among the claims", checkers.Linearizable)
	case len(s.Claimed()) == 0:
		return fmt.Errorf("nothing is claimed of the setting %s under these faults: name claims to judge", s.Setting)
	}
	if err := cmp.Or(s.runsIn(&d), s.tunable()); err != nil {
		return err
	}
	for _, c := range s.Claims {
		if !s.CanJudge(c) {
			w, err := s.what()
			return errors.Join(fmt.Errorf("the claim %s cannot be judged of workload %s; these can: %s", c, w.Name, checkers.ListClaims(w.Judgeable())), err)
		}
	}
	if d.Wrong != nil {
		return d.Wrong
	}
	if d.Unfit != nil {
		return d.Unfit
	}
	faults, _ := nemesis.Parse(s.Nemesis) // Deployed has parsed it
	if err := s.cannot(&d, faults); err != nil {
		return err
	}
	return s.FitsMemory(1)
}

// CheckWorld refuses a name that no world has.
func CheckWorld(name string) error {
	if slices.Contains(worlds, name) {
		return nil
	}
	return textfmt.Unknown("world", name, worlds)
}

// UsualWorlds are those to run in if none is named, of those that there are: the first one that
// is simulated, which is the fastest, and containers if they are wanted.
func UsualWorlds(worlds []string, containers bool) (usual []string) {
	if i := slices.IndexFunc(worlds, Simulated); i >= 0 {
		usual = append(usual, worlds[i])
	}
	if containers && slices.Contains(worlds, Docker) {
		usual = append(usual, Docker)
	}
	return usual
}

// runsIn refuses a world that the system does not say how to run in.
func (s *Spec) runsIn(d *subject.Deployed) error {
	switch its := worldsOf(d.System); {
	case slices.Contains(its, s.World):
		return nil
	case len(its) == 0:
		return fmt.Errorf("%s (a %T) runs in no world: it has to be a sim.System, a program.System or a docker.System", d.System.Name(), d.System)
	default:
		return fmt.Errorf("%s does not run in the world %s: take --world %s", d.System.Name(), s.World, its[0])
	}
}

// Worlds are those in which one of a subject's settings says how it is run, the simulator
// first.
func Worlds(of *subject.Subject) []string {
	var any []string
	for i := range of.Settings {
		any = append(any, worldsOf(of.Settings[i].In(subject.Deployment{Nodes: 3, OpTimeout: time.Second}).System)...)
	}
	return slices.DeleteFunc(slices.Clone(worlds), func(world string) bool { return !slices.Contains(any, world) })
}

// worldsOf are those that a system says how to run in.
func worldsOf(system harness.System) (its []string) {
	if _, ok := system.(sim.System); ok {
		its = append(its, Sim)
	}
	if _, ok := system.(program.System); ok {
		its = append(its, Program)
	}
	if _, ok := system.(docker.System); ok {
		its = append(its, Docker, Local)
	}
	return its
}

// faultKinds are the kinds of fault that the run has to have, as they were asked for.
func (s *Spec) faultKinds() []string {
	specs, err := nemesis.Parse(s.Nemesis)
	if err != nil {
		return nil
	}
	kinds := make([]string, len(specs))
	for i := range specs {
		kinds[i] = specs[i].Told().String()
	}
	return kinds
}

// predictFrom gives a model the delays that a simulated world was configured
// with.
func predictFrom(model *checkers.PBS, w *sim.World) {
	const quantiles = 1000
	link, client, sync := w.Delays(quantiles)
	model.Write, model.Ack, model.Read, model.Response = link, link, link, link
	model.Client, model.Disk = client, sync
	model.Source = "the simulator's delays"
}

// test makes the harness' test of it.
func (s *Spec) test(system harness.System) (harness.Test, error) {
	w, err := s.workload()
	if err != nil {
		return harness.Test{}, err
	}
	faults, err := s.Faults()
	if err != nil {
		return harness.Test{}, err
	}
	t := harness.Test{
		Name:      s.Name(),
		Seed:      s.Seed,
		System:    w.Over(system),
		Workload:  w.Workload,
		Faults:    faults,
		Clients:   s.Clients,
		MoveEvery: s.MoveEvery,
		OpTimeout: s.OpTimeout,
		Before:    s.Before,
		During:    s.During,
		Recovery:  s.Recovery,
		ReadBack:  s.readBack(),
	}
	s.setWaits(&t)
	return t, nil
}

// Faults returns the schedule that was given, or the one that the seed draws.
func (s *Spec) Faults() ([]harness.Episode, error) {
	if s.Schedule != nil {
		return s.Schedule, nil
	}
	specs, err := nemesis.Parse(s.Nemesis)
	if err != nil {
		return nil, err
	}
	d, err := s.Subject.Deployed(s.choice())
	if err != nil {
		return nil, err
	}
	if specs, err = nemesis.Surviving(specs, d.Survives); err != nil {
		return nil, err
	}
	if s.Freeze {
		episodes, err := nemesis.ScheduleOf(s.possible, s.Seed, specs, s.Nodes, s.During/2)
		if err != nil {
			return nil, fmt.Errorf("with --freeze faults begin in the first half of their phase: %w", err)
		}
		return nemesis.Freeze(episodes, s.During), nil
	}
	return nemesis.ScheduleOf(s.possible, s.Seed, specs, s.Nodes, s.During)
}

// readBack is how keys on which replicas differ are read at the end, 0 if nobody
// asks what that does.
func (s *Spec) readBack() history.F {
	w, err := s.what()
	if err != nil || !slices.Contains(s.Claimed(), checkers.ConvergesWhenRead) {
		return 0
	}
	return w.Kinds[0]
}

// mostOfFaults is how much of the list of faults is in a run's name.
const mostOfFaults = 100

// unfitForNames is what a list of faults may have, in patterns of files above all, and the
// name of a directory should not.
var unfitForNames = regexp.MustCompile(`[^\w.+-]`)

// Name is a short name for the run, fit for a directory.
func (s *Spec) Name() string {
	faults := strings.NewReplacer(",", "+", ":", "-", "=", "-", "/", "-", "@", "-").Replace(cmp.Or(s.Nemesis, "none"))
	faults = unfitForNames.ReplaceAllString(faults, "")
	name := s.settingName()
	if w := s.unusual(); w != "" {
		name += "-" + w
	}
	if len(faults) > mostOfFaults {
		faults = faults[:mostOfFaults]
	}
	return fmt.Sprintf("%s-%s-%s-%d", s.World, name, faults, s.Seed)
}

// unusual is the workload, if it is not the one that would be taken for the
// setting without being named.
func (s *Spec) unusual() string {
	plain := *s
	plain.Workload = ""
	named, err := s.what()
	usual, err2 := plain.what()
	if err != nil || err2 != nil || named.Name == usual.Name {
		return ""
	}
	return named.Name
}

// record is what a run directory keeps of the spec: what is in force where the spec leaves
// it to the setting.
func (s *Spec) record(d *subject.Deployed, test *harness.Test) results.Test {
	t := results.Test{Name: test.Name, World: s.World, System: test.System.Name(), Subject: s.Subject.Name, Plan: s.Resolved().Plan, Theory: s.theory(d), Survives: d.Survives}
	t.N, t.R, t.W, t.Workload, t.Claims = d.N, d.R, d.W, test.Workload.Name, s.Claimed()
	return t
}

// FromRecord is the spec that a run directory keeps, with the schedule as it
// was drawn then. The subject is one of those given.
func FromRecord(t results.Test, of []*subject.Subject) (Spec, error) {
	about, err := subject.Named(of, t.Subject)
	if err != nil {
		return Spec{}, err
	}
	s := Spec{Subject: about, World: t.World, Plan: t.Synced().Plan, Programs: t.Programs, fixedPhases: t.RecoverWithin == 0}
	if t.Subject == "" && t.Schedule != nil {
		s.Nemesis = firstReleaseNemesis(s.Nemesis)
	}
	for _, x := range t.Theory {
		if x.Informational {
			s.informational = append(s.informational, x.Claim)
		}
	}
	if t.Schedule != nil {
		if s.Schedule, err = nemesis.Decode(t.Schedule); err != nil {
			return s, err
		}
	}
	return s, s.Validate()
}

// firstReleaseNemesis spells out what "all" meant in the first release, whose records name no
// subject. Its schedules have none of the kinds that were added later.
func firstReleaseNemesis(list string) string {
	entries := strings.Split(list, ",")
	for i, entry := range entries {
		if entry = strings.TrimSpace(entry); entry == "all" || entry == "mix" {
			entries[i] = "partition,kill,pause,clock"
		}
	}
	return strings.Join(entries, ",")
}

// FromFailure is [FromRecord] for a known failure or regression case. It runs the programs as they
// are built now, since its purpose is to show whether an edit has fixed them.
func FromFailure(t results.Test, of *subject.Subject) (Spec, error) {
	t.Programs = results.Programs{}
	s, err := FromRecord(t, []*subject.Subject{of})
	return s.WithCurrentWaits(), err
}
