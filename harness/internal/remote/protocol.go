// Package remote runs a test's clients in a separate program. The host side is a [harness.System]
// that forwards each call to the program that contains the user's System.
//
//	host: System ── request ──▶ /dev/ops ──▶ Serve: the user's System
//	             ◀── answer ───          ◀──
//
// The host numbers its requests, and each is answered once, in any order. The runner sees a
// client's results and error classifications as if the client were local. The system's
// Setup, Act and Reconfigure can also call back into the host's world; see [Controls].
//
// The package is independent of the world. A [Line] transports the requests, and the first
// request carries the nodes' addresses.
package remote

import (
	"context"
	"errors"
	"net/netip"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/internal/redirect"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// Device is the file by which the clients' program takes requests and answers them. A read
// returns one request, and waits for it; a write is one answer. Both begin with the number
// of the request, of [NumberSize] bytes.
const Device = "/dev/ops"

// NumberSize is the length of a request's number. The number is opaque to the client program.
const NumberSize = 8

// MaxRequest is the longest request with its number, in bytes. Answers have no limit.
const MaxRequest = 1 << 20

// Cluster is what clients know of the nodes.
type Cluster struct {
	Nodes  []Node // by number, with the spares last
	Spares int    // how many of Nodes are spares
}

// Node is where a node is, in its cluster's network and for clients.
type Node struct {
	Addr  netip.Addr
	Ports []int // the client ports, the default first
	// Variants names the other ways to start it; see [harness.VariantStarter].
	Variants []string `json:",omitempty"`
}

// verb is what a request asks for.
type verb string

const (
	greet verb = "greet" // the first request; exchanges the cluster and the system's name

	// About a client.
	open       verb = "open"
	invoke     verb = "invoke"
	invokeAll  verb = "invoke-all"
	invokeOpen verb = "invoke-open"
	get        verb = "get"
	put        verb = "put"
	cas        verb = "cas"
	now        verb = "now"
	closing    verb = "close"

	// About a client's transactions.
	transact verb = "transact"
	begin    verb = "begin"
	step     verb = "step"
	commit   verb = "commit"
	rollback verb = "rollback"

	// About a node.
	inspect   verb = "inspect"
	ready     verb = "ready"
	members   verb = "members"
	leader    verb = "leader"
	nodeReady verb = "node-ready"
	inState   verb = "in-state"
	version   verb = "version"
	readFacts verb = "facts"

	// Procedures, during which the system may control nodes.
	reconfigure verb = "reconfigure"
	setup       verb = "setup"
	act         verb = "act"
	controlled  verb = "started" // the result of the answer's Control
)

// request asks for one thing. Which fields it has depends on Do.
type request struct {
	Do verb `json:"do"`
	// Session is the client that is asked, or the procedure in progress.
	Session int `json:"session,omitempty"`
	Node    int `json:"node,omitempty"`
	// Timeout limits the request; 0 means no limit.
	Timeout time.Duration   `json:"timeout,omitempty"`
	Cluster *Cluster        `json:"cluster,omitempty"`
	Key     string          `json:"key,omitempty"` // or the name of a state, an action or an invariant
	Op      *history.Op     `json:"op,omitempty"`
	Old     string          `json:"old,omitempty"`
	Value   string          `json:"value,omitempty"`
	Keys    []string        `json:"keys,omitempty"`
	Mops    []harness.Mop   `json:"mops,omitempty"`
	Addr    string          `json:"addr,omitempty"`
	Change  *harness.Change `json:"change,omitempty"`
	Err     *failure        `json:"err,omitempty"`
	Result  *result         `json:"result,omitempty"`

	Type harness.DataType `json:"type,omitempty"` // of the operation; empty for a register

	Options harness.OpOptions `json:"options,omitzero"`

	// Token is that of the operation's [harness.Session].
	Token string `json:"token,omitempty"`

	// Raw asks for answer.Raw.
	Raw bool `json:"raw,omitempty"`
	// NoKeepAlive is the result of keepalive.Disabled for the request's context.
	NoKeepAlive bool `json:"no_keep_alive,omitempty"`
	// Redirect is the result of redirect.From for that context.
	Redirect *redirect.Target `json:"redirect,omitempty"`
}

// answer is the result of a request.
type answer struct {
	Err *failure `json:"err,omitempty"`
	// Panic is the value and stack trace of a panic in the user's code.
	Panic string `json:"panic,omitempty"`

	Client *abilities `json:"client,omitempty"` // that was opened; nil: there is none

	Out    history.Value `json:"out,omitempty"`
	Server *int          `json:"server,omitempty"` // see history.Op.ServedBy
	// Op is the operation if the client changed more of it than it may. The runner
	// refuses that.
	Op   *history.Op  `json:"op,omitempty"`
	List history.List `json:"list,omitzero"` // nil is not an empty one

	Text     string              `json:"text,omitempty"`
	Done     bool                `json:"done,omitempty"`
	Time     time.Time           `json:"time,omitzero"`
	Mops     []harness.Mop       `json:"mops,omitempty"`
	Replicas []harness.Replica   `json:"replicas,omitempty"`
	Members  *harness.Membership `json:"members,omitempty"`
	Leader   int                 `json:"leader,omitempty"`
	IDs      *harness.LeaderIDs  `json:"ids,omitempty"`
	// Facts are keys and values. They are bytes, because JSON changes strings that are not UTF-8.
	Facts [][2][]byte `json:"facts,omitempty"`

	// Token is that of the operation's [harness.Session], if the client has changed it.
	Token *string `json:"token,omitempty"`

	// Raw is what the driver sent and received.
	Raw *replylog.Entry `json:"raw,omitempty"`

	// Control is what the world has to do before the procedure continues.
	Control *control `json:"control,omitempty"`
	// Start is how a clients' program of an earlier release asks for a node to be started.
	Start *int `json:"start,omitempty"`
}

// abilities are the optional interfaces that a client implements.
type abilities struct {
	Lister bool // a harness.Lister
	KV     bool // a workloads.KV
	Clock  bool // a workloads.Clock too
}

// failure is the wire form of an error, which preserves its classification.
type failure struct {
	Text     string         `json:"text"`
	Definite bool           `json:"definite,omitempty"`
	Saw      *history.Value `json:"saw,omitempty"`    // of a harness.Mismatch
	Is       int            `json:"is,omitempty"`     // place in tested, from 1
	Leader   *int           `json:"leader,omitempty"` // of a harness.NotLeader

	Redirect *redirect.Target `json:"redirect,omitempty"`
}

// tested are the errors that the runner asks for with errors.Is.
var tested = []error{
	context.DeadlineExceeded, context.Canceled, errors.ErrUnsupported,
	harness.ErrGarbled, harness.ErrNotOpen, harness.ErrNoTransactions, replylog.ErrClient,
}

func failureOf(err error) *failure {
	if err == nil {
		return nil
	}
	f := &failure{Text: err.Error(), Definite: harness.IsDefinite(err), Redirect: redirect.TargetOf(err)}
	if saw, ok := harness.Saw(err); ok {
		f.Saw = &saw
	}
	if leader, ok := harness.IsNotLeader(err); ok {
		f.Leader = &leader
	}
	for i, target := range tested {
		if errors.Is(err, target) {
			f.Is = i + 1
			break
		}
	}
	return f
}

// error reconstructs the error. It returns nil if f is nil.
func (f *failure) error() error {
	switch {
	case f == nil:
		return nil
	case f.Saw != nil:
		return told{f.Text, harness.Mismatch(*f.Saw)}
	}
	err := told{text: f.Text}
	if f.Is > 0 && f.Is <= len(tested) {
		err.is = tested[f.Is-1]
	}
	if f.Redirect != nil {
		err.is = &redirect.Error{Err: err, Target: *f.Redirect}
	}
	if f.Leader != nil {
		err.is = harness.NotLeader(err, *f.Leader)
	}
	if f.Definite {
		return harness.Definite(err)
	}
	return err
}

// told is an error of the other program.
type told struct {
	text string
	is   error
}

func (t told) Error() string { return t.text }
func (t told) Unwrap() error { return t.is }
