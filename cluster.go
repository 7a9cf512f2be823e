package assay

import (
	"time"

	"github.com/assay-chaos/assay/internal/gotest/script"
)

// Cluster is the running cluster of a [Script]. Its nodes are numbered from 0.
//
// Each fault is in force and verified when its method returns, and lasts until the returned function is called or the
// script ends, for at most an hour. A fault that cannot be injected or healed fails the test, and ends the script.
// Calls from several goroutines are concurrent, except that faults begin and end one at a time.
type Cluster struct{ session *script.Session }

// Nodes returns the initial size of the cluster.
func (c *Cluster) Nodes() int { return c.session.Nodes() }

// Node returns the script's client of a node.
func (c *Cluster) Node(node int) Node { return Node{c.session, node} }

// Leader waits until most nodes agree on a leader, and returns it. The system must report its leader.
func (c *Cluster) Leader() int { return c.session.Leader() }

// Isolate cuts the links between the given nodes and the others. Clients still reach every node. Partitions may
// overlap. If the cluster has a single node, it is cut off from the clients.
func (c *Cluster) Isolate(nodes ...int) (heal func()) {
	return c.session.InjectOn("partition", nodes...)
}

// SkewClock moves the wall clock of a node.
func (c *Cluster) SkewClock(node int, offset time.Duration) (restore func()) {
	return c.session.InjectOn("clock:jump:"+offset.String(), node)
}

// Crash kills the processes of nodes, which loses no written data. The returned function waits until they are ready
// again, but for at most 10 s while other faults are in force.
func (c *Cluster) Crash(nodes ...int) (restart func()) { return c.session.InjectOn("kill", nodes...) }

// CutPower is like Crash, but the nodes also lose the data that they have not synced.
func (c *Cluster) CutPower(nodes ...int) (restart func()) {
	return c.session.InjectOn("power", nodes...)
}

// Pause freezes the processes of nodes.
func (c *Cluster) Pause(nodes ...int) (resume func()) { return c.session.InjectOn("pause", nodes...) }

// Inject injects one fault in the syntax of --nemesis, without a timing: "link:delay:50ms:n0-n1", "disk:full:n2" or
// "kill:leader". The seed chooses what it leaves open. A fault that ends by itself, such as kill:quick or an action,
// is over when Inject returns.
func (c *Cluster) Inject(fault string) (heal func()) { return c.session.Inject(fault) }

// Background runs the [Workload] with concurrent clients, on keys of its own, until stop is called or the script ends.
func (c *Cluster) Background() (stop func()) { return c.session.Background() }

// Client returns an address for one of the test's own clients, such as a connection pool. It leads to a port of a
// node, or to its first port if that is 0. Only the docker and local worlds have such addresses.
//
// A script without operations of a [Node] or [Cluster.Background] has no recovery phase, and checks no claim about the
// data. The traffic of its own clients verifies its faults, and its assertions decide.
func (c *Cluster) Client(node, port int) Client {
	addr, inject := c.session.Connect(node, port)
	return Client{addr, inject}
}

// Record performs a call of the test's own client, and returns its error. When the script ends, the recorded calls
// must be linearizable.
//
// model is a built-in model such as "register" or "mutex", or one from package checkers/model, which also accepts
// those of Porcupine. f, key, input and the output are as in a JSON history; see docs/reference/formats.md. The
// output of a change or of an absent key is nil. A script uses one model.
//
// An error is an unknown outcome unless it is harness.Definite.
func (c *Cluster) Record(model, f, key string, input any, call func() (output any, err error)) error {
	return c.session.Record(model, f, key, input, call)
}

// Client is the way of one of the test's own clients to a node.
type Client struct {
	// Addr is a host:port that stays the same when the node restarts. It closes when the run ends.
	Addr   string
	inject func(string) func()
}

// Inject is [Cluster.Inject] for this client alone. The fault is "partition", "link:delay:5s" or "link:reset:100%".
// With ":replies" at its end, it affects only the replies.
func (c Client) Inject(fault string) (heal func()) { return c.inject(fault) }

// Node performs operations through one node, and records them in the history. After an error that is not
// harness.Definite, a write may still take effect. If the driver uses another node, the test prints a notice, and a
// read at a node with a fault returns an error.
//
// The store receives a unique number in place of each value, so that every read identifies its write.
type Node struct {
	session *script.Session
	node    int
}

// Put writes a value.
func (n Node) Put(key, value string) error { return n.session.Put(n.node, key, value) }

// Get reads a value, which is "" if the key is absent.
func (n Node) Get(key string) (string, error) { return n.session.Get(n.node, key) }

// Delete removes a key.
func (n Node) Delete(key string) error { return n.session.Delete(n.node, key) }

// CompareAndSwap writes a value if the key has the value old, or is absent and old is "".
func (n Node) CompareAndSwap(key, old, value string) (swapped bool, err error) {
	return n.session.CompareAndSwap(n.node, key, old, value)
}
