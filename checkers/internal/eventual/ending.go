package eventual

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// ending is the final state of a run's counters, which its history does not have.
type ending struct {
	reads, replicas [][]harness.Replica
	inspected       bool // the run waited for the replicas to agree, and not for the final reads
	healed          bool
}

// endingOf returns nil if the input has neither final reads nor replicas.
func endingOf(in verdict.Input) *ending {
	e := &ending{reads: in.FinalReads, inspected: view.Unread(in.Replicas) < len(in.Replicas)}
	if e.reads == nil && !e.inspected {
		return nil
	}

	// A system whose Inspect knows only registers reports that every counter is absent.
	isCounter := func(r harness.Replica) bool { return r.Present && r.Values == nil && !r.Garbled() }
	if slices.ContainsFunc(in.Replicas, func(row []harness.Replica) bool { return slices.ContainsFunc(row, isCounter) }) {
		e.replicas = in.Replicas
	}

	e.healed = !slices.ContainsFunc(in.History.Faults, func(f history.Fault) bool { return !f.Recovery.OK })
	return e
}

// answers sorts the final values of one counter by whether they include exactly the required additions and some of the
// optional ones.
type answers struct {
	right     int
	wrong     []history.Value
	undecided int
	silent    int
}

func (c *counter) answersIn(rows [][]harness.Replica, s settled) (a answers) {
	for _, row := range rows {
		if c.key < 0 || int(c.key) >= len(row) || row[c.key].Unanswered {
			a.silent++
			continue
		}

		r := row[c.key]
		if r.Elsewhere {
			continue
		}

		value := history.Value(c.initial())
		if r.Present {
			value = r.Value
		}

		switch s.sums.has(s.sum, int64(value)) {
		case Possible:
			a.right++
		case Impossible:
			a.wrong = append(a.wrong, value)
		default:
			a.undecided++
		}
	}
	return a
}

// checkEnding checks the final value of a counter at every node. The clients' reads decide, or else the replicas.
func (c *counter) checkEnding(e *ending, out *outcome) {
	s := c.settledAt(&history.Op{Call: history.Never, Return: history.Never})
	held := c.answersIn(e.replicas, s)
	final := c.answersIn(e.reads, s)
	if e.reads == nil {
		final = held
	}

	// A run repeats its final reads until one is complete. It waits for all nodes only if the replicas could not be
	// inspected, or while those differ. Otherwise a wrong answer beside a right one may merely lag.
	nowhereRight := final.right+final.undecided+final.silent == 0
	awaited := e.healed && (!e.inspected || len(held.wrong) > 0)

	key := view.KeyText(c.h, c.key)
	out.res.Checked += final.right + len(final.wrong)
	switch {
	case len(final.wrong) > 0 && (nowhereRight || awaited):
		out.res.Violations += len(final.wrong)
		if out.res.Reason == "" {
			c.describeEnding(final, s, &out.res)
		}
	case len(final.wrong) > 0:
		out.cannotHold(code.NoEvidence, "a final read of %s returned %s instead of %d, but may have been lagging",
			key, final.wrong[0], s.sum)
	case final.undecided > 0:
		out.cannotHold(code.Budget, "the additions have too many distinct sums to decide the final value of %s; "+
			"use smaller additions or allow more time", key)
	case s.required == 0:
		return
	case final.silent > 0, final.right == 0:
		out.cannotHold(code.NoEvidence, "%s could not be read back at every node, so a lost addition may go undetected", key)
	default:
		out.final += final.right
	}
}

func (c *counter) describeEnding(final answers, s settled, res *verdict.Result) {
	where := "at every node that was read"
	if final.right+final.undecided+final.silent > 0 {
		where = "at " + textfmt.Plural(len(final.wrong), "node")
	}

	res.Key = c.key
	res.Code = code.WrongCount
	res.Reason = fmt.Sprintf("first on %s: the counter is wrong %s at the end: a final read returned %s, but %s",
		view.KeyText(c.h, c.key), where, final.wrong[0], &s)
}
