//go:build !wasip1

package docker

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"

	"github.com/docker/go-units"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/api/types/network"
	"github.com/testcontainers/testcontainers-go"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor"
)

// A spec is a container to make.
type spec struct {
	name, image string
	labels      map[string]string
	entrypoint  []string
	cmd         []string
	env         map[string]string
	user        string

	network   string // name of a network, or a mode such as "host"
	addr      netip.Addr
	publish   []int // TCP ports
	publishOn netip.Addr
	pid       string // mode of the process namespace
	users     string // mode of the user namespace
	cgroups   string // mode of the cgroup namespace
	sysctls   map[string]string
	binds     []string
	files     []File

	ownNamesOnly bool // no name outside the run resolves

	// See [Container].
	mounts  []Mount
	devices []string
	cpus    float64
	memory  int64
	shmSize int64
	ulimits map[string]Ulimit
	workDir string
	signal  string // to stop it

	names []string // its own, beginning with the host name; see [World.named]
	hosts []host

	autoRemove bool

	agent bool // attached, and confined to caps
	caps  []string
	fuse  bool // it may mount FUSE
	loop  bool // it may mount loop devices
}

// equip gives a container its capabilities, limits, mounts and devices.
func (s spec) equip(h *container.HostConfig) {
	h.CapAdd = s.caps
	h.NanoCPUs = int64(s.cpus * 1e9)
	h.Memory, h.MemorySwap = s.memory, s.memory // no swap on top of it
	h.ShmSize, h.Ulimits = s.shmSize, s.engineUlimits()
	for _, m := range s.mounts {
		h.Mounts = append(h.Mounts, mount.Mount{Type: mount.TypeBind, Source: m.Source, Target: m.Target, ReadOnly: m.ReadOnly})
	}
	for _, d := range s.devices {
		h.Devices = append(h.Devices, container.DeviceMapping{PathOnHost: d, PathInContainer: d, CgroupPermissions: "rw"})
	}
}

// engineUlimits returns the resource limits, sorted by name.
func (s spec) engineUlimits() (limits []*units.Ulimit) {
	for _, name := range slices.Sorted(maps.Keys(s.ulimits)) {
		limits = append(limits, &units.Ulimit{Name: name, Soft: s.ulimits[name].Soft, Hard: s.ulimits[name].Hard})
	}
	return limits
}

// resolve tells the owner of a network namespace which names resolve in it.
func (s spec) resolve(h *container.HostConfig) {
	for _, peer := range s.hosts {
		for _, name := range peer.names {
			if name != s.names[0] { // the engine adds that one, and it would resolve twice
				h.ExtraHosts = append(h.ExtraHosts, name+":"+peer.addr.String())
			}
		}
	}
	if !s.ownNamesOnly {
		return
	}
	// The engine's resolver stays in between, and an old one does not answer if its upstream fails.
	h.DNS, h.DNSSearch, h.DNSOptions = []netip.Addr{noNameServer}, []string{"."}, []string{"timeout:1", "attempts:1"}
}

