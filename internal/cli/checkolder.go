package cli

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// adaptToOlderRun prepares the check of a run directory without a manifest, as the first
// release wrote them. The history itself is not changed, so that its hash stays valid.
func adaptToOlderRun(s *experiment.Spec, in *checkers.Input, judge *checkers.JudgeOptions) {
	judge.Tested.FaultKinds = recordedKinds(judge.Tested.FaultKinds, in.History.Faults)
	in.Members = finalMembers(s, in.History.Faults)
}

// recordedKinds returns the requested kinds of fault under the names that they have in a history.
// Some kinds have since become variants: slowdisk is now disk:slow.
func recordedKinds(requested []string, faults []history.Fault) []string {
	kinds := slices.Clone(requested)
	for _, f := range faults {
		now, err := (&results.Plan{Nemesis: f.Kind}).FaultList()
		if err != nil {
			continue // a kind that this program has not registered cannot have been renamed
		}
		if len(now) != 1 || now[0].Kind == f.Kind {
			continue
		}
		if i := slices.Index(kinds, now[0].Told().String()); i >= 0 {
			kinds[i] = f.Kind
		}
	}
	return kinds
}

// finalMembers returns the nodes of the cluster after the membership changes that completed, or
// nil if there were none.
func finalMembers(s *experiment.Spec, faults []history.Fault) []int {
	members, changed := make([]int, s.Nodes), false
	for i := range members {
		members[i] = i
	}
	for _, e := range s.Schedule {
		r, ok := e.Fault.(harness.Reconfiguration)
		if !ok || !slices.ContainsFunc(faults, func(f history.Fault) bool {
			return f.Kind == e.Fault.Kind() && slices.Equal(f.Nodes, e.Fault.Nodes()) && f.Recovery.OK
		}) {
			continue
		}
		change := r.Change()
		members = slices.DeleteFunc(append(members, change.Add...), func(n int) bool { return slices.Contains(change.Remove, n) })
		changed = true
	}
	if !changed {
		return nil
	}
	slices.Sort(members)
	return members
}

// markOlderAbort completes the manifest of an interrupted run from a release that recorded the interrupt
// only with the verdicts. The phase is not known, and the states of the replicas may not be final.
func markOlderAbort(dir string, run *results.Run) {
	if a := run.Account; a != nil && a.Interrupted && a.Aborted == nil {
		if saved, err := results.Peek(dir); err == nil && saved.Verdicts.Interrupted() {
			a.Aborted, run.Replicas = &harness.Abort{At: run.History.End()}, nil
		}
	}
}
