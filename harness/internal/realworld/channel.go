//go:build !wasip1

package realworld

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/tailbuf"
)

// A channel sends the requests of one world to one agent.
type channel struct {
	*stream
	borrowed bool        // the stream belongs to a warm cluster
	released atomic.Bool // the agent's exit is expected, and is not a loss
}

// A stream is the connection to an agent's standard input and output. However this process exits,
// the runtime closes the agent's input.
type stream struct {
	name string // of the container, for errors
	conn backend.Input

	greeting chan agent.Response
	write    sync.Mutex

	mu      sync.Mutex
	next    uint64
	pending map[uint64]chan agent.Response
	closed  chan struct{} // when the agent's output has ended
	stderr  tailbuf.Buffer

	parted atomic.Bool // it has said farewell
}

// openChannel must come before the container's start, so that nothing is missed.
func (ag *agents) openChannel(ctx context.Context, name, id string) (*channel, error) {
	conn, copyOutputs, err := ag.runtime.Attach(ctx, id)
	if err != nil {
		return nil, fmt.Errorf("attach to %s: %w", name, err)
	}
	c := &stream{
		name:     name,
		conn:     conn,
		stderr:   tailbuf.Buffer{Size: tailSize},
		closed:   make(chan struct{}),
		greeting: make(chan agent.Response, 1),
	}
	c.pending = map[uint64]chan agent.Response{0: c.greeting}
	lines, out := io.Pipe()
	go func() { out.CloseWithError(copyOutputs(out, &c.stderr)) }()
	go c.read(lines)
	return &channel{stream: c}, nil
}

func (c *stream) read(from *io.PipeReader) {
	defer close(c.closed)
	lines := bufio.NewReader(from)
	for {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return
		}
		var r agent.Response
		if err := json.Unmarshal(line, &r); err != nil {
			// Not the protocol: the image's program is not our agent.
			_, _ = c.stderr.Write(line)
			from.CloseWithError(err)
			return
		}
		c.mu.Lock()
		answer := c.pending[r.ID]
		delete(c.pending, r.ID)
		c.mu.Unlock()
		switch {
		case answer != nil:
			answer <- r
		case r.ID == 0:
			c.parted.Store(true)
		}
	}
}

// hello waits for the agent's greeting. It is called once.
func (c *channel) hello(ctx context.Context, into any) error {
	return c.await(ctx, "start", c.greeting, into)
}

// call performs one operation. It is safe for concurrent use.
func (c *channel) call(ctx context.Context, op string, args, into any) error {
	raw, err := json.Marshal(args)
	if err != nil {
		return fmt.Errorf("agent %s: %s: %w", c.name, op, err)
	}
	answer := make(chan agent.Response, 1)
	c.mu.Lock()
	c.next++
	id := c.next
	c.pending[id] = answer
	c.mu.Unlock()
	defer func() {
		c.mu.Lock()
		delete(c.pending, id)
		c.mu.Unlock()
	}()
	line, err := json.Marshal(agent.Request{ID: id, Op: op, Args: raw})
	if err != nil {
		return fmt.Errorf("agent %s: %s: %w", c.name, op, err)
	}
	if err := c.send(append(line, '\n')); err != nil {
		return fmt.Errorf("agent %s: %s: %w: %w%s", c.name, op, errAgentGone, err, c.stderrNote())
	}
	return c.await(ctx, op, answer, into)
}

func (c *channel) send(line []byte) error {
	c.write.Lock()
	defer c.write.Unlock()
	if c.borrowed && c.released.Load() { // The agent may serve another world by now.
		return io.ErrClosedPipe
	}
	_, err := c.conn.Write(line)
	return err
}

// prompt writes text to the agent, and waits for a further greeting.
func (c *stream) prompt(ctx context.Context, op, text string, into any) error {
	greeting := make(chan agent.Response, 1)
	c.mu.Lock()
	c.pending[0] = greeting
	c.mu.Unlock()

	if err := (&channel{stream: c}).send([]byte(text)); err != nil {
		return fmt.Errorf("agent %s: %s: %w", c.name, op, err)
	}
	return c.await(ctx, op, greeting, into)
}

func (c *stream) await(ctx context.Context, op string, answer <-chan agent.Response, into any) error {
	var r agent.Response
	select {
	case r = <-answer:
	case <-c.closed:
		// The answer may have come just before the end.
		select {
		case r = <-answer:
		default:
			return fmt.Errorf("agent %s: %s: %w%s", c.name, op, errAgentGone, c.stderrNote())
		}
	case <-ctx.Done():
		return fmt.Errorf("agent %s: %s: %w", c.name, op, ctx.Err())
	}
	if r.Error != "" {
		return fmt.Errorf("agent %s: %s: %s", c.name, op, r.Error)
	}
	if err := decode(r.Result, into); err != nil {
		return fmt.Errorf("agent %s: answer to %s: %w", c.name, op, err)
	}
	return nil
}

// decode unmarshals a result, unless into is nil. Only a [json.RawMessage] accepts a missing result.
func decode(result json.RawMessage, into any) error {
	if _, raw := into.(*json.RawMessage); into == nil || (raw && result == nil) {
		return nil
	}
	return json.Unmarshal(result, into)
}

var errAgentGone = errors.New("the agent has exited")

// close ends the world's use of the agent, and the agent itself unless it is borrowed.
func (c *channel) close() {
	c.released.Store(true)
	if !c.borrowed {
		_ = c.hangUp() // the connection may be gone already
	}
}

// hangUp closes the agent's input, which makes the agent undo its faults and exit.
func (c *stream) hangUp() error { return errors.Join(c.conn.CloseWrite(), c.conn.Close()) }

// tailSize is how many bytes of a process's output are kept for error messages.
const tailSize = 4096

// stderrNote formats the end of the agent's standard error as the suffix of an error message.
func (c *stream) stderrNote() string {
	text := bytes.TrimSpace(c.stderr.Bytes())
	if len(text) == 0 {
		return ""
	}
	return ": " + string(text)
}
