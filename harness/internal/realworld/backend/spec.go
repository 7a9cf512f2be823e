package backend

import (
	"net/netip"

	"github.com/assay-chaos/assay/harness/node"
)

// RoleNode is the value of the role label on the resources of nodes, as opposed to those of agents.
const RoleNode = "node"

// A Spec describes a container to create.
type Spec struct {
	Name       string
	Image      string // from [Runtime.EnsureImage]
	Platform   string // the variant of Image, if one was requested
	Labels     map[string]string
	Binds      []Bind
	AutoRemove bool // when its process exits

	// See [node.Container] for these fields.
	Entrypoint []string
	Cmd        []string
	Env        map[string]string
	User       string
	Files      []node.File
	Mounts     []node.Mount
	Devices    []string
	Caps       []string
	CPUs       float64
	Memory     int64
	ShmSize    int64
	Ulimits    map[string]node.Ulimit
	WorkDir    string
	StopSignal string

	Network, PID Namespace
	HostUsers    bool // it uses the host's user namespace
	HostCgroups  bool // it uses the host's cgroup namespace

	// These fields configure a new network namespace, which by default has only a loopback interface.
	Bridge  string     // a [Network.Name]
	Addr    netip.Addr // on Bridge
	Publish []int      // TCP ports
	Sysctls map[string]string

	Names        []string // its own names, beginning with the host name
	Hosts        []HostEntry
	OwnNamesOnly bool // no name outside the run resolves

	Agent bool // it will be attached, and has no capabilities except Caps
	FUSE  bool // it may mount FUSE
	Loop  bool // it may mount loop devices
}

// A Namespace is [Host], the name or ID of a running container whose namespace is joined, or empty
// for a new namespace.
type Namespace string

// Host is the namespace of the engine's host, or of the supervisor.
const Host Namespace = "host"

// A Bind mounts a volume or a path of the runtime's host.
type Bind struct {
	Source string // a volume's name, or an absolute path
	Target string
	Shared bool // mounts below Target propagate to the host
}
