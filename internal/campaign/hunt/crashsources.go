package hunt

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/crashpoints"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
	"github.com/assay-chaos/assay/internal/domain/optionlist"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// This file plans the runs whose crash points a hunt tests.

// A crashSource is a situation in which servers pass sites of their own.
type crashSource struct {
	cluster bool   // it needs several nodes; the others have one if that is possible
	fault   string // beside operator actions; may be empty
}

var crashSources = []crashSource{
	{},
	{fault: "disk:eio:write:one@1s-1.3s"},
	{fault: "disk:eio:sync:one@1s-1.3s"},
	{cluster: true, fault: "partition:one:state=follower@0s-3s"}, // it catches up, perhaps from a snapshot
}

// crashSources returns each source with small limits, and then again with other options and workloads.
func (h *hunter) crashSources(block int) (all []crashpoints.Source) {
	rng := h.rng(block, ofCrashPoints)
	swarms := slices.Clone(h.swarms)
	slices.SortStableFunc(swarms, func(a, b *swarm) int { return b.registerRank() - a.registerRank() })
	for round := range 2 {
		for i, from := range crashSources {
			w := swarms[0]
			if round > 0 && (from.fault == "" || from.cluster) {
				w = swarms[(i+1)%len(swarms)]
			}
			if s, ok := w.crashSource(rng, from, round == 0); ok {
				s.Late, s.Context = round > 0 && !from.cluster, fmt.Sprint(round, s.Spec.Nodes)
				all = append(all, s)
			}
		}
	}
	return all
}

// registerRank is 1 for a workload of registers, whose data can be checked on every state.
func (w *swarm) registerRank() int {
	if w.workload().Tunable {
		return 1
	}
	return 0
}

// crashSource returns the run of a source, unless that does not apply.
func (w *swarm) crashSource(rng *rand.Rand, from crashSource, smallLimits bool) (crashpoints.Source, bool) {
	s := w.calm
	s.Seed, s.Schedule, s.Burst = rng.Uint64()>>40, nil, 0
	w.setCrashLoad(rng, &s, smallLimits)
	if !from.cluster {
		w.adjust(&s, "nodes", func(s *experiment.Spec) { s.Nodes = 1 })
	}
	faulty := from.fault != "" && w.addFault(&s, from.fault)
	if from.cluster && s.Nodes == 1 || !from.cluster && from.fault != "" && !faulty {
		return crashpoints.Source{}, false
	}
	w.addFault(&s, "action@500ms")
	run, err := s.Resolve()
	if err != nil {
		return crashpoints.Source{}, false
	}
	s = run.Spec()
	s.Schedule = run.Schedule()
	source := crashpoints.Source{Spec: s, Faults: w.crashFaults(s)}
	source.Promises = func(entries []string, claims ...checkers.Claim) bool {
		return w.countsUnder(s, strings.Join(entries, ","), claims...)
	}
	return source, source.Faults.Kill || source.Faults.Losses != nil || source.Faults.Corrupt
}

// setCrashLoad gives a run a short load of mostly writes, as far as the user has not fixed it.
func (w *swarm) setCrashLoad(rng *rand.Rand, s *experiment.Spec, smallLimits bool) {
	w.adjust(s, "duration", func(s *experiment.Spec) {
		s.Before, s.During, s.Recovery = 200*time.Millisecond, 6*time.Second, time.Second
	})
	w.adjust(s, "rate", func(s *experiment.Spec) { s.Rate = 30 })
	w.adjust(s, "reads", func(s *experiment.Spec) { s.Reads = 0.1 })
	if smallLimits {
		w.adjust(s, optionsFlag, func(s *experiment.Spec) { s.With = w.lowestOptions().String() })
		return
	}
	for _, c := range w.free {
		if c.flag == optionsFlag || c.flag == "deletes" {
			w.adjust(s, c.flag, pick(rng, c.values).applyTo)
		}
	}
}

// lowestOptions returns each option whose values are numbers, durations or sizes, at its lowest value.
func (w *swarm) lowestOptions() (list optionlist.List) {
	for _, entries := range w.options {
		lowest := slices.MinFunc(entries, byMagnitude)
		if !math.IsNaN(magnitude(lowest)) {
			list = append(list, lowest)
		}
	}
	return list
}

// adjust changes a parameter of a run, if it is free and the run stays valid.
func (w *swarm) adjust(s *experiment.Spec, flag string, change func(*experiment.Spec)) {
	changed := *s
	change(&changed)
	if slices.ContainsFunc(w.free, func(c choice) bool { return c.flag == flag }) && changed.Validate() == nil {
		*s = changed
	}
}

// addFault adds an entry to the fault list of a run, if the hunt may inject it and the run stays valid.
func (w *swarm) addFault(s *experiment.Spec, entry string) bool {
	wanted, err := nemesis.Parse(entry)
	list, listErr := nemesis.Parse(s.Nemesis)
	if cmp.Or(err, listErr) != nil {
		return false
	}
	f, ok := w.offer(wanted[0], true)
	changed := *s
	changed.Nemesis = nemesis.List(append(list, f))
	if _, err := changed.Resolve(); !ok || err != nil {
		return false
	}
	*s = changed
	return true
}

// countsUnder reports whether a run with more faults is valid, and one of some claims counts in it.
// No claims means any.
func (w *swarm) countsUnder(s experiment.Spec, faults string, claims ...checkers.Claim) bool {
	s.Nemesis, s.Schedule = strings.TrimPrefix(s.Nemesis+","+faults, ","), []harness.Episode{} // none is drawn
	run, err := s.Resolve()
	return err == nil && slices.ContainsFunc(run.Claims(), func(c checkers.Claim) bool {
		return (claims == nil || slices.Contains(claims, c)) && w.counts(run, c)
	})
}

// crashFaults returns the crashes that the hunt may inject, and under which the subject promises something.
func (w *swarm) crashFaults(s experiment.Spec) (f crashpoint.Faults) {
	may := func(kind, variant string) bool {
		wanted := nemesis.Spec{Kind: kind, Variant: variant}
		_, ok := w.offer(wanted, true)
		if _, plain := w.offer(nemesis.Spec{Kind: kind}, true); plain && kind == "power" {
			ok = ok || !wanted.Traits().Any(harness.NotHunted) || variant == string(harness.LoseTorn)
		}
		return ok && w.countsUnder(s, wanted.String())
	}
	f.Kill = may("kill", "") || may("power", "") // a power loss may spare everything
	for _, loss := range []harness.PowerLoss{harness.LoseUnsynced, harness.LoseTorn, harness.LosePadded,
		harness.LoseNames, harness.LoseReordered, harness.LoseAny} {
		if may("power", string(loss)) {
			f.Losses = append(f.Losses, loss)
		}
	}
	// Common file systems keep the order within a directory, and careful engines rely on that.
	f.AnyOrder = w.faults.named
	// As in the scenarios, only a cluster that survives a faulty node must cope with damaged files.
	survives := w.deployed.Survives
	f.Corrupt = (w.faults.named || s.Nodes > 2 && survives != nil && *survives > 0) && may("disk", "bitflip")
	return f
}
