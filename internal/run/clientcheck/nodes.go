package clientcheck

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// A node that takes no part in a healthy cluster is a problem of the setup. A run would blame the store for it, or
// would test a smaller cluster than it reports.

const joinAdvice = `if it has to join the cluster, add "bootstrap: true" to its role, ` +
	`and its arguments for that as {{if joining}}…{{end}}`

var (
	joining   = part{"": joinAdvice}
	following = part{
		"http":  `if followers answer in this way, add "not-leader: PATTERN" to driver.http; ` + joinAdvice,
		"grpc":  `if followers answer in this way, add "not-leader: PATTERN" to driver.grpc; ` + joinAdvice,
		"redis": `if followers answer in this way, add "not-leader: PATTERN" to driver.redis; ` + joinAdvice,
		"":      "if it is a follower, its client must find the leader (in Go, return harness.NotLeader); " + joinAdvice,
	}
)

// checkOthers verifies that the other nodes belong to the cluster in which the attempt has succeeded.
func (a *attempt) checkOthers(ctx context.Context) error {
	if a.Txn || !a.readBack { // Only some nodes have to serve transactions that write.
		return nil
	}

	for _, node := range a.nodes {
		if node == a.node {
			continue
		}

		other := *a
		other.node = node
		if err := other.awaitMembership(ctx); err != nil {
			return err
		}
	}
	return nil
}

// awaitMembership gives a node as long as it would have to recover.
func (a *attempt) awaitMembership(ctx context.Context) error {
	const firstKey = 1000 // after those of Run
	end := a.world.Now() + int64(a.ServeWithin+patience)
	for i := 0; ; i++ {
		key, _ := a.unusedKey(firstKey + i) // A node may serve only some keys.
		err := a.checkMembership(ctx, key)
		if err == nil || a.world.Now() >= end {
			return err
		}
		if err := a.world.Sleep(ctx, min(time.Duration(i+1)*poll, time.Second)); err != nil {
			return err
		}
	}
}

// checkMembership changes a new key at the attempt's node. A node that hangs or has crashed is left to the run.
func (a *attempt) checkMembership(ctx context.Context, key string) error {
	if a.open(ctx) != nil {
		return nil
	}
	defer a.close(ctx)

	writer := *a
	writer.key = key
	r := writer.invoke(ctx, history.Op{F: a.Change, Arg: a.value()})
	leader, refused := harness.IsNotLeader(r.err)
	if r.err == nil || errors.Is(r.err, context.DeadlineExceeded) {
		return nil
	}
	if status, err := a.world.Status(ctx, a.node); err != nil || !status.Up {
		return nil
	}

	within := textfmt.Span(a.ServeWithin + patience)
	if refused && a.isOutside(ctx, leader) {
		return r.mistake(joining, fmt.Sprintf("node %d has not joined the cluster within %s", a.node, within))
	}
	if !refused && a.MustServe {
		return r.mistake(following, fmt.Sprintf("node %d has accepted no change within %s, without any fault",
			a.node, within))
	}
	return nil
}

// isOutside reports whether a follower knows of no leader. If neither its refusal nor its status names a node, it is
// also outside if it lacks the key that the leader has written. Any other node may store only some keys.
func (a *attempt) isOutside(ctx context.Context, named int) bool {
	leaderless := false
	a.call(ctx, func(ctx context.Context) (history.List, error) {
		leaderless = harness.KnowsNoLeader(ctx, a.world, a.node)
		if led, ok := a.System.(harness.Led); ok {
			if leader, err := led.Leader(ctx, a.world, a.node); err == nil {
				named = max(named, leader)
			}
		}
		return nil, nil
	})

	if leaderless || named >= 0 || !a.inspects() {
		return leaderless
	}

	return a.inspect(ctx, a.node).has(history.Nil) || a.invoke(ctx, history.Op{F: a.Read}).has(history.Nil)
}
