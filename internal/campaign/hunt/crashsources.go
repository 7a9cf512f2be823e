package hunt

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/crashpoints"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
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

// crashStream separates the random numbers of the sources from those of the other runs.
const crashStream = 0x68756e74<<8 + 5

// crashSources returns each source with small limits, and then again with other options and workloads.
func (h *hunter) crashSources(block int, lacksDeletes bool) (all []crashpoints.Source) {
	rng := rand.New(rand.NewPCG(h.Base.Seed+uint64(block), crashStream))
	spaces := h.crashSpaces(lacksDeletes)
	for round := range 2 {
		for i, from := range crashSources {
			w := spaces[0]
			if round > 0 && (from.fault == "" || from.cluster) {
				w = spaces[(i+1)%len(spaces)]
			}
			if s, ok := w.crashSource(rng, from, round == 0); ok {
				s.Late, s.Context = round > 0 && !from.cluster, fmt.Sprint(round, s.Spec.Nodes)
				all = append(all, s)
			}
		}
	}
	return all
}

// A crashSpace is a workload of the sources.
type crashSpace struct {
	*planner.Space
	lacksDeletes bool
}

// crashSpaces begins with the workloads of registers, whose data can be checked on every state.
func (h *hunter) crashSpaces(lacksDeletes bool) []crashSpace {
	all := xslices.Map(h.plan.Spaces, func(w *planner.Space) crashSpace { return crashSpace{w, lacksDeletes} })
	return xslices.MatchingFirst(all, func(w crashSpace) bool { return w.Workload().Tunable })
}

// crashSource returns the run of a source, unless that does not apply.
func (w crashSpace) crashSource(rng *rand.Rand, from crashSource, smallLimits bool) (crashpoints.Source, bool) {
	s := w.Calm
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
func (w crashSpace) setCrashLoad(rng *rand.Rand, s *experiment.Spec, smallLimits bool) {
	w.adjust(s, "duration", func(s *experiment.Spec) {
		s.Before, s.During, s.Recovery = 200*time.Millisecond, 6*time.Second, time.Second
	})
	w.adjust(s, "rate", func(s *experiment.Spec) { s.Rate = 30 })
	w.adjust(s, "reads", func(s *experiment.Spec) { s.Reads = 0.1 })
	with := w.LowestOptions()
	if !smallLimits {
		with = w.DrawOptions(rng)
	}
	w.adjust(s, catalogue.OptionsFlag, func(s *experiment.Spec) { s.With = cmp.Or(s.With, with) })
	if !smallLimits && s.Subject.Deletes && rng.IntN(3) == 0 && !w.lacksDeletes {
		w.adjust(s, "deletes", func(s *experiment.Spec) { s.Deletes = 0.2 })
	}
}

// adjust changes a parameter of a run, if it is free and the run stays valid.
func (w crashSpace) adjust(s *experiment.Spec, flag string, change func(*experiment.Spec)) {
	changed := *s
	change(&changed)
	if w.Free(flag) && changed.Validate() == nil {
		*s = changed
	}
}

// addFault adds an entry to the fault list of a run, if the hunt may inject it and the run stays valid.
func (w crashSpace) addFault(s *experiment.Spec, entry string) bool {
	wanted, err := nemesis.Parse(entry)
	list, listErr := nemesis.Parse(s.Nemesis)
	if cmp.Or(err, listErr) != nil {
		return false
	}
	f, ok := w.Offer(wanted[0], true)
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
func (w crashSpace) countsUnder(s experiment.Spec, faults string, claims ...checkers.Claim) bool {
	s.Nemesis, s.Schedule = strings.TrimPrefix(s.Nemesis+","+faults, ","), []harness.Episode{} // none is drawn
	run, err := s.Resolve()
	return err == nil && slices.ContainsFunc(run.Claims(), func(c checkers.Claim) bool {
		return (claims == nil || slices.Contains(claims, c)) && w.Counts(run, c)
	})
}

var powerLosses = []harness.PowerLoss{
	harness.LoseUnsynced, harness.LoseTorn, harness.LosePadded, harness.LoseNames, harness.LoseReordered, harness.LoseAny,
}

// crashFaults returns the crashes that the hunt may inject, and under which the subject promises something.
func (w crashSpace) crashFaults(s experiment.Spec) (f crashpoint.Faults) {
	may := func(kind, variant string) bool {
		wanted := nemesis.Spec{Kind: kind, Variant: variant}
		_, ok := w.Offer(wanted, true)
		if _, plain := w.Offer(nemesis.Spec{Kind: kind}, true); plain && kind == "power" {
			ok = ok || !wanted.Traits().Any(harness.NotHunted) || variant == string(harness.LoseTorn)
		}
		return ok && w.countsUnder(s, wanted.String())
	}
	f.Kill = may("kill", "") || may("power", "") // a power loss may spare everything
	f.Losses = xslices.Filter(powerLosses, func(loss harness.PowerLoss) bool { return may("power", string(loss)) })
	// Common file systems keep the order within a directory, and careful engines rely on that.
	f.AnyOrder = !w.AnyFault
	// As in the scenarios, only a cluster that survives a faulty node must cope with damaged files.
	deployed, _ := w.Calm.Deployed() // The space is valid.
	survives := deployed.Survives
	f.Corrupt = (!w.AnyFault || s.Nodes > 2 && survives != nil && *survives > 0) && may("disk", "bitflip")
	return f
}
