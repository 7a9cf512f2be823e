package namespaces

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/harness/internal/realworld"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor"
	"github.com/assay-chaos/assay/harness/node"
)

// localRuntime implements [backend.Runtime]. A container's ID is its name.
type localRuntime struct {
	*supervisor.Runtime

	mu      sync.Mutex
	images  map[string]localImage    // by reference
	created map[string]backend.State // the constant part of each container's state
}

// Open starts the agents' program as a supervisor.
func Open(ctx context.Context) (backend.Runtime, error) {
	r := &localRuntime{images: map[string]localImage{}, created: map[string]backend.State{}}
	agents, err := realworld.AgentImage(ctx, runtime.GOARCH)
	if err != nil {
		return nil, err
	}
	ref, err := r.EnsureImage(ctx, backend.AgentImage, agents, nil)
	if err != nil {
		return nil, err
	}
	r.Runtime, err = supervisor.Start(ctx, filepath.Join(r.images[ref].dir, realworld.AgentPath))
	switch {
	case err == nil:
		return r, nil
	case ctx.Err() != nil:
		return nil, err
	}
	return nil, fmt.Errorf("local: %w can be created here: %w\n%s. Alternatively, use --world docker",
		node.ErrNoNamespaces, err, namespaceRemedy(os.DirFS("/proc/sys")))
}

func (*localRuntime) Traits() backend.Traits {
	_, err := os.Stat(supervisor.RTOMax)
	return backend.Traits{Arch: runtime.GOARCH, RTOMax: err == nil}
}

// subnet is the same in all runs, because they are isolated from each other. The docker world does
// not use it, so a client that dials a node's own address cannot reach another run.
var subnet = netip.MustParsePrefix("198.18.255.0/24")

func (r *localRuntime) CreateNetwork(ctx context.Context, name string, _ map[string]string) (backend.Network, error) {
	gateway := netip.PrefixFrom(backend.HostIn(subnet, backend.ClientsHost), subnet.Bits())
	if err := r.Bridge(ctx, gateway); err != nil {
		return backend.Network{}, fmt.Errorf("local: %w", err)
	}
	return backend.Network{Name: name, Subnet: subnet}, nil
}

func (r *localRuntime) CreateVolume(ctx context.Context, name string, _ map[string]string) error {
	_, err := r.Volume(ctx, name, false)
	return err
}

func (r *localRuntime) CreateSharedVolume(ctx context.Context, name string, _ map[string]string) (string, error) {
	return r.Volume(ctx, name, true)
}

func (r *localRuntime) Create(ctx context.Context, s backend.Spec) (_ *backend.Container, err error) {
	r.mu.Lock()
	image := r.images[s.Image]
	r.mu.Unlock()
	s = image.configure(s)
	c := supervisor.Spec{
		Process: process(s, image.Entrypoint), Labels: s.Labels, Image: image.dir, AutoRemove: s.AutoRemove,
		Network: s.Network, PID: s.PID, Addr: s.Addr,
		Groups: !s.Agent, CPUs: s.CPUs, Memory: s.Memory,
	}
	state := backend.State{ID: s.Name, Labels: s.Labels, StopSignal: cmp.Or(s.StopSignal, image.StopSignal)}
	if args := c.Process.Args; len(args) > 0 {
		state.Program = args[0]
	}
	if len(s.Files) > 0 {
		c.Files, err = backend.FilesTar(s.Files)
	}
	if err == nil {
		err = r.Runtime.Create(ctx, s.Name, c)
	}
	if err == nil {
		state.Published, err = r.publish(ctx, s)
	}
	if err != nil {
		return nil, fmt.Errorf("create %s: %w", s.Name, err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.created[s.Name] = state
	return &backend.Container{ID: s.Name, Start: func(ctx context.Context) error { return r.Run(ctx, s.Name) }}, nil
}

func (r *localRuntime) publish(ctx context.Context, s backend.Spec) (map[int]string, error) {
	addrs := map[int]string{}
	for _, port := range s.Publish {
		public, err := r.Publish(ctx, s.Name, port)
		if err != nil {
			return nil, err
		}
		addrs[port] = "127.0.0.1:" + strconv.Itoa(public)
	}
	return addrs, nil
}

func (r *localRuntime) Attach(ctx context.Context, id string) (backend.Input, backend.Output, error) {
	stdio, errs, err := r.Runtime.Attach(ctx, id)
	return stdio, func(stdout, stderr io.Writer) error {
		defer errs.Close()
		copied := make(chan error, 1)
		go func() {
			_, err := io.Copy(stderr, errs)
			copied <- err
		}()
		_, err := io.Copy(stdout, stdio)
		return errors.Join(err, <-copied)
	}, err
}

func (r *localRuntime) Signal(ctx context.Context, id string, s linuxsig.Signal) error {
	return r.Runtime.Signal(ctx, id, unix.Signal(s))
}

func (r *localRuntime) Wait(ctx context.Context, id string) (int, error) {
	s, err := r.Runtime.Wait(ctx, id)
	return s.ExitCode, err
}

func (r *localRuntime) Inspect(ctx context.Context, id string) (backend.State, error) {
	now, err := r.State(ctx, id)
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.created[id]
	s.Running, s.Paused, s.PID, s.Started = now.PID != 0, now.Paused, now.PID, now.Started
	s.ExitCode, s.OOMKilled = now.ExitCode, now.OOMKilled
	return s, err
}

func (r *localRuntime) ReadLog(ctx context.Context, id string, part backend.LogPart) ([]byte, error) {
	text, err := r.Log(ctx, id, time.Unix(0, part.Since), time.Unix(0, part.Until))
	if part.Lines > 0 {
		lines := slices.Collect(bytes.Lines(text))
		text = slices.Concat(lines[max(0, len(lines)-part.Lines):]...)
	}
	return text, err
}

func (*localRuntime) ClockLead(context.Context) time.Duration { return 0 }

func (r *localRuntime) Watch(ctx context.Context, report func(backend.Event)) error {
	for seen := 0; ; {
		events, err := r.Events(ctx, seen)
		if err != nil {
			if ctx.Err() == nil {
				err = cmp.Or(r.Close(), err) // Close reports why the supervisor exited
			}
			return err
		}
		for _, e := range events {
			report(e)
		}
		seen += len(events)
	}
}

func (r *localRuntime) Sweep(context.Context, string, string) error {
	_ = r.Close() // the world's own call of it reports the error
	return nil
}
