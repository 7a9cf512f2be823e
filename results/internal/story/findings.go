package story

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/results/rundir"
)

// Findings answers the questions that a verdict does not: that of the workload, if it has one, and how soon the
// replicas agreed.
func Findings(run *rundir.Run) []string {
	if run.Verdicts == nil {
		return nil
	}

	lines := []string{agreement(run.Verdicts.Agreement)}
	switch run.Test.Workload {
	case "feed":
		lines = slices.Insert(lines, 0, postDelay(run.Verdicts.Results))
	case "balance": // Its replicas are the caches.
		lines = []string{staleBalances(run.Replicas)}
	}
	return xslices.Without(lines, "")
}

func agreement(a *rundir.Agreement) string {
	if a == nil {
		return ""
	}

	healed := fmt.Sprintf("the last fault (%s) healed", textfmt.Printable(a.Fault))
	after := textfmt.Span(a.After)
	most := "up to " + textfmt.Plural(a.MostKeys, "key") + " differed"
	if a.MostKeys == 0 {
		most = "no key was seen to differ"
	}

	line := fmt.Sprintf("Replicas agreed again %s after %s, or up to %s sooner; %s.",
		after, healed, textfmt.Span(a.Resolution), most)
	if !a.Agreed {
		line = fmt.Sprintf("Replicas still differed on %s %s after %s; %s.",
			textfmt.Plural(a.KeysLeft, "key"), after, healed, most)
	} else if a.Resolution >= a.After {
		line = fmt.Sprintf("Replicas agreed at their first comparison, %s after %s; %s.", after, healed, most)
	}
	return line + when(a.Replayed, " A replay measured this, and compared them only after that fault.")
}

// postDelay says how long a post took to reach every follower.
func postDelay(results []checkers.Result) string {
	var stable, missing checkers.Figure
	for _, f := range checkers.ResultOf(results, checkers.NoLostWrites).Figures {
		switch f.Name {
		case verdict.StableAfter:
			stable = f
		case verdict.MissingAfter:
			missing = f
		}
	}
	if stable.N+missing.N == 0 {
		return ""
	}

	worst := max(stable.Max, missing.Max)
	posts := textfmt.Plural(stable.N+missing.N, "post")
	if worst == 0 {
		return fmt.Sprintf("Followers saw each of %s in every read that began after it was acknowledged.", posts)
	}

	// A read that misses a post shows only a lower bound of its delay.
	line := fmt.Sprintf("The slowest of %s took at least %s to reach every follower",
		posts, textfmt.Span(time.Duration(worst*float64(time.Millisecond))))
	if missing.N == 0 {
		return line + ", and no read missed a post for longer."
	}

	line += fmt.Sprintf("; %s had not arrived when a follower last looked", textfmt.Count(missing.N))
	noneLost := checkers.ResultOf(results, checkers.NoLostWrites).Verdict == checkers.Held
	return line + when(noneLost, ", but none was lost") + "."
}

// staleBalances tells stale caches from a store that has not converged. The final states of the workload balance are
// its caches, and its final reads bypass them.
func staleBalances(r *rundir.Replicas) string {
	if r == nil || len(r.States) == 0 {
		return ""
	}
	fetched := r.Reads
	if r.ReadBack != nil {
		fetched = r.ReadBack
	}

	var compared, stale, diverged int
	for key := range xslices.Max(fetched, func(row []harness.Replica) int { return len(row) }) {
		balances := balancesOf(fetched, key)
		caches := balancesOf(r.States, key)
		present := func(b harness.Replica) bool { return b.Present }
		if len(balances) == 0 || !slices.ContainsFunc(slices.Concat(balances, caches), present) {
			continue
		}

		compared++
		differs := func(b harness.Replica) bool { return !b.Agrees(&balances[0]) }
		outdated := func(b harness.Replica) bool { return b.Present && differs(b) }
		if slices.ContainsFunc(balances, differs) {
			diverged++
		} else if slices.ContainsFunc(caches, outdated) {
			stale++
		}
	}

	accounts := textfmt.Plural(compared, "account")
	switch {
	case compared == 0:
		return ""
	case diverged > 0:
		return fmt.Sprintf("The store has not converged: %s of %s had different balances at different nodes, "+
			"even after their details were opened.", textfmt.Count(diverged), accounts)
	case stale > 0:
		return fmt.Sprintf("The caches were stale, not the store: %s of %s showed an old balance until their details "+
			"were opened, and then every node that answered had the same.", textfmt.Count(stale), accounts)
	}
	return fmt.Sprintf("No cache was stale at the end, and the nodes that answered agreed on %s.", accounts)
}

// balancesOf returns the states of a key at the nodes that answered.
func balancesOf(rows [][]harness.Replica, key int) (states []harness.Replica) {
	for _, row := range rows {
		if key < len(row) && !row[key].Elsewhere && !row[key].Unanswered {
			states = append(states, row[key])
		}
	}
	return states
}
