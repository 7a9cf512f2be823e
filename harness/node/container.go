package node

// Container describes how to run one node.
type Container struct {
	Entrypoint []string // replaces the image's, if not nil
	Cmd        []string
	Env        map[string]string
	// Ports lists the TCP ports that clients use. A world's Addr returns the first. Messages call it the key ports.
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
	// NotSites lists files that have no sites, so that no fault crashes the node at an operation on them. It is for a
	// file such as a lock file, whose incomplete state the server deliberately refuses. Each is a pattern as in
	// [harness.Files]. Messages call it the key not-sites.
	NotSites []string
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

// Ulimit is a resource limit. The value -1 means unlimited.
type Ulimit struct{ Soft, Hard int64 }

// Mount makes a file or directory of the engine's host visible to a node.
type Mount struct {
	Source   string // absolute path on the engine's host; must exist
	Target   string // absolute path in the container, outside DataDir
	ReadOnly bool
}
