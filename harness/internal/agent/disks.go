package agent

import (
	"time"

	"github.com/assay-chaos/assay/harness"
)

// RoleDisks is the role of the agent that stands between all nodes and their volumes.
const RoleDisks = "disks"

// EnvDisks says how it does so: "ext4", "undo-log", or else by FUSE.
const EnvDisks = "ASSAY_AGENT_DISKS"

// Where that agent finds the nodes' volumes, and where it mounts their disks: each in a
// directory whose name is the node's number.
const (
	DiskVolumes = "/volumes"
	DiskMounts  = "/mounts"
	DiskLogs    = "/logs" // in place of mounts, where the nodes keep undo logs
)

// Its operations. All take [DiskArgs], and those with a result take one node.
const (
	OpMount     = "mount"      // Dir, NotSites → nil: before every start of a process
	OpHold      = "hold"       // Loss → nil: no sync ends any more
	OpLosePower = "lose-power" // Loss, Seed → nil: when the processes are gone
	OpWipe      = "wipe"       // → nil: when the processes are gone
	OpSyncDisk  = "sync-disk"  // → nil: all writes so far become durable
	OpSetDisk   = "set-disk"   // Fault → nil
	OpAlterDisk = "alter-disk" // Alteration → harness.Damage
	OpPausing   = "pausing"    // Pausing → nil: before and after the engine pauses a node
	OpProbeDisk = "probe-disk" // → harness.DiskProbe
	OpDiskFelt  = "disk-felt"  // → harness.Felt
	OpRefused   = "refused"    // Ended → string, the error over which a process may have ended

	OpWatchFiles = "watch-files" // Dir → nil: the load begins
	OpDiskUse    = "disk-use"    // DataDirs → harness.DiskUse
	OpLostFiles  = "lost-files"  // → []harness.LostFile
	OpDiskHits   = "disk-hits"   // → harness.DiskHits, since the previous call

	OpSites     = "sites"      // Now → []harness.Site
	OpArm       = "arm"        // Trap, Now → nil: on the nodes of the trap, any of which identifies it afterwards
	OpAwaitTrap = "await-trap" // → nil: waits until the trap is triggered or disarmed
	OpDisarm    = "disarm"     // → *harness.SitePass

	OpUnsupported = "unsupported" // → string: waits until any node makes a new kind of call that FUSE lacks
)

// DiskArgs are the arguments of the operations on disks.
type DiskArgs struct {
	Nodes   []int             `json:"nodes"`
	Dir     string            `json:"dir,omitempty"` // where the node sees its disk
	Fault   harness.Disk      `json:"fault,omitzero"`
	Loss    harness.PowerLoss `json:"loss,omitempty"`
	Seed    uint64            `json:"seed,omitempty"`
	Pausing bool              `json:"pausing,omitempty"`
	Ended   time.Time         `json:"ended,omitzero"` // by the engine's clock
	Now     int64             `json:"now,omitempty"`  // by the world's clock, which the times of sites use

	DataDirs   []string           `json:"data_dirs,omitempty"` // Dir, or the directories below it that the node mounts
	Alteration harness.Alteration `json:"alteration,omitzero"`
	Trap       harness.SiteTrap   `json:"trap,omitzero"`
	NotSites   []string           `json:"not_sites,omitempty"`
}
