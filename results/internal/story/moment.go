package story

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

// Moment returns the instant at which the state of the nodes best shows a violation, and the nodes at
// which it shows, or nil if it singles out none. That is just before a crash, just before the last
// operation of a counterexample returns, or else [End].
func Moment(run *rundir.Run, r *checkers.Result) (at int64, nodes []int) {
	if run.Account != nil && r.Claim == checkers.Recovers {
		for _, j := range run.Account.Rejoins {
			if j.Until > 0 { // The run has no operations.
				return j.Until - 1, []int{j.Node}
			}
		}
	}
	shown := *r
	if isLiveness(r.Claim) { // A minimal violation may have more than the calls that were stuck.
		shown.Minimal = nil
	}
	s := sceneOf(run, &shown)
	switch {
	case s.at == history.Never:
		return End(run), s.nodes
	case r.Claim == checkers.NoCrash: // A process runs slightly ahead of the clock.
		return s.at - int64(100*time.Microsecond), s.nodes
	}
	return s.at - 1, s.nodes
}

// End returns when the replicas were last compared, or else when the load ended.
func End(run *rundir.Run) int64 {
	end := run.History.End()
	if r := run.Replicas; r != nil && len(r.Samples) > 0 {
		end = max(end, r.Samples[len(r.Samples)-1].At)
	}
	return end
}

func isLiveness(c checkers.Claim) bool {
	return c == checkers.Recovers || c == checkers.Progresses || c == checkers.Converges || c == checkers.ConvergesWhenRead
}

// Stalls returns the instants at which a run's broken liveness claims show, without their stacks.
func Stalls(run *rundir.Run) (stalls []rundir.Stall) {
	for _, r := range BrokenResults(run) {
		if !isLiveness(r.Claim) || run.History == nil {
			continue
		}
		at, nodes := Moment(run, r)
		if !slices.ContainsFunc(stalls, func(s rundir.Stall) bool { return s.At == at }) {
			stalls = append(stalls, rundir.Stall{Claim: r.Claim, At: at, Stuck: nodes})
		}
	}
	return stalls
}
