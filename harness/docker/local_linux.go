package docker

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/events"
	"github.com/docker/docker/api/types/volume"
	"github.com/docker/go-connections/nat"
	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness/internal/realworld/stray"
	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor"
	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor/enter"
)

// localRuntime is the [containerRuntime] of [Config.Local]. A container's ID is its name.
type localRuntime struct {
	*supervisor.Runtime

	mu     sync.Mutex
	images map[string]localImage  // by reference
	ports  map[string]nat.PortMap // by container

	stopSignals map[string]string // by container
}

// startLocal starts the agents' program as the supervisor.
func startLocal(ctx context.Context) (backend, error) {
	r := &localRuntime{images: map[string]localImage{}, ports: map[string]nat.PortMap{}, stopSignals: map[string]string{}}
	b := backend{containerRuntime: r, world: "local", arch: runtime.GOARCH}
	ref, err := b.ensureAgentImage(ctx, nil)
	if err != nil {
		return b, err
	}
	if r.Runtime, err = supervisor.Start(ctx, filepath.Join(r.images[ref].dir, agentPath)); err != nil && ctx.Err() == nil {
		err = fmt.Errorf("local: %w can be created here: %w\n%s. Alternatively, use --world docker", ErrNoNamespaces, err, namespaceRemedy(os.DirFS("/proc/sys")))
	}
	_, statErr := os.Stat(supervisor.RTOMax)
	b.rtoMax = statErr == nil
	return b, err
}

// namespaceRemedy returns how to get user namespaces on a machine with these sysctls.
func namespaceRemedy(sysctls fs.FS) string {
	var settings []string
	for _, s := range []struct{ name, forbids, permits string }{
		{"kernel.apparmor_restrict_unprivileged_userns", "1", "0"}, // Ubuntu 24.04
		{"kernel.unprivileged_userns_clone", "0", "1"},
		{"user.max_user_namespaces", "0", "15000"},
	} {
		if value, err := fs.ReadFile(sysctls, strings.ReplaceAll(s.name, ".", "/")); err == nil && string(bytes.TrimSpace(value)) == s.forbids {
			settings = append(settings, s.name+"="+s.permits)
		}
	}
	if len(settings) == 0 {
		return "An unprivileged user needs user namespaces, and a container must be privileged"
	}
	return "This machine restricts user namespaces. To permit them for all users until the next boot, run `sudo sysctl -w " + strings.Join(settings, " ") + "`"
}

// createNetwork gives all runs the same subnet, since none sees another. No engine has it
// for a run, so a client that dials a node's own address reaches nobody else's.
func (r *localRuntime) createNetwork(ctx context.Context, _ string, _ map[string]string, gateway int) (netip.Prefix, error) {
	p := netip.MustParsePrefix("198.18.255.0/24")
	if err := r.Bridge(ctx, netip.PrefixFrom(hostIn(p, gateway), p.Bits())); err != nil {
		return p, fmt.Errorf("local: %w", err)
	}
	return p, nil
}

func (r *localRuntime) publishedRoute() route { return loopbackRoute }

func (r *localRuntime) VolumeCreate(ctx context.Context, o volume.CreateOptions) (volume.Volume, error) {
	dir, err := r.Volume(ctx, o.Name, o.DriverOpts["type"] == "tmpfs")
	return volume.Volume{Name: o.Name, Mountpoint: dir}, err
}

func (r *localRuntime) VolumeRemove(ctx context.Context, name string, _ bool) error {
	return r.RemoveVolume(ctx, name)
}

// nodeCaps are those that an engine gives a container, but for MKNOD: nothing here would keep
// it from the devices that it makes.
var nodeCaps = strings.Fields("AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL NET_BIND_SERVICE NET_RAW SETFCAP SETGID SETPCAP SETUID SYS_CHROOT")

