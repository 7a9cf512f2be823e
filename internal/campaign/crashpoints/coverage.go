package crashpoints

import (
	"cmp"
	"fmt"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

// Coverage counts the states that were found and checked.
type Coverage struct {
	// Sites are sorted. Each has an operation, a class of files, the calling function and a hash of the stack.
	Sites  []string `json:"sites"`
	States int      `json:"states"`
	// Recovered states were checked without a suspicion. On Served of them a single node returned all that it had
	// acknowledged, and on Rejoined a whole run read all nodes; on the others the node only had to start.
	// InRecovery of them arose from a second crash.
	Recovered  int `json:"recovered"`
	Served     int `json:"served"`
	Rejoined   int `json:"rejoined,omitempty"`
	InRecovery int `json:"in_recovery"`
	// Upheld counts the Rejoined states by the claims that their runs checked.
	Upheld map[checkers.Claim]int `json:"upheld,omitempty"`
	// Undecided states had such a run in vain.
	Undecided      int    `json:"undecided,omitempty"`
	FirstUndecided string `json:"first_undecided,omitempty"`
	// On Excused states the node failed alone as it does on an intact disk. Excuse is the first such failure.
	Excused int    `json:"excused,omitempty"`
	Excuse  string `json:"excuse,omitempty"`
	// Refused states were damaged, and the node exited cleanly.
	Refused int `json:"refused,omitempty"`
	// Failed states have a symptom that a run has confirmed. Unconfirmed states have a different one, and Suspect
	// describes the first of them.
	Failed      int    `json:"failed,omitempty"`
	Unconfirmed int    `json:"unconfirmed,omitempty"`
	Suspect     string `json:"suspect,omitempty"`
	// Unexplored is the number of planned source runs that were not executed.
	Unexplored int `json:"unexplored_runs,omitempty"`
}

// Add adds later coverage.
func (c *Coverage) Add(later *Coverage) {
	c.Sites = xslices.SortedSet(c.Sites, later.Sites)
	c.States += later.States
	c.Recovered += later.Recovered
	c.Served += later.Served
	c.InRecovery += later.InRecovery
	c.Rejoined += later.Rejoined
	if c.Upheld == nil && later.Upheld != nil {
		c.Upheld = map[checkers.Claim]int{}
	}
	for claim, n := range later.Upheld {
		c.Upheld[claim] += n
	}
	c.Undecided += later.Undecided
	c.FirstUndecided = cmp.Or(c.FirstUndecided, later.FirstUndecided)
	c.Excused += later.Excused
	c.Excuse = cmp.Or(c.Excuse, later.Excuse)
	c.Refused += later.Refused
	c.Failed += later.Failed
	c.Unconfirmed += later.Unconfirmed
	c.Suspect = cmp.Or(c.Suspect, later.Suspect)
	c.Unexplored += later.Unexplored
}

// count counts a state that is not suspect.
func (c *Coverage) count(r result, inRecovery bool) {
	if r.refused {
		c.Refused++
		return
	}
	if c.Recovered++; r.served {
		c.Served++
	}
	if inRecovery {
		c.InRecovery++
	}
}

func (c *Coverage) unchecked() int {
	return c.States - c.Recovered - c.Refused - c.Failed - c.Unconfirmed
}

// Text returns the coverage as sentences.
func (c *Coverage) Text() (sentences []string) {
	states := textfmt.Plural(c.States, "state") + " at " + textfmt.Plural(len(c.Sites), "site")
	switch {
	case c.States == 0:
		return []string{"Crash points: no state was recorded."}
	case c.Recovered == c.States && c.Unexplored == 0:
		states = "all " + states + " recovered"
	default:
		states = textfmt.Count(c.Recovered) + " of " + states + " recovered"
	}
	if c.InRecovery > 0 {
		states += fmt.Sprintf(" (%s after a second crash during recovery)", textfmt.Count(c.InRecovery))
	}
	if c.Refused > 0 {
		states += fmt.Sprintf("; the node refused %s", textfmt.Plural(c.Refused, "damaged state"))
	}
	if c.Failed > 0 {
		states += fmt.Sprintf("; %s failed", textfmt.Count(c.Failed))
	}
	sentences = append(sentences, "Crash points: "+states+".")
	if c.Rejoined > 0 {
		sentences = append(sentences, fmt.Sprintf(
			"On %s of them the node rejoined its cluster, which kept its writes on %s and converged on %s.",
			textfmt.Count(c.Rejoined), textfmt.Count(c.Upheld[checkers.NoLostWrites]),
			textfmt.Count(c.Upheld[checkers.Converges])))
	}
	if started := c.Recovered - c.Served - c.Rejoined; started > 0 {
		sentences = append(sentences,
			fmt.Sprintf("On %s of them the node only had to start: its data was not read.", textfmt.Count(started)))
	}
	if c.Undecided > 0 {
		sentences = append(sentences, fmt.Sprintf("A whole run left %s undecided; the first: %s.",
			textfmt.Plural(c.Undecided, "state"), c.FirstUndecided))
	}
	if c.Excused > 0 {
		sentences = append(sentences, fmt.Sprintf(
			"Only a whole run can check %s, because a lone node fails on an intact disk too: %s.",
			textfmt.Plural(c.Excused, "state"), c.Excuse))
	}
	return sentences
}

// Gaps returns sentences, without a full stop, on the states whose recovery is unknown.
func (c *Coverage) Gaps() []string {
	sentences := append(c.Omissions(), c.Suspicions()...)
	if runs := c.Undecided + c.Rejoined; !tally.Tolerated(c.Undecided, runs) {
		sentences = append(sentences, fmt.Sprintf("whole runs decided only %s of %s",
			textfmt.Count(c.Rejoined), textfmt.Plural(runs, "crash state")))
	}
	return sentences
}

// Omissions returns those of the gaps that a longer hunt would close.
func (c *Coverage) Omissions() (sentences []string) {
	var missing []string
	if n := c.unchecked(); n > 0 {
		missing = append(missing, textfmt.Counted(n, "state was", "states were")+" not checked")
	}
	if c.Unexplored > 0 {
		missing = append(missing, "the states of "+textfmt.Plural(c.Unexplored, "planned run")+" were not recorded")
	}
	if missing != nil {
		sentences = append(sentences, "the crash points were cut short: "+textfmt.List(missing))
	}
	return sentences
}

// Suspicions returns the gaps in which a node failed, but broke no claim in a whole run.
func (c *Coverage) Suspicions() (sentences []string) {
	if c.Unconfirmed > 0 {
		sentences = append(sentences, fmt.Sprintf("%s suspect, but no whole run confirmed that; the first: %s",
			textfmt.Counted(c.Unconfirmed, "crash state was", "crash states were"), c.Suspect))
	}
	return sentences
}
