package docker

import (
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

// A System is a system under test whose nodes run in containers.
type System interface {
	harness.System
	// Image returns the nodes' image for the engine's architecture, a GOARCH value such as amd64.
	Image(ctx context.Context, arch string) (Image, error)
	// Container describes how to run one node. Peers lists the initial nodes by number, followed by
	// this node if it is a spare.
	Container(node int, peers []Peer) Container
	// Ready returns nil when the node serves at addr, its first port as seen from this process. It is
	// polled after every start, and a restarted node counts as faulty until it passes.
	Ready(ctx context.Context, addr string) error
}

// Image is either a reference to an image that the engine has or can pull, or a list of files from
// which an image is built. Package images makes one from installed programs, archives and more.
type Image struct {
	Ref        string
	Files      []File
	Entrypoint []string // for Files
	// Platform selects a variant of Ref, such as "linux/amd64". Empty means the engine's own.
	// The engine must be able to emulate any other.
	Platform string

	// The configuration of an image built from Files, as in a Dockerfile. A [Container] overrides it,
	// and one with its own Entrypoint does not use Cmd.
	Cmd        []string
	Env        map[string]string
	User       string
	WorkDir    string
	StopSignal string // a name or a number; empty means SIGTERM
}

// Build is the input of [BuildImage].
type Build struct {
	Context    []File
	Dockerfile string // its path in Context
	Args       map[string]string
	Platform   string // see [Image.Platform]
}

// File is a file, a directory or a symbolic link of a node. A file's content is Data or, if Data is
// nil, the local file Source. Missing parent directories are created, and links among them are followed.
type File struct {
	Path string // absolute path in the container
	// Mode holds the permissions, with [fs.ModeDir] for a directory and the sticky, set-user-ID and
	// set-group-ID bits. No permissions mean 0755, unless ExactMode is set.
	Mode   fs.FileMode
	Data   []byte
	Source string

	// Link makes the file a symbolic link to this target.
	Link string
	// UID and GID are the owner. In the local world of an unprivileged user, root owns all files.
	UID, GID  int
	ExactMode bool
	// HardLink makes the file a hard link to the others that have this field and the same Source.
	HardLink bool
}

// Content returns the file's content.
func (f File) Content() ([]byte, error) {
	if !f.fromSource() {
		return f.Data, nil
	}
	return os.ReadFile(f.Source)
}

func (f File) isDir() bool { return f.Mode.IsDir() && f.Link == "" }

func (f File) fromSource() bool { return f.Data == nil && f.Source != "" }

// mode returns the mode in the form of chmod.
func (f File) mode() int64 {
	mode := int64(f.Mode.Perm())
	if mode == 0 && !f.ExactMode {
		mode = 0o755
	}
	for i, bit := range []fs.FileMode{fs.ModeSticky, fs.ModeSetgid, fs.ModeSetuid} {
		if f.Mode&bit != 0 {
			mode |= 0o1000 << i
		}
	}
	return mode
}

// Peer is a node as the other nodes see it.
type Peer struct {
	Node int
	Addr netip.Addr
	// Spare is true for a node that starts later, with an empty disk, to join the cluster (see
	// [harness.Reconfigurable]).
	Spare bool
}

// Container describes how to run one node.
type Container struct {
	Entrypoint []string // replaces the image's, if not nil
	Cmd        []string
	Env        map[string]string
	// Ports lists the TCP ports that clients use. [World.Addr] returns the first. Messages call it the key ports.
	Ports []int
	// DataDir is the directory of the node's persistent data, where a volume is mounted. If it is
	// empty, the node uses the container's writable layer. Messages call it and ExtraDataDirs the key data.
	DataDir string
	// ExtraDataDirs are further directories of persistent data, such as that of a write-ahead log. Each
	// is treated like DataDir, and is a separate mount of the same disk. None may contain another.
	ExtraDataDirs []string
	// NotData lists files and directories outside the data directories whose loss would not matter, as
	// absolute patterns for [path.Match]. Other persistent files that a node writes there make a run
	// with power faults unknown; see [harness.DiskUse].
	// Messages call it the key not-data.
	NotData []string
	// Files are added to the image's files before the first start, typically as configuration.
	Files []File
	// User is the process's user: "1000", "1000:1000", or a name defined in the image. In an image built
	// from Files, that user owns DataDir. If nodes with different users share the image and the
	// DataDir, it is world-writable instead.
	User string

	// Mounts lists files and directories of the engine's host. Faults do not affect them.
	Mounts []Mount
	// Devices lists host devices that the node may read and write, such as "/dev/fuse".
	Devices []string
	// Capabilities lists Linux capabilities to add to the engine's defaults, such as "IPC_LOCK".
	Capabilities []string
	// CPUs limits the node's CPU time, in cores, such as 0.5. Zero means no limit.
	CPUs float64
	// Memory limits the node's memory, in bytes. Zero means no limit. An OOM kill at this limit counts
	// as a crash.
	Memory int64
	// ClockSyscalls declares that a process reads the wall clock both by system calls and through the
	// vDSO. All processes are then traced during clock faults, which slows them. A process that never
	// uses the vDSO is always traced.
	ClockSyscalls bool

	// Image names the node's image in an [ImageSet], or its program in a program.ProgramSet. Empty
	// means the system's Image or Program.
	Image string
	// Hostname is the node's host name, which every node can resolve. The default is "n" and the
	// node's number; see [NumberedName]. A node with a Hostname resolves no name outside the run.
	Hostname string
	// Aliases are further names that resolve to the node. Several nodes may share one.
	Aliases []string
	// After lists the nodes that must be ready before this node is first started. Restarts do not wait.
	After []int
	// Until shortens the wait for some of the nodes in After.
	Until map[int]Stage
	// Init is a program with its arguments that prepares an empty DataDir, such as initdb. It runs to
	// completion before the first start and after the nodes in After are ready, with the node's image,
	// address, user and environment. What it wrote to DataDir is durable; other changes are discarded.
	// In the program world it holds only arguments, for the node's own program. They may follow
	// Entrypoint[0], so that one value serves all worlds.
	Init []string
	// Variants are other ways to start the node, by name; see [harness.FirstStart] and
	// [harness.Upgraded]. Changing the variant discards the node's changes to files outside DataDir.
	Variants map[string]Variant
	// ShmSize is the size of /dev/shm in bytes. Zero means 64 MiB.
	ShmSize int64
	// Ulimits sets resource limits by the names that Docker uses, such as "nofile" and "memlock".
	Ulimits map[string]Ulimit
	// WorkDir is the working directory. Empty means the image's.
	WorkDir string
	// StopSignal asks the node to shut down: a name or a number. Empty means the image's.
	StopSignal string
}

// NoPort stands in [Container.Ports] for the port of a node that has none. It is the discard port.
const NoPort = 9

// A Stage is how far the first start of a node has come. The zero value means that the node is ready.
type Stage string

const (
	// Started means that the node's process has been started.
	Started Stage = "started"
	// Healthy means that the node passes the check of a [HealthChecker]. For other systems, and in the
	// program world, it means ready.
	Healthy Stage = "healthy"
)

// A HealthChecker is a [System] with a check that a node can pass before the cluster has formed.
type HealthChecker interface {
	NodeHealthy(ctx context.Context, w harness.World, node int) error
}

// A Job is a container that runs to completion while the cluster starts, for example to form it. It
// is not a node: it has no disk, and no fault targets it. It uses the network address of node 0.
type Job struct {
	Name      string
	Container Container
	// Retry repeats a job that fails, until [Config.StartTimeout].
	Retry bool
}

// A JobSystem is a [System] with jobs. In [Container.After], their numbers follow those of the initial
// nodes, and a job is ready when it has exited with status 0. The program world runs no jobs.
type JobSystem interface {
	Jobs(peers []Peer) ([]Job, error)
}

// Variant overrides the fields of a [Container] for some starts. Empty fields are unchanged.
type Variant struct {
	Image      string
	Entrypoint []string
	Cmd        []string
	Env        map[string]string // added to the container's
}

// Ulimit is a resource limit. The value -1 means unlimited.
type Ulimit struct{ Soft, Hard int64 }

// An ImageSet is a [System] whose nodes use several images, for roles or for an upgrade.
type ImageSet interface {
	System
	// NamedImage is like Image, for a name in [Container.Image] or [Variant.Image].
	NamedImage(ctx context.Context, arch, name string) (Image, error)
}

// ErrNoEngine is wrapped by [Start]'s error when no container engine responds.
var ErrNoEngine = errors.New("no container engine")

// ErrNoNamespaces is wrapped by [Start]'s error when [Config.Local] is not available.
var ErrNoNamespaces = errors.New("no namespaces")

// Config describes the cluster to start.
type Config struct {
	System System
	Nodes  int
	// Spares is the number of nodes that may join later; see [harness.World].
	Spares int
	// Local selects the local world, which runs nodes and agents as processes in their own namespaces,
	// without an engine. It needs Linux 5.12, and root or user namespaces. Only an [Image.Ref] needs an
	// engine, from which it is exported.
	Local bool
	// Name is used in the names of the containers. The default is "assay".
	Name string
	// StartTimeout bounds the time until all nodes are ready, excluding the preparation of images and
	// disks. Zero means [harness.DefaultStartTimeout].
	StartTimeout time.Duration
	// Publish makes clients use published ports even if the nodes' addresses are directly reachable.
	Publish bool
	// FaultyDisks mounts a fault-injecting file system at each [Container.DataDir], as power and disk
	// faults require (see [NeedsFaultyDisks]). Start fails if the engine cannot do that.
	FaultyDisks bool
	// DiskMechanism selects that file system. Empty means the first that works.
	DiskMechanism DiskMechanism
	// Seed determines how many unsynced writes each file keeps in a power loss.
	Seed uint64
	// Unguarded permits a run without the reaper when the engine's socket cannot be mounted into a
	// container. If the harness is then killed, its containers remain.
	Unguarded bool
	// Logf receives notices for the user, such as a slow image build. It may be nil.
	Logf func(format string, args ...any)
	// Override is applied to the container of every node.
	Override Override
}

// DiskMechanism is an implementation of [Config.FaultyDisks].
type DiskMechanism string

// The mechanisms, in order of preference.
const (
	// FUSE intercepts every call and supports every disk fault.
	FUSE DiskMechanism = "FUSE"
	// Ext4 forcibly shuts down a real 4 GiB file system on a loop device. It supports only
	// [harness.CanLosePower].
	Ext4 DiskMechanism = "ext4"
	// UndoLog needs no mount: [GoBinary] builds the nodes' programs so that they log how to undo
	// unsynced writes. It supports only [harness.CanLosePower].
	UndoLog DiskMechanism = "undo-log"
)

// diskMechanisms are tried in this order.
var diskMechanisms = []DiskMechanism{FUSE, Ext4, UndoLog}

type undoLogKey struct{}

// WantsUndoLog reports whether [System.Image] is being called for [UndoLog]. If so, all programs in
// the image must be built by [GoBinary] with that context.
func WantsUndoLog(ctx context.Context) bool { return ctx.Value(undoLogKey{}) != nil }

// NeedsFaultyDisks reports whether a capability requires [Config.FaultyDisks].
func NeedsFaultyDisks(c harness.Capability) bool {
	return c == harness.CanLosePower || c == harness.CanChooseLoss || c == harness.CanDelayDisk || c == harness.CanFailDisk ||
		c == harness.CanRot || c == harness.CanIgnoreSyncs || c == harness.CanAlterDisk || c == harness.CanHangSyncs || c == harness.CanHangCalls
}

const maxNodes = 200 // of the 254 addresses of the run's network

func (c *Config) validate() error {
	switch {
	case c.System == nil:
		return errors.New("docker.Config.System is nil: set it to the system under test")
	case c.Nodes < 1 || c.Nodes > maxNodes:
		return fmt.Errorf("docker.Config.Nodes is %d: use 1 to %d", c.Nodes, maxNodes)
	case c.DiskMechanism != "" && !slices.Contains(diskMechanisms, c.DiskMechanism):
		return fmt.Errorf("docker.Config.DiskMechanism is %q: use one of %q, or leave it empty", c.DiskMechanism, diskMechanisms)
	case c.Spares < 0 || c.Nodes+c.Spares > maxNodes:
		return fmt.Errorf("docker.Config.Spares is %d: with %d nodes, use 0 to %d", c.Spares, c.Nodes, maxNodes-c.Nodes)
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
