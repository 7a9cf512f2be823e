package experiment

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

// Faults returns the spec's Schedule, or draws one from its seed if that is nil.
func (s *Spec) Faults() ([]harness.Episode, error) {
	if s.Schedule != nil {
		return s.Schedule, nil
	}
	d, err := s.deploy()
	if err != nil {
		return nil, err
	}
	return d.drawSchedule()
}

func (d *deployment) newSchedule() ([]harness.Episode, error) {
	s := &d.given
	if s.scripted() {
		return d.scriptSchedule()
	}
	if s.Schedule != nil {
		return s.Schedule, nil
	}
	faults, err := nemesis.Surviving(slices.Clone(d.faults), d.deployed.Survives)
	if err != nil {
		return nil, err
	}
	known := map[nemesis.Spec]bool{} // the planner asks about the same variants many times
	possible := func(f nemesis.Spec) bool {
		if _, ok := known[f]; !ok {
			known[f] = d.drawsVariant(f)
		}
		return known[f]
	}
	cluster := d.world.clusterFor(d.deployed.System, s, faults...)
	if !s.Freeze {
		cluster.FitFailover = !d.world.Simulated
		cluster.BasePhase = d.basePhase()
		return cluster.Schedule(possible, s.Seed, faults, s.During)
	}
	episodes, err := cluster.Schedule(possible, s.Seed, faults, s.During/2)
	if err != nil {
		return nil, fmt.Errorf("with --freeze, faults start in the first half of the fault phase: %w", err)
	}
	return nemesis.Freeze(episodes, s.During), nil
}

// baseDuration is the longest default length of a run in any world.
const baseDuration = 30 * time.Second

// basePhase returns the fault phase beyond which a run gets more faults. A setting with a longer default duration
// needs faults of the corresponding length.
func (d *deployment) basePhase() time.Duration {
	var base Spec
	base.SetDuration(max(baseDuration, d.setting.Duration))
	return base.During
}

// CopySchedule returns the episodes with new faults, because a fault has state while it is injected.
// It fails for faults that cannot be stored.
func CopySchedule(schedule []harness.Episode) ([]harness.Episode, error) {
	stored, err := nemesis.Encode(schedule)
	if err != nil {
		return nil, err
	}
	return nemesis.Decode(stored)
}

// Concurrent returns the spec for runs with different seeds, and how many of them can run at a time, up to jobs.
// Zero jobs means one per processor.
func Concurrent(s Spec, jobs int) (Spec, int) {
	if _, err := CopySchedule(s.Schedule); err != nil || !Simulated(s.World) {
		return s, 1
	}
	s.copyFaults = s.Schedule != nil
	jobs = cmp.Or(jobs, runtime.GOMAXPROCS(0))
	for jobs > 1 && s.FitsMemory(jobs) != nil {
		jobs--
	}
	return s, jobs
}

// drawsVariant reports whether an entry that names only a kind may draw the variant v. State machines
// get disk errors only by name, so a seed has the same schedule whether or not they handle errors.
func (d *deployment) drawsVariant(v nemesis.Spec) bool {
	return !(d.world.StateMachines && v.Traits().Any(harness.FailsDisk)) && d.given.checkFaultAlone(v) == nil
}

// drawableFaults replaces each kind whose variants have their own requirements with the variants
// that are possible.
func (d *deployment) drawableFaults() (list []nemesis.Spec) {
	for _, f := range d.faults {
		variants := slices.DeleteFunc(f.Variants(), func(v nemesis.Spec) bool { return f.Needs() != "" || !d.drawsVariant(v) })
		if len(variants) == 0 {
			list = append(list, f)
		}
		for _, v := range variants {
			if !slices.Contains(d.faults, v) && !slices.Contains(list, v) {
				list = append(list, v)
			}
		}
	}
	return list
}

// checkFaults returns an error if the fault list can never be injected into the system.
func (d *deployment) checkFaults() error {
	cluster := d.world.clusterFor(d.deployed.System, &d.given, d.faults...)
	cluster.Added = d.given.addedByScript()

	for _, f := range d.faults {
		if err := d.world.checkFault(d.deployed.System, f); err != nil && !d.given.onlyRelayed(f) {
			return err
		}
		if err := f.CheckNodes(d.given.Nodes); err != nil && !slices.ContainsFunc(d.faults, nemesis.Spec.Reconfigures) {
			return &faultError{f, err}
		}
		if err := cluster.Check(f); err != nil {
			return &faultError{f, err}
		}
	}
	if d.given.scripted() { // further faults may follow
		return nil
	}
	_, err := nemesis.Surviving(slices.Clone(d.faults), d.deployed.Survives)
	return cmp.Or(err, nemesis.Noticeable(d.faults))
}

// checkFault returns an error if the world cannot inject f. A kind whose variants have their own
// requirements needs one possible variant.
func (w *World) checkFault(system harness.System, f nemesis.Spec) (err error) {
	switch needs := f.Needs(); needs {
	case "":
		for _, v := range f.Variants() {
			if err = w.checkFault(system, v); err == nil {
				break
			}
		}
		return err
	case harness.CanReconfigure:
		err = harness.CheckReconfigurable(system)
	default:
		err = w.supports(system, needs)
	}
	if err == nil && !w.Simulated {
		err = f.CheckFileSites()
	}
	if err != nil {
		return &faultError{f, err}
	}
	return nil
}

// checkFaultAlone returns an error if a run cannot have f as its only fault.
func (s *Spec) checkFaultAlone(f nemesis.Spec) error {
	alone := *s
	f.When = nemesis.Timing{Boot: f.When.Boot} // the timing may refer to another entry
	alone.Nemesis = f.String()
	d, err := alone.deploy()
	if err != nil {
		return err
	}
	if d.deployed.Unfit != nil {
		return fmt.Errorf("it does not apply to the setting %s", s.Setting)
	}
	if err := cmp.Or(f.CheckNodes(s.Nodes), d.world.clusterFor(d.deployed.System, s, f).Check(f)); err != nil {
		return &faultError{f, err}
	}
	return d.world.checkFault(d.deployed.System, f)
}

// faultError says why a fault cannot be injected.
type faultError struct {
	fault nemesis.Spec
	err   error
}

func (e *faultError) Error() string { return fmt.Sprintf("the fault %s: %v", e.fault, e.err) }
func (e *faultError) Unwrap() error { return e.err }
