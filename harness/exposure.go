package harness

// Exposure is a moment at which a response to a client depends on fewer than half of a key's
// replicas. It is not a violation, and some stores allow it by design. A hunt can target those
// replicas with a fault at that moment to cause one.
type Exposure struct {
	At  int64 // nanoseconds of the world's time
	Key string
	// Name describes the exposure without naming a node or key, for example "copies:1 of 3 synced
	// when told".
	Name string
	// Holders are the nodes that have the data, Unsynced those that would lose it in a power loss,
	// and Others the remaining running nodes, each in ascending order. All are empty if no fault
	// could remove the data.
	Holders, Unsynced, Others []int
}