// create makes a container through testcontainers; it is not started.
func (e *engine) create(ctx context.Context, s spec) (created, error) {
	named := s.addr.IsValid() && len(s.names) > 0 // the others inherit the names
	req := testcontainers.ContainerRequest{
		// Testcontainers would add the Docker Hub prefix to the name of a local image, and pull the
		// result. So it is shown the agents' image, and the real one is filled in afterwards.
		Name: s.name, Image: cmp.Or(e.agentImage, s.image), Labels: maps.Clone(s.labels), Env: s.env,
		Entrypoint: s.entrypoint, Cmd: s.cmd,
		ConfigModifier: func(c *container.Config) {
			c.Image, c.User, c.WorkingDir, c.StopSignal = s.image, s.user, s.workDir, s.signal
			if named {
				c.Hostname = s.names[0]
			}
			// The namespace is as empty, but the engine starts no helper to set it up.
			c.NetworkDisabled = s.network == "none"
			if s.agent {
				c.OpenStdin, c.StdinOnce = true, true
				c.AttachStdin, c.AttachStdout, c.AttachStderr = true, true, true
			}
		},
		HostConfigModifier: func(h *container.HostConfig) {
			h.NetworkMode = container.NetworkMode(s.network)
			h.PidMode = container.PidMode(s.pid)
			h.UsernsMode = container.UsernsMode(s.users)
			h.Sysctls = s.sysctls
			h.Binds = s.binds
			h.AutoRemove = s.autoRemove
			h.CgroupnsMode = container.CgroupnsMode(s.cgroups)
			s.equip(h)
			if named {
				s.resolve(h)
			}
			if s.agent {
				h.CapDrop = []string{"ALL"}
				h.SecurityOpt = []string{"no-new-privileges"}
				h.ReadonlyRootfs = true
				h.IpcMode = container.IPCModeNone // no /dev/shm
				h.LogConfig.Type = "none"         // all that it says goes over its channel
			}
			if s.agent && len(s.binds) > 0 {
				// SELinux denies a confined container the engine's socket and the machine's files.
				h.SecurityOpt = append(h.SecurityOpt, "label=disable")
			}
			if s.fuse {
				h.Devices = []container.DeviceMapping{{PathOnHost: "/dev/fuse", PathInContainer: "/dev/fuse", CgroupPermissions: "rw"}}
			}
			if s.loop {
				h.DeviceCgroupRules = []string{"c 10:237 rwm", "b 7:* rwm"} // loop-control, and the devices
			}
			if s.fuse || s.loop {
				h.SecurityOpt = append(h.SecurityOpt, "apparmor=unconfined") // the engine's profile forbids every mount
			}
			for _, port := range s.publish {
				if h.PortBindings == nil {
					h.PortBindings = network.PortMap{}
				}
				h.PortBindings[network.MustParsePort(strconv.Itoa(port)+"/tcp")] = []network.PortBinding{{HostIP: s.publishOn}}
			}
		},
	}
	files, err := filesTar(s.files)
	if err != nil {
		return nil, fmt.Errorf("create container %s: %w", s.name, err)
	}
	for _, port := range s.publish {
		req.ExposedPorts = append(req.ExposedPorts, strconv.Itoa(port)+"/tcp")
	}
	if s.addr.IsValid() {
		req.EndpointSettingsModifier = func(m map[string]*network.EndpointSettings) {
			m[s.network] = &network.EndpointSettings{Aliases: s.names, IPAMConfig: &network.EndpointIPAMConfig{IPv4Address: s.addr}}
		}
	}
	c, err := e.containers.CreateContainer(ctx, req)
	if err == nil && len(s.files) > 0 {
		err = e.addFiles(ctx, c.GetContainerID(), files)
	}
	if err != nil {
		return nil, fmt.Errorf("create container %s: %w", s.name, err)
	}
	return c, nil
}

// startAgent makes and starts an agent's container, and waits for its greeting.
func (e backend) startAgent(ctx context.Context, s spec, role string, hello any) (*channel, created, error) {
	s.agent = true
	s.env = maps.Clone(s.env)
	if s.env == nil {
		s.env = map[string]string{}
	}
	s.env[agent.EnvRole] = role
	s.env[supervisor.EnvProc] = supervisor.NoProc
	c, err := e.create(ctx, s)
	if err != nil {
		return nil, nil, err
	}
	ch, err := e.openChannel(ctx, s.name, c.GetContainerID())
	if err != nil {
		return nil, nil, err
	}
	if err := c.Start(ctx); err != nil {
		ch.close()
		return nil, nil, fmt.Errorf("start %s: %w", s.name, err)
	}
	if err := ch.hello(ctx, hello); err != nil {
		ch.close()
		return nil, nil, err
	}
	return ch, c, nil
}
