package exec

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/tailbuf"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// exitGrace is how long a process whose input or output is closed may take to exit.
const exitGrace = time.Second

// A process is a running client program. It serves one request at a time.
type process struct {
	name          string
	stdin, stdout *os.File
	stderr        tailbuf.Buffer
	lastID        int

	lines   chan []byte // closed at the end of the output
	readErr error       // set before lines is closed
	alive   context.Context
	cancel  context.CancelFunc // ends alive, which kills the process group
	exited  chan struct{}
	state   *os.ProcessState // set before exited is closed
}

// start starts the client program.
func (d Driver) start() (*process, error) {
	p := &process{
		name:   d.name(),
		lines:  make(chan []byte),
		exited: make(chan struct{}),
		stderr: tailbuf.Buffer{Size: tailSize},
	}
	p.alive, p.cancel = context.WithCancel(context.Background())
	cmd := exec.CommandContext(p.alive, d.Command[0], d.Command[1:]...)
	cmd.Dir = d.Dir
	cmd.Env = append(cmd.Environ(), d.environment()...)
	cmd.Stderr, cmd.WaitDelay = &p.stderr, exitGrace
	if err := p.launch(cmd); err != nil {
		p.kill()
		return nil, fmt.Errorf("starting the client: %w", err)
	}
	go p.readLines()
	return p, nil
}

// launch starts cmd on pipes of its own, because Wait would close those of cmd before the last reply
// is read.
func (p *process) launch(cmd *exec.Cmd) (err error) {
	var in, out *os.File
	if in, p.stdin, err = os.Pipe(); err != nil {
		return err
	}
	defer in.Close()
	if p.stdout, out, err = os.Pipe(); err != nil {
		return err
	}
	defer out.Close()
	cmd.Stdin, cmd.Stdout = in, out
	g := &group{cmd: cmd}
	cmd.Cancel = g.kill
	started := make(chan error)
	go func() {
		// On Linux the process is killed when the thread that started it ends.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		err := g.start()
		started <- err
		if err != nil {
			return
		}
		_ = cmd.Wait() // the state has the cause
		_ = g.kill()   // ends any children that it left
		p.state = cmd.ProcessState
		close(p.exited)
	}()
	return <-started
}

func (p *process) readLines() {
	defer close(p.lines)
	scanner := bufio.NewScanner(p.stdout)
	scanner.Buffer(nil, maxLine)
	for scanner.Scan() {
		select {
		case p.lines <- bytes.Clone(scanner.Bytes()):
		case <-p.alive.Done():
			return
		}
	}
	p.readErr = scanner.Err()
}

// kill ends the process group and releases the pipes. It does not wait.
func (p *process) kill() {
	p.cancel()
	p.stdin.Close()
	p.stdout.Close()
}

// retire ends an idle process, and lets it exit by itself first.
func (p *process) retire() {
	p.stdin.Close()
	p.awaitExit()
	p.kill()
}

// awaitExit reports whether the process exits within exitGrace.
func (p *process) awaitExit() bool {
	select {
	case <-p.exited:
		return true
	case <-time.After(exitGrace):
		return false
	}
}

// usable reports whether the process can be sent a request.
func (p *process) usable() bool {
	select {
	case <-p.exited:
		return false
	default:
		return p.alive.Err() == nil
	}
}

// A violation is the error of a client that exited or printed something other than a reply.
type violation struct {
	op string
	error
}

// call sends a request and returns the reply. An error means that there is no valid reply. Unless
// the error is definite, the process has then been killed.
func (p *process) call(ctx context.Context, q request) (*reply, error) {
	if err := ctx.Err(); err != nil {
		return nil, harness.Definite(err)
	}
	if !p.usable() {
		return nil, harness.Definite(p.abort(fmt.Errorf("ended before %s was sent", q.Op)))
	}
	p.lastID++
	q.ID = p.lastID
	if q.TimeoutMS == 0 {
		q.TimeoutMS = timeoutMS(ctx)
	}
	line, _ := json.Marshal(q) // a request has no field that can fail
	began := time.Now()
	// The write blocks if the client does not read. If it fails, the output ends or the time runs out.
	go p.stdin.Write(append(line, '\n'))
	select {
	case <-ctx.Done():
		return nil, p.abort(fmt.Errorf("did not answer %s within %s and was killed (%w): it must reply within timeout_ms, and flush its output",
			q.Op, textfmt.Span(time.Since(began)), ctx.Err()))
	case answer, ok := <-p.lines:
		if !ok {
			return nil, violation{q.Op, p.abort(p.whyEnded(q.Op))}
		}
		r, err := parseReply(answer, &q)
		if entry := replylog.From(ctx); entry != nil {
			*entry = replylog.Entry{Driver: "exec", Request: string(line), Reply: string(answer), Malformed: err != nil}
		}
		if err != nil {
			return nil, violation{q.Op, p.abort(err)}
		}
		return r, nil
	}
}

// timeoutMS returns the time that the client has for a request, or 0 if there is no limit. It leaves
// a fifth of the time for the reply to arrive.
func timeoutMS(ctx context.Context) int64 {
	deadline, ok := ctx.Deadline()
	if !ok {
		return 0
	}
	return max((time.Until(deadline) / 5 * 4).Milliseconds(), 1)
}

// whyEnded explains the end of the output.
func (p *process) whyEnded(op string) error {
	switch {
	case errors.Is(p.readErr, bufio.ErrTooLong):
		return fmt.Errorf("answered %s with a line of more than %s", op, textfmt.Bytes(maxLine))
	case p.awaitExit():
		return fmt.Errorf("ended (%v) without answering %s", p.state, op)
	}
	return fmt.Errorf("closed its standard output without answering %s", op)
}

// abort kills the process, and returns what it did wrong together with the end of its standard error.
func (p *process) abort(what error) error {
	p.kill()
	p.awaitExit() // for the rest of the standard error
	text := strings.TrimSpace(strings.ToValidUTF8(string(p.stderr.Bytes()), ""))
	switch _, lastLine, several := strings.CutLast(text, "\n"); {
	case text == "":
		return fmt.Errorf("the client %s %w", p.name, what)
	case !several:
		return fmt.Errorf("the client %s %w; its standard error ends with: %s", p.name, what, text)
	default: // a history keeps only the beginning of an error, and the last line often has the cause
		return fmt.Errorf("the client %s %w: %s\nIts standard error ends with:\n%s", p.name, what, textfmt.Clip(lastLine, 200), text)
	}
}

// tailSize is how many bytes of a client's standard error are kept.
const tailSize = 1500
