package harness

// Exposure is a moment at which what a client has been told rests on fewer than half of a key's
// replicas. It is no violation, and some stores mean to be so. But a fault that takes those few away
// just then may make it one, which is what a search can use it for.
type Exposure struct {
	At  int64 // nanoseconds of the world's time
	Key string
	// Name says how few they are, such as "copies:1 of 3 synced when told". It names no node and no key.
	Name string
	// Holders are the nodes that have it, and Unsynced those that have it only until they lose
	// their power. Others are the rest of the nodes that run. All are ascending. They are all
	// empty where no fault would take anything away.
	Holders, Unsynced, Others []int
}
