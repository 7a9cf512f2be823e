package journal

import (
	"context"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/subject"
)

// Replicated is [Subject] with a primary and a follower.
func Replicated(bug string) *subject.Subject {
	return &subject.Subject{Name: "journal",
		Settings: []subject.Setting{{Name: "default", System: replicated{journal{bug}}, Nodes: 2}}}
}

type replicated struct{ journal }

func (r replicated) Container(n int, peers []node.Peer) node.Container {
	c := r.journal.Container(n, peers)
	c.Cmd = append(c.Cmd, fmt.Sprint(n), fmt.Sprintf("%v:80", peers[0].Addr))
	return c
}

func (replicated) Inspect(ctx context.Context, w harness.World, n int, keys []string) ([]harness.Replica, error) {
	c := client{w.(*program.World), n}
	replicas := make([]harness.Replica, len(keys))
	for i, key := range keys {
		op := history.Op{F: history.Read, Out: history.Nil}
		if err := c.Invoke(ctx, "local "+key, &op); err != nil {
			return nil, err
		}
		replicas[i] = harness.Replica{Present: op.Out != history.Nil, Value: op.Out}
	}
	return replicas, nil
}
