//go:build !wasip1

package docker

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/go-units"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/api/types/network"
	"github.com/testcontainers/testcontainers-go"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// equip gives a container its capabilities, limits, mounts and devices.
func equip(h *container.HostConfig, s backend.Spec) {
	h.CapAdd = s.Caps
	h.NanoCPUs = int64(s.CPUs * 1e9)
	h.Memory, h.MemorySwap = s.Memory, s.Memory // no swap on top of it
	h.ShmSize, h.Ulimits = s.ShmSize, ulimits(s)
	for _, m := range s.Mounts {
		h.Mounts = append(h.Mounts, mount.Mount{Type: mount.TypeBind, Source: m.Source, Target: m.Target, ReadOnly: m.ReadOnly})
	}
	for _, d := range s.Devices {
		h.Devices = append(h.Devices, container.DeviceMapping{PathOnHost: d, PathInContainer: d, CgroupPermissions: "rw"})
	}
}

// addBinds mounts the volumes and the host's directories.
func addBinds(h *container.HostConfig, s backend.Spec) {
	for _, b := range s.Binds {
		switch {
		case b.Shared:
			h.Binds = append(h.Binds, b.Source+":"+b.Target+":rshared")
		case path.IsAbs(b.Source):
			h.Binds = append(h.Binds, b.Source+":"+b.Target)
		default:
			// The engine recreates a volume that a sweep has just removed. The labels let the next sweep find it.
			h.Mounts = append(h.Mounts, mount.Mount{
				Type: mount.TypeVolume, Source: b.Source, Target: b.Target,
				VolumeOptions: &mount.VolumeOptions{Labels: s.Labels},
			})
		}
	}
}

// bindOuterVolumesByPath replaces the name of each volume that has another one mounted inside it. In a container with
// a shared bind, Docker shares the named volumes too. The inner mount would then reach the engine's machine, outlive
// the container, and prevent the removal of the outer volume. A path does not propagate unless it is shared.
func (e *engine) bindOuterVolumesByPath(ctx context.Context, s *backend.Spec) error {
	if !slices.ContainsFunc(s.Binds, func(b backend.Bind) bool { return b.Shared }) {
		return nil
	}
	s.Binds = slices.Clone(s.Binds)
	for i, outer := range s.Binds {
		inside := func(b backend.Bind) bool { return strings.HasPrefix(b.Target, outer.Target+"/") }
		if path.IsAbs(outer.Source) || !slices.ContainsFunc(s.Binds, inside) {
			continue
		}
		v, err := e.VolumeInspect(ctx, outer.Source)
		if err != nil {
			return err
		}
		s.Binds[i].Source = v.Mountpoint
	}
	return nil
}

// ulimits returns the resource limits, sorted by name.
func ulimits(s backend.Spec) (limits []*units.Ulimit) {
	for _, name := range slices.Sorted(maps.Keys(s.Ulimits)) {
		limits = append(limits, &units.Ulimit{Name: name, Soft: s.Ulimits[name].Soft, Hard: s.Ulimits[name].Hard})
	}
	return limits
}

// resolve tells the owner of a network namespace which names resolve in it.
func resolve(h *container.HostConfig, s backend.Spec) {
	for _, peer := range s.Hosts {
		for _, name := range peer.Names {
			if name != s.Names[0] { // the engine adds that one, and it would resolve twice
				h.ExtraHosts = append(h.ExtraHosts, name+":"+peer.Addr.String())
			}
		}
	}
	if !s.OwnNamesOnly {
		return
	}
	// The engine's resolver stays in between, and an old one does not answer if its upstream fails.
	h.DNS = []netip.Addr{backend.NoNameServer}
	h.DNSSearch, h.DNSOptions = []string{"."}, []string{"timeout:1", "attempts:1"}
}

