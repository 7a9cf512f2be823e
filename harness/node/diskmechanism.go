package node

// DiskMechanism is an implementation of the faulty disks of the docker and local worlds.
type DiskMechanism string

// The mechanisms, in order of preference.
const (
	// FUSE intercepts every call and supports every disk fault.
	FUSE DiskMechanism = "FUSE"
	// Ext4 forcibly shuts down a real 4 GiB file system on a loop device. It supports only
	// [harness.CanLosePower].
	Ext4 DiskMechanism = "ext4"
	// UndoLog needs no mount: the world's GoBinary builds the nodes' programs so that they log how to undo
	// unsynced writes. It supports only [harness.CanLosePower].
	UndoLog DiskMechanism = "undo-log"
)
