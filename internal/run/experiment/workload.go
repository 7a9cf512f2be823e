package experiment

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/internal/domain/valueform"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// makeWorkload builds the workload with the spec's load parameters.
func (d *deployment) makeWorkload() (workloads.Layered, error) {
	s, w := &d.given, &d.workload
	reread, err := workloads.ParseReread(s.Reread)
	if err != nil {
		return workloads.Layered{}, err
	}
	per := cmp.Or(w.OpsPerKey, 100)
	extended := *s
	extended.During += d.extraLoad()
	keys := 1000
	if s.Rate > 0 {
		keys = min(int(extended.meanRate()*extended.Duration().Seconds())/per, 10_000)
	}
	if s.MaxOps > 0 {
		keys = min(keys, s.MaxOps/per)
	}
	made := w.Make(workloads.Options{
		RegisterOptions: workloads.RegisterOptions{Keys: keys + s.Keys, Window: s.Keys, OpsPerKey: per, Rate: s.Rate,
			ReadFraction: s.Reads, DeleteFraction: s.Deletes, Skew: s.Skew, Reread: reread, WriteOnce: extended.writeOnce(w)},
		Speculate: s.Speculate, Blind: !d.deployed.CAS, OpTimeout: s.OpTimeout, Healed: s.Before + s.During,
		ColdKeys: s.ColdKeys, Removes: d.removesElements(), Amounts: d.amounts(),
	})
	if s.Conflicts {
		made.Generator = conflicts{
			load: made.Generator, firstOnce: int32(keys + s.Keys), nodes: s.Nodes,
			adds: made.Type == harness.TypeCounter, removes: d.removesElements() && s.Deletes > 0,
		}
	}
	if forms, _ := valueform.Parse(s.Values); forms != nil { // checkLoad reports the error.
		storeInForms(&made.Workload, forms, keys+s.Keys)
	}
	if t := w.DataType(); made.Type == "" && made.Client == nil && w.Use == workloads.UsePlain && t != harness.TypeRegister {
		made.Type = t
	}
	if d.deployed.Native {
		made = workloads.Layered{Workload: made.Workload}
	}
	made.Workload.Name = w.Name // a stored run looks up its workload by this name
	if d.hasLateReads() {
		made.Workload.Generator = &lateReads{load: made.Workload.Generator, read: w.Kinds[0], gap: firstLateGap}
	}
	if s.MaxOps > 0 {
		made.Workload.Generator = gen.Limit(s.MaxOps, made.Workload.Generator)
	}
	if s.InTurn {
		made.Workload.Generator = &inTurn{load: made.Workload.Generator}
	}
	return made, nil
}

// RemovesElements reports whether the workload's deletes are removals from sets.
func (s *Spec) RemovesElements() bool {
	d, err := s.deploy()
	return err == nil && d.removesElements()
}

func (d *deployment) removesElements() bool {
	return d.deployed.Native && d.workload.Name == "set" && d.setting.SetRemovals
}

// amounts returns what the workload adds to a counter. Small amounts keep the sums of unknown additions few.
func (d *deployment) amounts() workloads.Amounts {
	switch {
	case d.deployed.Native && d.setting.Amounts == subject.AmountsPositive:
		return workloads.Amounts{Least: 1, Most: 9}
	case d.deployed.Native && d.setting.Amounts == subject.AmountsAny:
		return workloads.Amounts{Least: -5, Most: 9}
	}
	return workloads.Amounts{}
}

// tunable reports whether the workload heeds the shares of reads and of one hot key. A set or a counter does so where
// the subject has described it as one of its own types.
func (d *deployment) tunable() bool {
	described := d.setting.SetRemovals || d.setting.Amounts != "" || slices.Contains(d.setting.Types, d.workload.Name)
	return d.workload.Tunable || (d.deployed.Native && described && (d.workload.Name == "set" || d.workload.Name == "counter"))
}

// EmulationNote returns the sentence to show with the verdict if clients emulate the workload's data
// structure, and otherwise "".
func (s *Spec) EmulationNote() string {
	d, err := s.deploy()
	if err != nil {
		return ""
	}
	return d.emulation().Note(d.workload.Name)
}

func (d *deployment) emulation() rundir.Emulation {
	if d.deployed.Native {
		return ""
	}
	switch d.workload.UseOf(d.deployed.CAS) {
	case workloads.UseChanged, workloads.UseLeased, workloads.UseFenced:
		return rundir.EmulatedWithCAS
	case workloads.UseBlind, workloads.UseSpread:
		return rundir.EmulatedWithPut
	}
	return ""
}

// defaultWriteOnce is the share of writes to write-once keys at 50 operations per second and more.
const defaultWriteOnce = 0.1

