//go:build !wasip1

package docker

import (
	"context"
	"io"
	"time"

	"github.com/docker/docker/api/types"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/pkg/stdcopy"

	"github.com/assay-chaos/assay/harness/internal/antithesis"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// hijacked is the input of a container on an engine.
type hijacked struct{ types.HijackedResponse }

func (h *hijacked) Write(p []byte) (int, error) { return h.Conn.Write(p) }

func (h *hijacked) Close() error { return h.Conn.Close() }

func (e *engine) Attach(ctx context.Context, id string) (backend.Input, backend.Output, error) {
	conn, err := e.ContainerAttach(ctx, id, container.AttachOptions{Stream: true, Stdin: true, Stdout: true, Stderr: true})
	return &hijacked{conn}, func(stdout, stderr io.Writer) error {
		_, err := stdcopy.StdCopy(stdout, stderr, conn.Reader)
		return err
	}, err
}

// execPoll is the interval between checks whether a command has exited.
const execPoll = 50 * time.Millisecond

func (e *engine) Exec(ctx context.Context, id string, argv []string, stdout, stderr io.Writer) (int, error) {
	env := []string{antithesis.EnvOutput + "="} // or the command might truncate the server's file
	command, err := e.ContainerExecCreate(ctx, id,
		container.ExecOptions{Cmd: argv, Env: env, AttachStdout: true, AttachStderr: true})
	if err != nil {
		return 0, err
	}
	stream, err := e.ContainerExecAttach(ctx, command.ID, container.ExecAttachOptions{})
	if err != nil {
		return 0, err
	}
	defer stream.Close()
	defer context.AfterFunc(ctx, stream.Close)()
	if _, err := stdcopy.StdCopy(stdout, stderr, stream.Reader); err != nil {
		return 0, err
	}
	for { // the outputs may end before the process does
		state, err := e.ContainerExecInspect(ctx, command.ID)
		if err != nil || !state.Running {
			return state.ExitCode, err
		}
		time.Sleep(execPoll)
	}
}
