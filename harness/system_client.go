package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
)

// A Client performs one operation at a time against the node it was opened
// for. It is used by one process and never concurrently.
type Client interface {
	// Invoke performs op on the key, and sets op.Out if the function has an output. It may record
	// which node served it; see [history.Op.ServedBy]. A nil error means that the operation took
	// effect, and a [Definite] error that it did not. After any other error it may or may not take
	// effect, now or later. A CAS whose comparison failed returns a [Mismatch].
	//
	// In a simulated world, Invoke runs as a coroutine on virtual time, and must block only in calls
	// to the world.
	Invoke(ctx context.Context, key string, op *history.Op) error
	Close() error
}

// A Lister is a Client whose [history.ReadAll] or [history.Poll] returns a list of values.
type Lister interface {
	Client
	// InvokeAll performs a ReadAll on the key and returns the values, or nil if the key is absent.
	// Errors are as for Invoke. The list must not be modified afterwards.
	InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error)
}

// Addr returns the host:port at which clients reach a node's first port. It panics if w is not
// [Addressable]; a [System] that also runs in the sim world must test for the interface instead.
func Addr(w World, node int) string {
	a, ok := w.(Addressable)
	if !ok {
		panic(fmt.Sprintf("harness.Addr: the nodes of a %T have no network addresses: use the docker, local or program world", w))
	}
	return a.Addr(node)
}

// An OpenClient is a Client that performs open operations, which a user-defined model describes:
// [history.Update] and [history.Query]. Package model converts their JSON to and from Go values.
type OpenClient interface {
	// InvokeOpen applies an input to the key and returns the output. Errors are as for Invoke. A
	// rejection that carries information, such as "taken", is an output and not an error.
	InvokeOpen(ctx context.Context, key, input string) (output string, err error)
}

// ErrNotOpen is returned by a wrapper whose underlying client is not an [OpenClient].
var ErrNotOpen = errors.New("the workload has open operations, but the client does not implement harness.OpenClient")

// InvokeOpen forwards an open operation to a client. It returns [ErrNotOpen] if the client is not
// an [OpenClient].
func InvokeOpen(ctx context.Context, client any, key, input string) (string, error) {
	c, ok := client.(OpenClient)
	if !ok {
		return "", Definite(fmt.Errorf("%w (it is a %T)", ErrNotOpen, client))
	}
	return c.InvokeOpen(ctx, key, input)
}

// DataType is the kind of object that a key holds. It distinguishes operations that share a
// function, such as history.Add on a set, a list and a counter. Histories do not store it.
type DataType string

// The data types of the built-in workloads. Each has the name of the model that checks it.
const (
	TypeRegister      DataType = "register"
	TypeCounter       DataType = "counter"
	TypeSet           DataType = "set"
	TypeList          DataType = "list"
	TypeQueue         DataType = "queue"
	TypeStack         DataType = "stack"
	TypePriorityQueue DataType = "priority-queue"
	TypeMultiset      DataType = "multiset"
	TypeLog           DataType = "log"
	TypeUniqueIDs     DataType = "unique-ids"
	TypeSemaphore     DataType = "semaphore"
	TypeMaxRegister   DataType = "max-register"
)

type dataTypeKey struct{}

// DataTypeOf returns the data type of the operation that ctx belongs to, by default [TypeRegister].
// In a transaction, the function of each [Mop] determines its type instead.
func DataTypeOf(ctx context.Context) DataType {
	t, _ := ctx.Value(dataTypeKey{}).(DataType)
	return cmp.Or(t, TypeRegister)
}

// WithDataType returns the context for an operation on a data type, or ctx if t is empty. The runner
// applies it to every operation and final read, with [Workload.Type].
func WithDataType(ctx context.Context, t DataType) context.Context {
	if t == "" {
		return ctx
	}
	return withValue(ctx, dataTypeKey{}, t)
}

func withValue(ctx context.Context, key, value any) context.Context {
	// A simulator would have to poll a context of the standard library, which changes the schedule.
	if simulated, ok := ctx.(interface {
		WithValue(key, value any) context.Context
	}); ok {
		return simulated.WithValue(key, value)
	}
	return context.WithValue(ctx, key, value)
}

// OpOptions say how a client performs one operation. They do not change its meaning, so histories do not store them.
type OpOptions struct {
	// Size is the length in bytes to which a write pads its value; see [OpOptions.Pad] and [LargeValues].
	Size int `json:"size,omitempty"`
	// Modes has a value for each of [Test.Modes].
	Modes map[string]string `json:"modes,omitempty"`
}

// Pad appends spaces to a value until it has Size bytes. The clients of package kv pad their writes too, and ignore
// the spaces when they read.
func (o OpOptions) Pad(value string) string {
	return value + strings.Repeat(" ", max(0, o.Size-len(value)))
}

type opOptionsKey struct{}

// OpOptionsOf returns the options of the operation that ctx belongs to.
func OpOptionsOf(ctx context.Context) OpOptions {
	o, _ := ctx.Value(opOptionsKey{}).(OpOptions)
	return o
}

// WithOpOptions returns the context for an operation with these options, or ctx if they are empty.
func WithOpOptions(ctx context.Context, o OpOptions) context.Context {
	if o.Size == 0 && len(o.Modes) == 0 {
		return ctx
	}
	return withValue(ctx, opOptionsKey{}, o)
}

// A Statement is one request that a client sent for an operation.
type Statement struct {
	Node int    `json:"node"` // that received it
	Text string `json:"text"`
	Args []any  `json:"args,omitempty"` // bound parameters
}

// A Transcript lists the statements of one operation or final read; see [Options.Transcript].
type Transcript struct {
	// Op is the index of the operation in History.Ops, or -1 for a final read.
	Op int
	// Key is the index of the key, and Node is the node that the client was opened for.
	Key  int32
	Node int
	// Statements are in the order of sending. Omitted counts later ones that exceeded the limit.
	Statements []Statement
	Omitted    int
}

// maxStatements bounds the statements of one transcript.
const maxStatements = 256

// Sent records that a client is sending a statement for the operation that ctx belongs to. The
// report of a violation shows the statements of its operations. Do not record credentials, and do
// not modify args afterwards.
//
// Sent is safe for concurrent use. It does nothing after the operation has completed, outside an
// operation, and in a simulated world.
func Sent(ctx context.Context, node int, text string, args ...any) {
	if t, ok := ctx.Value(transcriptKey{}).(*transcriber); ok {
		t.add(Statement{node, text, args})
	}
}