// process returns what the container runs, in an image with that entry point.
func (s spec) process(entrypoint []string) enter.Process {
	if s.entrypoint != nil {
		entrypoint = s.entrypoint
	}
	p := enter.Process{
		Args: slices.Concat(entrypoint, s.cmd), Hostname: s.name[strings.LastIndex(s.name, "-")+1:],
		Sysctls: s.sysctls, User: s.user, Caps: s.caps, Self: s.agent,
	}
	if !s.agent {
		p.Caps = slices.Concat(nodeCaps, s.caps)
	}
	s.furnish(&p)
	for _, key := range slices.Sorted(maps.Keys(s.env)) {
		p.Env = append(p.Env, key+"="+s.env[key])
	}
	for _, bind := range s.binds {
		source, rest, _ := strings.Cut(bind, ":")
		target, option, _ := strings.Cut(rest, ":")
		p.Binds = append(p.Binds, enter.Bind{Source: source, Target: target, ReadOnly: option == "ro", Shared: option == "rshared"})
	}
	for _, m := range s.mounts {
		p.Binds = append(p.Binds, enter.Bind{Source: m.Source, Target: m.Target, ReadOnly: m.ReadOnly})
	}
	for _, device := range s.devices {
		p.Binds = append(p.Binds, enter.Bind{Source: device, Target: device})
	}
	if s.fuse {
		p.Binds = append(p.Binds, enter.Bind{Source: "/dev/fuse", Target: "/dev/fuse"})
	}
	return p
}

// furnish gives a process its names, limits and working directory.
func (s spec) furnish(p *enter.Process) {
	p.ShmSize, p.WorkDir = s.shmSize, cmp.Or(s.workDir, p.WorkDir)
	for _, u := range s.engineUlimits() {
		l, _ := u.GetRlimit() // Container.Validate has checked the name
		p.Rlimits = append(p.Rlimits, enter.Rlimit{Name: u.Name, Resource: l.Type, Rlimit: syscall.Rlimit{Cur: l.Soft, Max: l.Hard}})
	}
	if len(s.names) == 0 {
		return
	}
	p.Hostname = s.names[0]
	hosts := "127.0.0.1 localhost\n"
	for _, h := range s.hosts {
		hosts += h.addr.String() + " " + strings.Join(h.names, " ") + "\n"
	}
	p.Etc = map[string]string{"hosts": hosts, "hostname": p.Hostname + "\n", "resolv.conf": "nameserver " + noNameServer.String() + "\n"}
	for _, f := range s.files {
		switch name, inEtc := strings.CutPrefix(f.Path, "/etc/"); {
		case inEtc && name == "hosts":
			own, _ := f.Content() // creating the container reports the error
			p.Etc[name] += string(own)
		case inEtc:
			delete(p.Etc, name)
		}
	}
}

// namespace translates an engine's mode of a namespace.
func namespace(mode string) string {
	if owner, joins := strings.CutPrefix(mode, "container:"); joins || mode == supervisor.Host {
		return owner
	}
	return ""
}

func (r *localRuntime) create(ctx context.Context, s spec) (_ created, err error) {
	r.mu.Lock()
	image := r.images[s.image]
	r.stopSignals[s.name] = cmp.Or(s.signal, image.StopSignal)
	r.mu.Unlock()
	s = image.configure(s)
	c := supervisor.Spec{
		Process: s.process(image.Entrypoint), Labels: s.labels, Image: image.dir, AutoRemove: s.autoRemove,
		Network: namespace(s.network), PID: namespace(s.pid), Addr: s.addr,
		Groups: !s.agent, CPUs: s.cpus, Memory: s.memory,
	}
	if len(s.files) > 0 {
		c.Files, err = filesTar(s.files)
	}
	if err == nil {
		err = r.Create(ctx, s.name, c)
	}
	if err == nil {
		err = r.publish(ctx, s)
	}
	if err != nil {
		return nil, fmt.Errorf("create %s: %w", s.name, err)
	}
	return localContainer{r.Runtime, s.name}, nil
}

