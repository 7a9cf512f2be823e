// Package driver defines how assay talks to a kind of database. Its subpackages are the drivers.
// Package cluster combines a driver with the roles of a system.
//
// A driver is a plain struct of options, and its zero value has usable defaults. The same struct is
// the driver section of a subject file, with the keys in its yaml tags.
package driver

import (
	"context"
	"net/netip"
	"regexp"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/clientnet"
)

// A Driver connects clients to the nodes of a cluster. One value serves many runs, including
// concurrent ones, so it keeps no state.
type Driver interface {
	// Describe returns what the driver supports with its options, or an error if they are invalid.
	Describe() (Info, error)
	// Ready returns nil when a node serves requests. At the first start it is called before Setup,
	// and other nodes may not be running yet.
	Ready(ctx context.Context, c Cluster, node int) error
	// Setup creates what the clients need, such as tables, and returns when every node that serves
	// clients has it. It is called once, when all nodes are ready.
	Setup(ctx context.Context, c Cluster) error
	// Open and Inspect are as in [harness.System]. A client never retries a change. It reports each
	// request with [harness.Sent], and the node that served an operation with ServedBy.
	Open(ctx context.Context, c Cluster, node int) (harness.Client, error)
	Inspect(ctx context.Context, c Cluster, node int, keys []string) ([]harness.Replica, error)
}

// Info describes a configured [Driver].
type Info struct {
	// Name identifies the driver and its main options in reports, as in "postgres, serializable".
	Name string
	// Port is the default port of a role that serves clients. Zero means that there is none.
	Port int
	// Workloads are those that the clients support, the default first. Native lists those among them
	// whose operations the clients implement directly.
	Workloads, Native []string
	// Declared lists the workloads of the data types that the options describe, and Uninspected those among them
	// whose replicas cannot be read.
	Declared, Uninspected []string
	// SetRemovals reports whether the clients can remove an element from a set.
	SetRemovals bool
	// Amounts is [Counter.Amounts], or empty if the options describe no counter.
	Amounts string
	// SessionTokens reports whether the clients send session tokens; see [harness.SessionSystem].
	SessionTokens bool
	// CAS and Deletes report whether the clients can compare and set, and delete keys.
	CAS, Deletes bool
	// AssumesDeletes means that the driver has guessed the request that deletes a key.
	AssumesDeletes bool
	// OptionalDeletes means that the options do not declare that request, so the store may lack it.
	OptionalDeletes bool
	// WholeContexts means that a delete of siblings sends the whole context of its client's last read.
	WholeContexts bool
	// Inspects reports whether Inspect can read a node's own state.
	Inspects bool
	// Leads reports whether the driver is a [Leader] that works with these options.
	Leads bool
	// NoFailover reports that the servers never replace their leader by themselves with these options.
	NoFailover bool
	// ClientsFailOver reports whether a client may use other nodes than its own; see [harness.FailoverSystem].
	ClientsFailOver bool
	// Simulated reports whether the clients can run in the program world.
	Simulated bool
	// Warning, if set, is reported with every run. It says what the options may hide from the checkers.
	Warning string
	// Secrets are the passwords and tokens among the options, which must not be saved.
	Secrets []string
	// Names are the user and database names among the options. Redaction leaves them intact even if they
	// contain a password.
	Names []string
}

// A Leader is a [Driver] that can ask a node for the leader; see [harness.Led].
type Leader interface {
	Leader(ctx context.Context, c Cluster, node int) (int, error)
}

// A Querier is a [Driver] that can send a request given as text: an SQL statement, a Redis command,
// or an HTTP method with a path and a body. Setup steps, readiness checks and actions use it.
type Querier interface {
	// Query sends the request to one node on a new connection, and returns the response as text: one
	// line per row or element, with tabs between columns.
	Query(ctx context.Context, c Cluster, node int, request string) (string, error)
}

// A Versioned is a [Driver] that can ask a node for its version; see [harness.Versioned].
type Versioned interface {
	Version(ctx context.Context, c Cluster, node int) (string, error)
}

// Cluster lists the nodes of a running cluster by number.
type Cluster []Node

// Node is a node as a driver sees it.
type Node struct {
	// Name is the host name by which other nodes know the node, and IP is its address among them.
	// Clients may be unable to reach either.
	Name string
	IP   netip.Addr
	// Addr is the host:port at which clients reach the node's first port.
	Addr string
	// Port is the number of that port among the nodes, or 0 if it is unknown.
	Port int `json:",omitempty"`
	Role string
	// Serves reports whether the node's role serves clients.
	Serves bool
	// Spare means that the node is not a member at the start. Serving and InRole omit it.
	Spare bool `json:",omitempty"`
	// Aliases are further names of the node, which it may share with others.
	Aliases []string
	// Network is how assay's own drivers reach Addr. Other drivers always get the zero value, the real network.
	Network clientnet.Network `json:"-"`
}

// Serving returns the numbers of the nodes that serve clients.
func (c Cluster) Serving() []int { return c.where(func(n Node) bool { return n.Serves && !n.Spare }) }

// InRole returns the numbers of the nodes of a role.
func (c Cluster) InRole(role string) []int {
	return c.where(func(n Node) bool { return n.Role == role && !n.Spare })
}

// Find returns the node that has a host name or IP address, as another node reported it, or -1.
// An alias counts only if no other node has it.
func (c Cluster) Find(host string) int {
	if found := c.where(func(n Node) bool { return n.Name == host || n.IP.String() == host }); found != nil {
		return found[0]
	}
	if found := c.where(func(n Node) bool { return slices.Contains(n.Aliases, host) }); len(found) == 1 {
		return found[0]
	}
	return -1
}

var hostInText = regexp.MustCompile(`\w+([-.]\w+)*`)

// NamedIn returns the nodes whose host names or IP addresses occur in a text, in ascending order.
func (c Cluster) NamedIn(text string) (nodes []int) {
	for _, word := range hostInText.FindAllString(text, -1) {
		if node := c.Find(word); node >= 0 {
			nodes = append(nodes, node)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

func (c Cluster) where(keep func(Node) bool) (nodes []int) {
	for i, n := range c {
		if keep(n) {
			nodes = append(nodes, i)
		}
	}
	return nodes
}
