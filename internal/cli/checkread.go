package cli

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/base/ctxwait"
	"github.com/assay-chaos/assay/results"
)

// read reads a history file, or a run directory with its final replica states.
func (k *check) read(name string) (*results.Run, error) {
	if _, ok := openRun(name); !ok {
		how := k.how
		how.Deadline = k.budget.Deadline
		h, err := importFrom(name, how)
		if err != nil {
			return nil, err
		}
		return &results.Run{History: h}, nil
	}
	run, lost, err := results.LoadHistory(name)
	switch {
	case err != nil:
		return nil, err
	case run.History == nil:
		return nil, fmt.Errorf("%s contains no history", name)
	case lost.History != nil && k.of != nil && !k.listed:
		return nil, byItself(lost.History)
	}
	for _, damage := range []error{lost.Replicas, lost.Account} {
		if damage != nil {
			complain(fmt.Errorf("%w: checking without it", damage))
		}
	}
	if lost.Account != nil && !k.listed {
		k.claims = slices.Concat(k.claims, checkers.AlwaysClaims()[1:]) // unknown without it, where a run has one
	}
	markOlderAbort(name, run)
	return &results.Run{History: run.History, Replicas: run.Replicas, Account: run.Account}, nil
}

// reportIgnored prints the kinds of values that a file has and its history omits.
func reportIgnored(name string, ignored []string) {
	for _, what := range ignored {
		complain(fmt.Errorf("%s: ignored %s", name, what))
	}
}

// openRun opens a run directory. One of Jepsen's store may hold a test.json too, which
// does not make it a run of assay.
func openRun(name string) (*results.Dir, bool) {
	dir, err := results.Open(name)
	if err != nil {
		return nil, false
	}
	if _, err := os.Stat(dir.HistoryPath()); err != nil {
		_, err := exchange.InStore(name)
		return dir, err != nil
	}
	return dir, true
}

// interruptible returns when the context ends, even if the work is blocked on input.
func interruptible(ctx context.Context, work func() error) error {
	_, err := ctxwait.Run(ctx, func() (any, error) { return nil, work() })
	return err
}