func (r *localRuntime) publish(ctx context.Context, s spec) error {
	ports := nat.PortMap{}
	for _, port := range s.publish {
		public, err := r.Publish(ctx, s.name, port)
		if err != nil {
			return err
		}
		ports[nat.Port(strconv.Itoa(port))] = []nat.PortBinding{{HostPort: strconv.Itoa(public)}}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ports[s.name] = ports
	return nil
}

type localContainer struct {
	runtime *supervisor.Runtime
	name    string
}

func (c localContainer) GetContainerID() string          { return c.name }
func (c localContainer) Start(ctx context.Context) error { return c.runtime.Run(ctx, c.name) }

func (r *localRuntime) attach(ctx context.Context, id string) (input, func(stdout, stderr io.Writer) error, error) {
	stdio, errs, err := r.Attach(ctx, id)
	return stdio, func(stdout, stderr io.Writer) error {
		defer errs.Close()
		return all(
			func() error { _, err := io.Copy(stdout, stdio); return err },
			func() error { _, err := io.Copy(stderr, errs); return err })
	}, err
}

// classified gives an error the class that an engine's would have.
func classified(err error) error {
	switch {
	case errors.Is(err, supervisor.ErrNotFound):
		return cerrdefs.ErrNotFound.WithMessage(err.Error())
	case errors.Is(err, supervisor.ErrNotRunning):
		return cerrdefs.ErrConflict.WithMessage(err.Error())
	}
	return err
}

func (r *localRuntime) exec(ctx context.Context, id string, argv []string, stdout, stderr io.Writer) (int, error) {
	status, err := r.Exec(ctx, id, argv, stdout, stderr)
	return status, classified(err)
}

func (r *localRuntime) ContainerKill(ctx context.Context, id, signal string) error {
	return classified(r.Signal(ctx, id, unix.SignalNum("SIG"+signal)))
}

func (r *localRuntime) ContainerWait(ctx context.Context, id string, _ container.WaitCondition) (<-chan container.WaitResponse, <-chan error) {
	exited, failed := make(chan container.WaitResponse, 1), make(chan error, 1)
	go func() {
		if s, err := r.Wait(ctx, id); err != nil {
			failed <- classified(err)
		} else {
			exited <- container.WaitResponse{StatusCode: int64(s.ExitCode)}
		}
	}()
	return exited, failed
}

func (r *localRuntime) ContainerPause(ctx context.Context, id string) error {
	return classified(r.Pause(ctx, id))
}

func (r *localRuntime) ContainerUnpause(ctx context.Context, id string) error {
	return classified(r.Resume(ctx, id))
}

func (r *localRuntime) ContainerRemove(ctx context.Context, id string, _ container.RemoveOptions) error {
	return classified(r.Remove(ctx, id))
}

// ContainerInspect tells the state and the published ports.
func (r *localRuntime) ContainerInspect(ctx context.Context, id string) (c container.InspectResponse, err error) {
	s, err := r.State(ctx, id)
	c.ContainerJSONBase = &container.ContainerJSONBase{ID: id, State: &container.State{
		Running: s.PID != 0, Paused: s.Paused, Pid: s.PID, StartedAt: s.Started.Format(time.RFC3339Nano),
		ExitCode: s.ExitCode, OOMKilled: s.OOMKilled,
	}}
	r.mu.Lock()
	defer r.mu.Unlock()
	c.Config = &container.Config{StopSignal: r.stopSignals[id]}
	c.NetworkSettings = &container.NetworkSettings{}
	c.NetworkSettings.Ports = r.ports[id]
	return c, classified(err)
}

func (r *localRuntime) readLog(ctx context.Context, id string, part logPart) ([]byte, error) {
	text, err := r.Log(ctx, id, time.Unix(0, part.since), time.Unix(0, part.until))
	if part.lines > 0 {
		lines := slices.Collect(bytes.Lines(text))
		text = slices.Concat(lines[max(0, len(lines)-part.lines):]...)
	}
	return text, classified(err)
}

func (r *localRuntime) findData(ctx context.Context, id string, s stray.Search) ([]string, error) {
	return r.FindData(ctx, id, s)
}

func (*localRuntime) clockLead(context.Context) time.Duration { return 0 }

// Events tells all from the beginning: they are those of one run.
func (r *localRuntime) Events(ctx context.Context, _ events.ListOptions) (<-chan events.Message, <-chan error) {
	messages, failed := make(chan events.Message), make(chan error, 1)
	go func() {
		for seen := 0; ; {
			news, err := r.Runtime.Events(ctx, seen)
			if err != nil {
				if ctx.Err() == nil {
					err = cmp.Or(r.Runtime.Close(), err) // it tells why the supervisor has ended
				}
				failed <- err
				return
			}
			for _, e := range news {
				about := map[string]string{"exitCode": strconv.Itoa(e.ExitCode)}
				maps.Copy(about, e.Labels)
				messages <- events.Message{
					Type: events.ContainerEventType, Action: events.Action(e.Action),
					Actor: events.Actor{ID: e.Name, Attributes: about}, TimeNano: e.At.UnixNano(),
				}
			}
			seen += len(news)
		}
	}()
	return messages, failed
}

func (r *localRuntime) sweep(context.Context, string, string) error {
	_ = r.Close() // the world's own call of it reports the error
	return nil
}