// writeOnce sizes the part of the load that writes keys once.
func (s *Spec) writeOnce(w *workloads.Workload) workloads.WriteOnce {
	if !w.WritesOnce {
		return workloads.WriteOnce{}
	}
	writes := s.mostOps() * (1 - cmp.Or(s.Reads, 0.5))
	if w.NeedsTxn {
		writes *= 2.5 // micro-operations of a transaction
	}
	share := s.WriteOnce
	if share == defaultWriteOnce && s.Rate > 0 { // a slow load needs such keys before its first fault too
		share = min(max(share, 5/s.Rate), 0.5)
	}
	return workloads.WriteOnceFor(share, writes)
}

// hasRegisters reports whether a workload's keys are plain registers, as cold keys and a script's operations need.
func hasRegisters(w *workloads.Workload) bool {
	return w.Name == "register" || w.Name == "cas-register"
}

// defaultColdKeys reports whether the spec is the default load on a cluster of servers, whose runs are too costly to
// meet a stale read by chance. A load whose keys a user or a campaign has chosen uses them evenly.
func (s *Spec) defaultColdKeys() bool {
	world := WorldNamed(s.World)
	if world.StateMachines || s.Keys != defaultKeys || s.Skew > 0 {
		return false
	}
	if world.Simulated && s.Rate != defaultRate { // the commands that earlier hunts printed keep their histories
		return false
	}
	w, err := s.workloadNamed(s.Workload)
	return err == nil && hasRegisters(&w) && s.DefaultNodes() > 1
}

// KeyNumber returns the number of a key for use in Reread, or -1 if the run has no such key.
func (s *Spec) KeyNumber(name string) int {
	d, err := s.deploy()
	if err != nil {
		return -1
	}
	w, err := d.makeWorkload()
	if err != nil {
		return -1
	}
	return slices.Index(w.Keys, name)
}

// largestValue bounds the memory that --large-values needs.
const largestValue = 1 << 30

// MaxValueSize returns the size limit that a system declares, or 0.
func MaxValueSize(system harness.System) int {
	if s, ok := system.(harness.SizeLimited); ok {
		return s.MaxValueSize()
	}
	return 0
}

// checkLoad rejects load parameters that the workload would ignore.
func (d *deployment) checkLoad() error {
	s, w := &d.given, &d.workload
	if _, err := valueform.Parse(s.Values); err != nil {
		return fmt.Errorf("--values: %w", err)
	}

	reread, err := workloads.ParseReread(s.Reread)
	switch {
	case err != nil:
		return fmt.Errorf("--reread: %w", err)
	case reread.From >= s.Duration():
		return fmt.Errorf("--reread starts at %v, after the end of the run: use an earlier time, or a longer --duration", reread.From)
	case !w.Tunable && s.Reread != "":
		return fmt.Errorf("workload %s has its own mix of operations and keys: omit --reread, or use the workload register", w.Name)
	case !w.Tunable && d.tunable() && s.Deletes > 0 && !d.removesElements():
		return fmt.Errorf("this subject's %s has no removals: omit --deletes, or declare set.remove for a set", w.Name)
	case s.Conflicts && (s.WriteOnce == 0 || s.Values != "" || !(hasRegisters(w) || (d.tunable() && !w.Tunable))):
		return errors.New("--conflicts needs keys that are written once with plain values, and the workload register, " +
			"or the store's own set or counter")
	case !d.tunable() && (s.Reads > 0 || s.Deletes > 0 || s.Skew > 0):
		return fmt.Errorf("workload %s has its own mix of operations and keys: omit --reads, --deletes and --skew, "+
			"or use the workload register", w.Name)
	case s.ColdKeys && !hasRegisters(w):
		return fmt.Errorf("workload %s has no cold keys: omit --cold-keys, or use the workload register", w.Name)
	case s.Speculate && !(w.Tunable && w.NeedsCAS):
		return fmt.Errorf("workload %s cannot choose what its compare-and-sets expect: omit --speculate, "+
			"or use the workload cas-register", w.Name)
	case s.LargeValues > 0 && MaxValueSize(d.deployed.System) <= 0:
		return errors.New("--large-values needs a size limit: declare max-value-size in the subject file, " +
			"or give the System the method MaxValueSize")
	case s.LargeValues > 0 && MaxValueSize(d.deployed.System) > largestValue:
		return fmt.Errorf("--large-values supports %d bytes, but the subject declares %d: lower that limit",
			largestValue, MaxValueSize(d.deployed.System))
	case s.LargeValues > 0 && w.Name != "register":
		return fmt.Errorf("workload %s cannot pad its values: omit --large-values, or use the workload register", w.Name)
	case s.Values != "" && w.Name != "register":
		return fmt.Errorf("workload %s has only numbers as values: omit --values, or use the workload register", w.Name)
	case strings.Contains(s.Values, string(valueform.Empty)) && s.WriteOnce == 0:
		return errors.New("only keys that are written once get empty values: raise --write-once")
	case s.Burst > 1 && s.Rate == 0:
		return errors.New("--burst multiplies the rate, which is unlimited: set --rate, or omit --burst")
	case s.Reads+s.Deletes >= 1:
		return errors.New("--reads and --deletes leave no room for writes: reduce one of them")
	}
	return nil
}