// Create makes a container through testcontainers; it is not started.
func (e *engine) Create(ctx context.Context, s backend.Spec) (*backend.Container, error) {
	adjustSpec(&s)
	if err := e.bindOuterVolumesByPath(ctx, &s); err != nil {
		return nil, fmt.Errorf("create container %s: %w", s.Name, err)
	}
	req := testcontainers.ContainerRequest{
		Name: s.Name, Image: standInImage, Labels: maps.Clone(s.Labels), Env: s.Env,
		Entrypoint: s.Entrypoint, Cmd: s.Cmd,
		ConfigModifier: func(c *container.Config) {
			c.Image, c.User, c.WorkingDir, c.StopSignal = s.Image, s.User, s.WorkDir, s.StopSignal
			// The processes of a health check would count as the node's in the evidence of faults.
			c.Healthcheck = &container.HealthConfig{Test: []string{"NONE"}}
			if ownsNames(s) {
				c.Hostname = s.Names[0]
			}
			// This has the effect of the mode "none", but saves the engine a helper process.
			c.NetworkDisabled = s.Network == "" && s.Bridge == ""
			if s.Agent {
				c.OpenStdin, c.StdinOnce = true, true
				c.AttachStdin, c.AttachStdout, c.AttachStderr = true, true, true
			}
		},
	}
	files, err := backend.FilesTar(s.Files)
	if err != nil {
		return nil, fmt.Errorf("create container %s: %w", s.Name, err)
	}
	for _, port := range s.Publish {
		req.ExposedPorts = append(req.ExposedPorts, strconv.Itoa(port)+"/tcp")
	}
	if s.Addr.IsValid() {
		req.EndpointSettingsModifier = func(m map[string]*network.EndpointSettings) {
			m[s.Bridge] = &network.EndpointSettings{
				Aliases: s.Names, IPAMConfig: &network.EndpointIPAMConfig{IPv4Address: s.Addr},
			}
		}
	}
	create := func(logOptions map[string]string) (testcontainers.Container, error) {
		req.HostConfigModifier = func(h *container.HostConfig) { e.configureHost(h, s, logOptions) }
		return e.containers.CreateContainer(withCreation(ctx, creation{cmp.Or(e.agentImage, s.Image), s.Platform}), req)
	}

	// The engine does not reveal its default options, so only a refusal shows that they exclude blocking.
	c, err := create(blockingLog)
	if cerrdefs.IsInvalidArgument(err) && !s.Agent {
		c, err = create(bufferedLog)
	}
	if err == nil && len(s.Files) > 0 {
		err = e.addFiles(ctx, c.GetContainerID(), files)
	}
	if err != nil {
		return nil, fmt.Errorf("create container %s: %w", s.Name, err)
	}
	return &backend.Container{ID: c.GetContainerID(), Start: c.Start}, nil
}

// The engine's default may rotate or discard a log, and its options apply unless they are overridden.
var (
	blockingLog = map[string]string{"max-size": "1000g", "mode": "blocking"}
	// bufferedLog is for an engine with a default max-buffer-size, which cannot be unset and is invalid in the
	// blocking mode. The buffer drops lines only when it is full, and takes only the memory that it uses.
	bufferedLog = map[string]string{"max-size": "1000g", "mode": "non-blocking", "max-buffer-size": "1g"}
)

func (e *engine) configureHost(h *container.HostConfig, s backend.Spec, logOptions map[string]string) {
	h.NetworkMode = container.NetworkMode(cmp.Or(namespaceMode(s.Network), s.Bridge, "none"))
	h.PidMode = container.PidMode(namespaceMode(s.PID))
	if s.HostUsers {
		h.UsernsMode = "host"
	}
	h.Sysctls = s.Sysctls
	addBinds(h, s)
	h.AutoRemove = s.AutoRemove
	if s.HostCgroups {
		h.CgroupnsMode = container.CgroupnsModeHost
	}
	equip(h, s)
	if ownsNames(s) {
		resolve(h, s)
	}
	if s.Agent {
		h.CapDrop = []string{"ALL"}
		h.SecurityOpt = []string{"no-new-privileges"}
		h.ReadonlyRootfs = true
		h.IpcMode = container.IPCModeNone // no /dev/shm
		h.LogConfig.Type = "none"         // its output goes to its channel
	} else {
		h.LogConfig = container.LogConfig{Type: "json-file", Config: logOptions}
	}
	if s.Agent && len(s.Binds) > 0 {
		// SELinux denies a confined container the engine's socket and the machine's files.
		h.SecurityOpt = append(h.SecurityOpt, "label=disable")
	}
	if s.FUSE {
		h.Devices = []container.DeviceMapping{
			{PathOnHost: "/dev/fuse", PathInContainer: "/dev/fuse", CgroupPermissions: "rw"},
		}
	}
	if s.Loop {
		h.DeviceCgroupRules = []string{"c 10:237 rwm", "b 7:* rwm"} // loop-control, and the devices
	}
	if s.FUSE || s.Loop {
		h.SecurityOpt = append(h.SecurityOpt, "apparmor=unconfined") // the engine's profile forbids every mount
	}
	for _, port := range s.Publish {
		if h.PortBindings == nil {
			h.PortBindings = network.PortMap{}
		}
		tcp := network.MustParsePort(strconv.Itoa(port) + "/tcp")
		h.PortBindings[tcp] = []network.PortBinding{{HostIP: e.publishedRoute().bind}}
	}
}

// ownsNames reports whether a container gets its names itself. Others inherit them with the network namespace.
func ownsNames(s backend.Spec) bool { return s.Addr.IsValid() && len(s.Names) > 0 }

// namespaceMode returns the engine's notation for a namespace.
func namespaceMode(n backend.Namespace) string {
	switch n {
	case "":
		return ""
	case backend.Host:
		return "host"
	}
	return "container:" + string(n)
}

// adjustSpec lets tests withhold privileges, as a restricted engine would.
var adjustSpec = func(*backend.Spec) {}
