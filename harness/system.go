package harness

import (
	"context"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// A System is a replicated store under test. Each world needs additional methods to start its
// nodes; see sim.System and docker.System. One type may implement both.
type System interface {
	// Name identifies the system in reports, for example "assay-store abd 3/2/2".
	Name() string
	// Open connects a client to one node. The context applies only to connecting.
	//
	// Before the load begins, Open is called for each client until it succeeds. A client is closed,
	// and reopened within the time limit of its next operation:
	//   - after an error that is not [Definite];
	//   - after a Definite error, if a fault on its node has begun or ended since it was opened;
	//   - after 3 consecutive Definite errors for one kind of operation, or 10 for a kind that a
	//     healthy system also rejects, such as a transaction (a [Mismatch] does not count);
	//   - when it moves to a different node.
	//
	// If reopening fails, the operation fails, and the next one calls Open again. The final reads
	// open their own clients. A Client therefore need not reconnect.
	Open(ctx context.Context, w World, node int) (Client, error)
	// Inspect returns one replica's local state for the keys, in the same order, without contacting
	// other nodes or repairing anything. If not every node holds every key, see [Replica.Elsewhere].
	// It is also called during the load and the faults, for several nodes at once. [DataTypeOf]
	// returns the type of the keys.
	Inspect(ctx context.Context, w World, node int, keys []string) ([]Replica, error)
}

// Replica is what one replica holds for one key.
type Replica struct {
	Present bool
	Value   history.Value
	// Values are the values of a key that can have several, in ascending order. If Values is not
	// nil, Value is ignored.
	Values history.List
	Stamp  string // the version, as the system prints it; may be empty
	// Elsewhere reports that the node is not a replica of the key, so its state is ignored. A
	// replica that should have the key but lacks it has Elsewhere and Present both false.
	Elsewhere bool
	// Unanswered, in [Result.FinalReads], reports that the last attempt to read the key at this
	// member failed. The other fields hold the results of earlier attempts.
	Unanswered bool
}

// Agrees reports whether two replicas of a key hold the same values. Stamps are not compared,
// because clients do not see them. Values that could not be parsed are indistinguishable, so the
// agreement of replicas that are [Replica.Garbled] is no evidence.
func (r *Replica) Agrees(other *Replica) bool {
	if !r.Present || !other.Present {
		return r.Present == other.Present
	}
	if (r.Values == nil) != (other.Values == nil) {
		return false
	}
	if r.Values != nil {
		return slices.Equal(r.Values, other.Values)
	}
	return r.Value == other.Value
}

// Garbled reports whether the replica holds a value that could not be parsed; see [history.Garbage].
func (r *Replica) Garbled() bool {
	if !r.Present || r.Elsewhere {
		return false
	}
	if r.Values != nil {
		return slices.Contains(r.Values, history.Garbage)
	}
	return r.Value == history.Garbage
}

// AllGarbled reports whether some replicas hold values, and all of those are [Replica.Garbled]. That
// indicates a wrong format of [System.Inspect] rather than corrupt data, so the states are no evidence
// for or against any claim.
func AllGarbled(replicas [][]Replica) bool {
	garbled := false
	for _, row := range replicas {
		for key := range row {
			r := &row[key]
			emptyList := r.Values != nil && len(r.Values) == 0
			if !r.Present || r.Elsewhere || emptyList {
				continue
			}
			if !r.Garbled() {
				return false
			}
			garbled = true
		}
	}
	return garbled
}

// A NodeReadier is a [System] whose readiness check depends on the node. Worlds call NodeReady in
// place of the system's Ready method. At the first start, other nodes may not be running yet.
type NodeReadier interface {
	System
	NodeReady(ctx context.Context, w World, node int) error
}

// A Preparer is a [System] that needs a setup step, such as creating a schema.
type Preparer interface {
	System
	// Setup is called once, after all nodes are ready and before the first client is opened. What it
	// wrote is durable before the first fault, if the world is a [DiskSyncer].
	Setup(ctx context.Context, w World) error
}

// A Versioned is a [System] that reports which software its nodes run. A run directory keeps the
// answers, so that it can serve as a bug report.
type Versioned interface {
	System
	// Version returns the version of a ready node. It may be followed by lines of configuration, and
	// must not contain secrets. The error is [errors.ErrUnsupported] for a node that cannot be asked.
	Version(ctx context.Context, w World, node int) (string, error)
}

// A FailoverSystem is a [System] whose clients may use other nodes than the one that they were opened for.
// A client that calls [history.Op.ServedBy] does not need it, unless a workload emulates its operations.
// Neither does a client that sends each key to the one node that owns it.
type FailoverSystem interface {
	ClientsFailOver() bool
}

// A SizeLimited is a [System] that declares the largest value that it accepts.
type SizeLimited interface {
	// MaxValueSize returns that size in bytes, or 0 if it is unknown. It leaves room for the key and for the
	// overhead of a request.
	MaxValueSize() int
}
