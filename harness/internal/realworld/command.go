//go:build !wasip1

package realworld

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/tailbuf"
)

// maxOutput bounds the standard output of a command, in bytes.
const maxOutput = 16 << 20

var _ harness.CommandRunner = (*World)(nil)

// RunCommand implements [harness.CommandRunner]. It returns when ctx is done. The local world then
// kills the command; an engine cannot, so there it runs until it ends or the node stops.
func (ps *processes) RunCommand(ctx context.Context, number int, argv []string) (string, error) {
	n, err := ps.node(number)
	if err != nil {
		return "", err
	}
	if len(argv) == 0 {
		return "", fmt.Errorf("command on node %d: it is empty", number)
	}
	out, err := ps.runCommand(ctx, n, argv)
	if err != nil {
		// The arguments are omitted, since they may contain a password.
		return out, fmt.Errorf("command %s on node %d: %w", argv[0], number, err)
	}
	return out, nil
}

func (ps *processes) runCommand(ctx context.Context, n *member, argv []string) (string, error) {
	switch s, _, err := ps.inspect(ctx, n); {
	case err != nil:
		return "", err
	case !s.Up:
		return "", errors.New("the node is not running")
	case s.Paused:
		return "", errors.New("the node is paused")
	}
	var stdout boundedOutput
	stderr := tailbuf.Buffer{Size: tailSize}
	status, err := ps.runtime.Exec(ctx, n.id(), argv, &stdout, &stderr)
	switch {
	case err != nil && ctx.Err() != nil:
		err = context.Cause(ctx)
	case err == nil && status != 0:
		err = errors.New(ending(backend.State{ExitCode: status}))
	case err == nil && stdout.overflowed:
		return "", fmt.Errorf("its output exceeds %d MiB", maxOutput>>20)
	}
	if err != nil {
		for _, text := range [][]byte{stdout.text, stderr.Bytes()} {
			if text = bytes.TrimSpace(text); len(text) > 0 {
				err = fmt.Errorf("%w: %s", err, lastBytes(text, 1000))
			}
		}
	}
	return string(stdout.text), err
}

// boundedOutput keeps up to maxOutput bytes. Beyond that it keeps only the latest ones.
type boundedOutput struct {
	text       []byte
	overflowed bool
}

func (o *boundedOutput) Write(p []byte) (int, error) {
	if o.text = append(o.text, p...); len(o.text) > maxOutput {
		o.text, o.overflowed = bytes.Clone(lastBytes(o.text, tailSize)), true
	}
	return len(p), nil
}
