package harness

import (
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// Result is what a run observed.
type Result struct {
	History *history.History
	// Replicas are the final states, indexed by node and key. It is nil if they were not read, and a
	// row is nil if that node could not be read.
	Replicas [][]Replica
	// Members are the final members in ascending order, or nil if the membership never changed.
	Members []int
	// Settled is how long the replicas took to converge after the clients stopped. It is negative if
	// they did not converge within Test.Settle.
	Settled time.Duration
	// ReadBack and ReadBackSettled are like Replicas and Settled, measured after clients read the
	// divergent keys. ReadBack is nil if Test.ReadBack is 0 or no key diverged.
	ReadBack        [][]Replica
	ReadBackSettled time.Duration
	// Samples are the divergence of the replicas over time; see Options.Sample. Samples are always
	// taken after the clients have stopped.
	Samples []Sample
	// Account is the run manifest.
	Account *Account
	// FinalReads are the client reads of every written key at the end of the run, indexed by row and
	// key. Each member that serves clients has one row, nil if it never responded. Keys that lack an
	// acknowledged write are reread, because a weak store may contact a different replica each time;
	// further rows hold the differing responses. Unread keys are Elsewhere. FinalReads is nil if the
	// workload cannot read its keys.
	//
	// Values are the elements of a set or list, the balances of a bank, or the offsets and records
	// of a log. Structures without a read operation are probed: Values are the drained elements, the
	// generated identifiers, or a 1 for each granted permit, with a history.Other for each probe
	// whose outcome is unknown.
	FinalReads [][]Replica
	// Start is the world's time at the history's time 0.
	Start int64
	// Stopped reports that Options.Observe, Options.Review, Test.Cutoff or an abort ended the load.
	Stopped bool

	// Warnings is the same as Account.Warnings.
	//
	// Deprecated: Use Account.Warnings.
	Warnings []string
}

// Sample is the divergence of the replicas at one time. A write in progress counts as a difference.
type Sample struct {
	At     int64 `json:"at"`     // nanoseconds of the history's time
	Differ int   `json:"differ"` // keys for which two replicas hold different values
	Unread int   `json:"unread"` // nodes that could not be read
	// Uncompared means that no key was read from two replicas, so Differ is not a measurement.
	Uncompared bool `json:"uncompared,omitempty"`
	// Since is the time of the earliest sample from which some key has differed in every complete one. It is 0 if no
	// key differs, if the sample is not complete, and in earlier releases' files.
	Since int64 `json:"since,omitempty"`
	// Took is how long before At the reading began, if that was measured.
	Took time.Duration `json:"took_ns,omitempty"`
}

// Complete reports whether all replicas were read and compared.
func (s Sample) Complete() bool { return s.Unread == 0 && !s.Uncompared }
