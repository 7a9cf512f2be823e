//go:build !wasip1

package realworld

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/antithesis"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// assertions collects what the nodes report through Antithesis SDKs.
type assertions struct {
	*cluster
	logs *logs

	lost []atomic.Pointer[error] // by node: why its assertions were not read before a start
}

// assertionsDir is where the nodes and their holders mount the volume for the output of Antithesis
// SDKs. It is outside the data directory, so that no fault affects it. Each holder reads its node's
// file, also while the node is down.
const assertionsDir = "/.assay-assertions"

var _ harness.AssertionReporter = (*World)(nil)

func (as *assertions) assertionsVolume() string { return as.shared + "-assertions" }

func (as *assertions) createAssertionsVolume(ctx context.Context) error {
	if err := as.runtime.CreateVolume(ctx, as.assertionsVolume(), labels(as.run, backend.RoleNode)); err != nil {
		return fmt.Errorf("volume for assertions: %w", err)
	}
	return nil
}

// withAssertions mounts the volume, and names the node's file in an environment variable, unless
// that is set already.
func (as *assertions) withAssertions(s backend.Spec, n *member, variable string) backend.Spec {
	if _, own := s.Env[variable]; own {
		return s
	}
	env := map[string]string{variable: fmt.Sprintf("%s/node%d/output.jsonl", assertionsDir, n.number)}
	maps.Copy(env, s.Env)
	s.Env, s.Binds = env, append(slices.Clip(s.Binds),
		backend.Bind{Source: as.assertionsVolume(), Target: assertionsDir})
	return s
}

// keepAssertions makes the holder read the node's file before a new process may truncate it.
func (as *assertions) keepAssertions(ctx context.Context, n *member) {
	if as.adopter != nil {
		return
	}
	if err := askHolder(ctx, n, agent.OpKeepAssertions, nil); err != nil {
		as.lost[n.number].CompareAndSwap(nil, &err)
	}
}

func askHolder(ctx context.Context, n *member, op string, into any) error {
	if n.holder == nil { // the node never had a process
		return nil
	}
	ctx, cancel := detached(ctx, tellTimeout)
	defer cancel()
	return n.holder.call(ctx, op, nil, into)
}

// Assertions implements [harness.AssertionReporter]. The time of an assertion is up to 100 ms late.
func (as *assertions) Assertions(ctx context.Context) *harness.AssertionScan {
	if as.adopter != nil { // the containers lack the volume
		return nil
	}
	var c antithesis.Collector
	var unread error
	for _, n := range as.nodes {
		var r agent.AssertionsResult
		err := askHolder(ctx, n, agent.OpAssertions, &r)
		if lost := as.lost[n.number].Load(); lost != nil {
			err = *lost
		}
		if r.Unread != "" {
			c.Unread(fmt.Errorf("node %d: %s", n.number, r.Unread))
		}
		if err != nil && unread == nil {
			unread = fmt.Errorf("node %d: %w", n.number, err)
		}
		for _, line := range r.Lines {
			c.Line(n.number, line.UnixNano+as.logs.runtimeDelta(ctx), line.Text)
		}
	}
	// Without any sign of an SDK, a lost holder is only a loss of the world.
	if unread != nil && c.Scan() != nil {
		c.Unread(unread)
	}
	return c.Scan()
}
