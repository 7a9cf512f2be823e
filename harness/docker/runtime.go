//go:build !wasip1

package docker

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/api/types/volume"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

var _ backend.Daemon = (*engine)(nil)

func (e *engine) Traits() backend.Traits {
	return backend.Traits{Arch: e.arch, StrictOwners: e.podman, ForwardsInside: e.rootlessPodman}
}

// translate converts the engine's error for a missing container to [backend.ErrNotFound].
func translate(id string, err error) error {
	if cerrdefs.IsNotFound(err) {
		return fmt.Errorf("%w: %s", backend.ErrNotFound, id)
	}
	return err
}

func (e *engine) CreateVolume(ctx context.Context, name string, labels map[string]string) error {
	_, err := e.VolumeCreate(ctx, volume.CreateOptions{Name: name, Labels: labels})
	return err
}

func (e *engine) CreateSharedVolume(ctx context.Context, name string, labels map[string]string) (string, error) {
	tmpfs := map[string]string{"type": "tmpfs", "device": "tmpfs"}
	v, err := e.VolumeCreate(ctx, volume.CreateOptions{Name: name, Labels: labels, DriverOpts: tmpfs})
	return v.Mountpoint, err
}

func (e *engine) RemoveVolume(ctx context.Context, name string) error {
	err := e.VolumeRemove(ctx, name, false) // a forced removal that fails discards the labels
	if cerrdefs.IsNotFound(err) {
		return nil
	}
	return err
}

func (e *engine) Signal(ctx context.Context, id string, s linuxsig.Signal) error {
	err := e.ContainerKill(ctx, id, s.Name())
	if cerrdefs.IsConflict(err) {
		return backend.ErrNotRunning
	}
	return translate(id, err)
}

func (e *engine) Wait(ctx context.Context, id string) (int, error) {
	exited, failed := e.ContainerWait(ctx, id, container.WaitConditionNotRunning)
	select {
	case exit := <-exited:
		return int(exit.StatusCode), nil
	case err := <-failed:
		return 0, translate(id, err)
	}
}

func (e *engine) Pause(ctx context.Context, id string) error {
	return translate(id, e.ContainerPause(ctx, id))
}

func (e *engine) Resume(ctx context.Context, id string) error {
	return translate(id, e.ContainerUnpause(ctx, id))
}

func (e *engine) Remove(ctx context.Context, id string) error {
	return translate(id, e.ContainerRemove(ctx, id, container.RemoveOptions{Force: true, RemoveVolumes: true}))
}

func (e *engine) RemoveLabelled(ctx context.Context, labels map[string]string) error {
	ofRun := filters.NewArgs(filters.Arg("label", agent.LabelRun+"="+labels[agent.LabelRun]))
	wanted := filters.NewArgs()
	for name, value := range labels {
		wanted.Add("label", name+"="+value)
	}
	found, err := e.ContainerList(ctx, container.ListOptions{All: true, Filters: ofRun})
	for _, c := range found {
		if !wanted.MatchKVList("label", c.Labels) {
			continue
		}
		if removeErr := e.Remove(ctx, c.ID); !errors.Is(removeErr, backend.ErrNotFound) {
			err = errors.Join(err, removeErr)
		}
	}
	return err
}

func (e *engine) Inspect(ctx context.Context, id string) (backend.State, error) {
	c, err := e.ContainerInspect(ctx, id)
	if err != nil {
		return backend.State{}, translate(id, err)
	}
	s := backend.State{
		ID: c.ID, Program: c.Path, Running: c.State.Running, Paused: c.State.Paused, PID: c.State.Pid,
		ExitCode: c.State.ExitCode, OOMKilled: c.State.OOMKilled, Published: map[int]string{},
	}
	if s.Started, err = time.Parse(time.RFC3339Nano, c.State.StartedAt); err != nil {
		return s, fmt.Errorf("reading its start time: %w", err)
	}
	if c.Config != nil {
		s.Labels, s.StopSignal = c.Config.Labels, cmp.Or(c.Config.StopSignal, c.Config.Labels[labelStopSignal])
	}
	if c.NetworkSettings != nil {
		s.Addrs = map[string]netip.Addr{}
		for name, endpoint := range c.NetworkSettings.Networks {
			if addr, err := netip.ParseAddr(endpoint.IPAddress); err == nil {
				s.Addrs[name] = addr
			}
		}
		for port, bindings := range c.NetworkSettings.Ports {
			if len(bindings) > 0 {
				s.Published[port.Int()] = net.JoinHostPort(e.publishedRoute().host, bindings[0].HostPort)
			}
		}
	}
	return s, nil
}

func (e *engine) CPUTime(ctx context.Context, id string) (time.Duration, error) {
	stats, err := e.ContainerStatsOneShot(ctx, id)
	if err != nil {
		return 0, translate(id, err)
	}
	defer stats.Body.Close()
	var usage container.StatsResponse
	err = json.NewDecoder(stats.Body).Decode(&usage)
	return time.Duration(usage.CPUStats.CPUUsage.TotalUsage), err
}
