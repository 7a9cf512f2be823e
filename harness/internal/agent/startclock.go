package agent

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"strconv"
	"time"

	"github.com/assay-chaos/assay/harness/internal/agent/internal/vdso"
)

// RoleStartClock sets the wall clock of a node that is about to start, which has no process namespace for [RoleClock]
// to join yet. It runs in the node's network namespace and in the host's process namespace. The first [OpSet] makes
// it wait for the node, and the second releases the node.
const RoleStartClock = "start-clock"

// startClock plays [RoleStartClock]. Its two requests must not overlap.
type startClock struct {
	network string          // the agent's network namespace
	earlier map[string]bool // the entries of /proc before the start
	release context.CancelFunc
	result  chan error
}

func (c *startClock) hello() (_ any, err error) {
	c.network, err = os.Readlink("/proc/self/ns/net")
	entries, listErr := os.ReadDir("/proc")
	for _, e := range entries {
		c.earlier[e.Name()] = true
	}
	return nil, errors.Join(err, listErr)
}

func (c *startClock) handle(ctx context.Context, op string, raw json.RawMessage) (any, error) {
	if c.release != nil {
		c.release()
		return nil, <-c.result
	}
	a, err := args[SetArgs](op, raw)
	if err != nil {
		return nil, err
	}
	ctx, c.release = context.WithCancel(ctx)
	go func() { c.result <- c.intercept(ctx, a.setting()) }()
	return nil, nil
}

// intercept finds the node's first process while the runtime is still preparing it, which takes several milliseconds.
func (c *startClock) intercept(ctx context.Context, s vdso.Setting) error {
	for ; ctx.Err() == nil; time.Sleep(time.Millisecond) {
		entries, _ := os.ReadDir("/proc") // hello has checked that it can be read
		for _, e := range entries {
			if pid, err := strconv.Atoi(e.Name()); err == nil && !c.earlier[e.Name()] && c.isNode(e.Name()) {
				return vdso.SetAtExec(ctx, pid, s)
			}
		}
	}
	return errors.New("its process was not found")
}

// isNode reports whether a process is the first of a container in the agent's network namespace.
func (c *startClock) isNode(pid string) bool {
	if network, _ := os.Readlink("/proc/" + pid + "/ns/net"); network != c.network {
		return false
	}
	status, _ := os.ReadFile("/proc/" + pid + "/status")  // empty if it has ended
	return bytes.Contains(status, []byte("\t1\nNSpgid:")) // the end of the line NSpid
}

func (c *startClock) done() <-chan struct{} { return nil }

func (c *startClock) close() error { return nil }
