package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// A System is one whose nodes run in containers.
type System interface {
	harness.System
	// Image says what the nodes' containers are made from. The engine's
	// architecture is given as Go names it (amd64, arm64).
	Image(ctx context.Context, arch string) (Image, error)
	// Container says how to run one node. Peers holds the nodes that the
	// cluster begins with, by number; after those, if this node is a spare,
	// this one.
	Container(node int, peers []Peer) Container
	// Ready returns nil when the node at addr (its first port, reachable
	// from here) serves. It is called again and again until then, also after
	// each restart: the node counts as faulty until it passes.
	Ready(ctx context.Context, addr string) error
}

// Image is either the reference of an image that the engine has or can pull, or
// files of which an image is made from scratch.
type Image struct {
	Ref        string
	Files      []File
	Entrypoint []string // for Files
	// Platform selects a variant of Ref, such as "linux/amd64". Empty means the engine's own.
	// The engine must be able to emulate any other.
	Platform string
}

// File is one file of a node. Its content is Data or, if that is nil, what the file
// Source on this machine holds.
type File struct {
	Path   string // absolute, for the node
	Mode   fs.FileMode
	Data   []byte
	Source string
}

// Content returns what the file holds.
func (f File) Content() ([]byte, error) {
	if f.Data != nil || f.Source == "" {
		return f.Data, nil
	}
	return os.ReadFile(f.Source)
}

// mode returns the permissions; without any it is a program.
func (f File) mode() int64 { return int64(cmp.Or(f.Mode.Perm(), 0o755)) }

// Peer is a node as the other nodes see it.
type Peer struct {
	Node int
	Addr netip.Addr
	// Spare: the node is not there when the cluster begins. It is started
	// with an empty disk, to join (see [harness.Reconfigurable]).
	Spare bool
}

// Container says how to run one node.
type Container struct {
	Entrypoint []string // replaces the image's, if not nil
	Cmd        []string
	Env        map[string]string
	// Ports are the TCP ports that clients use. World.Addr gives the first.
	Ports []int
	// DataDir is where the node keeps what must survive a kill. A volume is
	// mounted there; empty means the container's own layer.
	DataDir string
	// Files are on the node's disk before its first start, beside those of the image: its
	// configuration.
	Files []File
	// User runs the process: "1000", or a name that the image knows. In an image of Files its
	// DataDir is then writable by all; the files that are given stay root's.
	User string

	// Mounts are files and directories of the engine's machine. No fault acts on them.
	Mounts []Mount
	// Devices are those of the engine's machine that the node may read and write: "/dev/fuse".
	Devices []string
	// Capabilities are those of Linux beyond the engine's usual ones: "IPC_LOCK".
	Capabilities []string
	// CPUs is how many processors' time the node may use: 0.5. Zero is no limit.
	CPUs float64
	// Memory is how many bytes the node may use. Zero is no limit. To be killed at this
	// limit is a crash.
	Memory int64
	// ClockSyscalls says that a process reads the time of day by system calls as well as
	// through the vDSO. All processes are then traced during clock faults, which slows them.
	// One that never uses the vDSO is traced without this.
	ClockSyscalls bool
}

// ErrNoEngine is wrapped by [Start]'s error when no container engine answers.
var ErrNoEngine = errors.New("no container engine")

// ErrNoNamespaces is wrapped by [Start]'s error where [Config.Local] cannot be had.
var ErrNoNamespaces = errors.New("no namespaces")

// Config says what to start.
type Config struct {
	System System
	Nodes  int
	// Spares is how many nodes may come later, see [harness.World].
	Spares int
	// Local runs nodes and agents as plain processes in namespaces of their own, without an
	// engine: the world "local". It needs Linux 5.12, root or user namespaces, and an [Image]
	// of files.
	Local bool
	// Name is a word for the names of the containers, for people who look
	// at a run from outside. Empty means "assay".
	Name string
	// StartTimeout bounds the time until all nodes are ready, from when the
	// images and the disks are there. Zero means [harness.DefaultStartTimeout].
	StartTimeout time.Duration
	// Publish makes clients use published ports even where the nodes'
	// addresses can be reached directly. Elsewhere they do in any case.
	Publish bool
	// FaultyDisks puts a file system between each node and its [Container.DataDir], as
	// losses of power and faults of disks need: see [NeedsFaultyDisks]. Where the engine
	// cannot do that, Start fails.
	FaultyDisks bool
	// DiskMechanism selects that file system. Empty means the first that works.
	DiskMechanism DiskMechanism
	// Seed decides what share of its unsynced writes a file keeps at each loss of power.
	Seed uint64
	// Unguarded permits a run without the reaper, where the engine's socket
	// cannot be mounted into a container: if the harness is killed then,
	// its containers stay.
	Unguarded bool
	// Logf takes what the user should know, such as a slow image build. It
	// may be nil.
	Logf func(format string, args ...any)
}

// DiskMechanism is a way to make [Config.FaultyDisks].
type DiskMechanism string

// The mechanisms, best first.
const (
	// FUSE sees every call, and can do every fault.
	FUSE DiskMechanism = "FUSE"
	// Ext4 is a real file system of 4 GiB on a loop device, which is shut down. It has
	// [harness.CanLosePower] only.
	Ext4 DiskMechanism = "ext4"
	// UndoLog mounts nothing: [GoBinary] builds the nodes' programs so that they log the way back
	// from writes that are not synced. It has [harness.CanLosePower] only.
	UndoLog DiskMechanism = "undo-log"
)

// diskMechanisms are tried in this order.
var diskMechanisms = []DiskMechanism{FUSE, Ext4, UndoLog}

type undoLogKey struct{}

// WantsUndoLog reports whether [System.Image] is called for [UndoLog]. All its programs must then
// come from [GoBinary], with that context.
func WantsUndoLog(ctx context.Context) bool { return ctx.Value(undoLogKey{}) != nil }

// NeedsFaultyDisks reports whether a world has the capability only with [Config.FaultyDisks].
func NeedsFaultyDisks(c harness.Capability) bool {
	return c == harness.CanLosePower || c == harness.CanChooseLoss || c == harness.CanDelayDisk || c == harness.CanFailDisk ||
		c == harness.CanRot || c == harness.CanIgnoreSyncs || c == harness.CanAlterDisk
}

const maxNodes = 200 // of the 254 addresses of the run's network

func (c *Config) validate() error {
	switch {
	case c.System == nil:
		return errors.New("docker.Config.System is nil: give the system to run")
	case c.Nodes < 1 || c.Nodes > maxNodes:
		return fmt.Errorf("docker.Config.Nodes is %d: want 1 to %d", c.Nodes, maxNodes)
	case c.DiskMechanism != "" && !slices.Contains(diskMechanisms, c.DiskMechanism):
		return fmt.Errorf("docker.Config.DiskMechanism is %q: want one of %q, or none", c.DiskMechanism, diskMechanisms)
	case c.Spares < 0 || c.Nodes+c.Spares > maxNodes:
		return fmt.Errorf("docker.Config.Spares is %d: with %d nodes, want 0 to %d", c.Spares, c.Nodes, maxNodes-c.Nodes)
	}
	if c.Name == "" {
		c.Name = "assay"
	}
	if c.StartTimeout == 0 {
		c.StartTimeout = harness.DefaultStartTimeout
	}
	if c.Logf == nil {
		c.Logf = func(string, ...any) {}
	}
	return nil
}
