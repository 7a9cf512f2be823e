package sim

// purpose separates the streams of random numbers. Each thing that is drawn
// has its own stream, so that one more fault, or one more message on another
// link, does not shift the draws of the rest.
type purpose uint64

const (
	forLink   purpose = iota + 1 // delays and loss from one node to another
	forClient                    // delays between clients and a node
	forProbe                     // World.Probe
	forSync                      // how long syncs take
	forPower                     // what a loss of power leaves on a disk
	forBoot                      // how long a restart takes
	forNode                      // Host.Rand
	forRot                       // what a bad disk spoils
	forDisk                      // World.ProbeDisk
	forTrial                     // what it leaves of Disk.trial
	forImpair                    // what a bad link does
)
