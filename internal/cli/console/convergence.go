package console

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/ctxwait"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// comparisonInterval is the pause between two comparisons of the replicas.
const comparisonInterval = 100 * time.Millisecond

// checkConvergence compares the replicas, which no history shows, of the keys that any client has used. It gives them
// as long to agree as a run does.
func (c *Console) checkConvergence(ctx context.Context) (checkers.Verdict, string) {
	before := c.cluster.others.writes(c.cluster.writesByGET)
	keys := xslices.AppendNew(c.journal.keys(), before.keys...)
	if len(keys) == 0 {
		return checkers.Unknown, "no key is known to have been used"
	}

	limit := c.Spec.WithWaits().Settle
	if len(c.faults.active()) > 0 {
		limit = 0
	}
	deadline := c.cluster.world.Now() + int64(limit)

	differing, err := c.cluster.firstDifference(ctx, keys)
	for (differing != "" || err != nil) && c.cluster.world.Now() < deadline && ctxwait.Sleep(ctx, comparisonInterval) {
		differing, err = c.cluster.firstDifference(ctx, keys)
	}

	after := c.cluster.others.writes(c.cluster.writesByGET)
	agreement := "the replicas agree on " + textfmt.Plural(len(keys), "key")
	switch {
	case ctx.Err() != nil:
		return checkers.Unknown, "the comparison was interrupted"
	case len(c.faults.active()) > 0:
		return checkers.Unknown, "replicas need not agree during a fault: heal it first"
	case err != nil:
		return checkers.Unknown, err.Error()
	case after.count > before.count:
		return checkers.Unknown, "replicas need not agree while another client writes: stop it first"
	case differing != "":
		return checkers.Broken, fmt.Sprintf("the replicas of %s still differ after %s", quote(differing), textfmt.Span(limit))
	case after.unknownKeys:
		return checkers.Unknown, agreement + ", but another client may have written others, whose names are not known"
	}
	return checkers.Held, agreement
}

// firstDifference returns a key whose replicas differ, or "". It is an error if a member is down, or if no key has two
// replicas.
func (c *cluster) firstDifference(ctx context.Context, keys []string) (string, error) {
	compared := false
	for _, key := range keys {
		var copies []string
		for _, node := range c.known() {
			if c.hasLeft(node) {
				continue
			}
			if !c.isUp(ctx, node) { // A node that has crashed may be the one that differs.
				return "", fmt.Errorf("%s is down, so its replica cannot be compared", nodeName(node))
			}

			text, isReplica, err := c.replica(ctx, node, key)
			if err != nil {
				return "", fmt.Errorf("the replica of %s is unreadable: %w", nodeName(node), err)
			}
			if isReplica {
				copies = append(copies, text)
			}
		}

		compared = compared || len(copies) > 1
		if len(slices.Compact(copies)) > 1 {
			return key, nil
		}
	}

	if !compared {
		return "", errors.New("no key has two running replicas")
	}
	return "", nil
}
