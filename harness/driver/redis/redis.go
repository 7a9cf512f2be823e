// Package redis is the driver for Redis, Valkey and other servers that speak RESP: standalone, as a
// primary with replicas, under Sentinel, or as a Redis Cluster.
//
// Registers are strings. The workloads set, append, counter, queue, stack and unique-ids use Redis's
// own sets, lists and INCRBY, and transactions use MULTI and EXEC.
//
// The options may replace the commands for registers, sets and counters; see [driver.Requests].
//
// A change has failed only if it was never sent, or if the server rejected it with an error that is
// raised before a command runs, such as READONLY. Every other error leaves its outcome unknown.
//
// A read from the primary is followed by ROLE, and fails if the node has become a replica. The topology standalone
// checks the role only with reads: primary.
//
// # Redis Cluster
//
// A client keeps its slot map until a command fails or is redirected, so it keeps writing to an isolated primary.
// It follows MOVED and ASK up to five times. CLUSTERDOWN, TRYAGAIN and CROSSSLOT fail the operation.
//
// Keys get the hash tag {assay} if they end in an even digit, or begin with k as those of transactions do. Other
// keys spread over the shards, and a key with its own tag keeps it.
package redis

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
	"github.com/assay-chaos/assay/harness/internal/request"
)

// Driver holds the options. The zero value connects each client to its own node.
type Driver struct {
	// Read is the command that reads a key, by default "GET {key}". A store that has only sets or counters has "none".
	Read string `yaml:"read" json:",omitempty"`
	// Write is the command that writes a key, by default "SET {key} {value}".
	Write string `yaml:"write" json:",omitempty"`
	// Delete is the command that deletes a key, or "none". The default is "DEL {key}", unless read is another command.
	Delete string `yaml:"delete" json:",omitempty"`
	// Local is the command that reads the node's own state. The default is "GET {key}", unless read is another command.
	Local string `yaml:"local" json:",omitempty"`
	// Value is the place of the value in the reply to a read: an index of an array, or a field of a JSON text. Empty
	// means the whole reply.
	Value string `yaml:"value" json:",omitempty"`

	driver.Requests `yaml:",inline"`

	// Topology is the destination of changes: the client's own node (standalone, the default), the primary
	// that ROLE reports (replicas), the primary that a sentinel reports (sentinel), or the primary of the
	// key's slot (cluster, the default in a subject file that sets cluster-enabled yes).
	Topology string `yaml:"topology" enum:"standalone,replicas,sentinel,cluster"`
	// Sentinel is the description of the sentinels. Setting any of its options selects the topology
	// sentinel.
	Sentinel Sentinel `yaml:"sentinel"`
	// Reads is the destination of reads: the primary (the default), or the client's own node.
	Reads string `yaml:"reads" enum:"primary,own"`
	// Wait is the options of a WAIT that clients send after each change.
	Wait Wait `yaml:"wait"`
	// Commands is the commands that the server supports: all commands (the default), all but scripts, so
	// that compare-and-set uses WATCH (no-scripts), or only GET, SET and DEL (basic, the default if
	// read or write is set).
	Commands string `yaml:"commands" enum:"all,no-scripts,basic"`
	// NotLeader is a regular expression for the error with which a standalone node answers that it does not lead. MOVED
	// to a node of the cluster needs none.
	NotLeader string `yaml:"not-leader" json:",omitempty"`
	// User is the ACL user. Empty means the default user.
	User string `yaml:"user"`
	// Password is the password for AUTH. Empty means no authentication.
	Password string `yaml:"password"`
}

// Sentinel holds the options of the topology sentinel.
type Sentinel struct {
	// Role is the role whose nodes are the sentinels. The default is sentinel.
	Role string `yaml:"role"`
	// Master is the name under which the sentinels monitor the primary. The default is mymaster.
	Master string `yaml:"master"`
	// Password is the sentinels' own password, if they have one.
	Password string `yaml:"password"`
}

// Wait holds the arguments of WAIT.
type Wait struct {
	// Replicas is how many replicas must acknowledge a change. With fewer acknowledgements its outcome
	// is unknown. Zero disables WAIT.
	Replicas int `yaml:"replicas"`
	// Timeout is the limit of the wait. Zero means until the operation times out.
	Timeout time.Duration `yaml:"timeout"`
}

// The values of the options.
const (
	standalone = "standalone"
	replicas   = "replicas"
	sentinel   = "sentinel"
	clustered  = "cluster"

	readPrimary = "primary"
	readOwn     = "own"

	allCommands = "all"
	noScripts   = "no-scripts"
	basic       = "basic"
)

var _ interface {
	driver.Driver
	driver.Leader
	driver.Querier
	driver.Versioned
} = Driver{}

// Describe implements [driver.Driver].
func (d Driver) Describe() (driver.Info, error) {
	if err := d.check(); err != nil {
		return driver.Info{}, fmt.Errorf("redis driver: %w", err)
	}
	full := d.commands() != basic
	table := d.table()
	info := driver.Info{
		Name: "redis, " + d.topology(), Port: 6379, Workloads: kvdriver.Workloads(full, full),
		CAS: full, Deletes: table.Has(request.Delete), Simulated: true, Leads: d.topology() != standalone,
		Secrets: slices.DeleteFunc([]string{d.Password, d.Sentinel.Password}, func(s string) bool { return s == "" }),
	}
	info.OptionalDeletes = d.Commands != allCommands && d.Delete == ""
	info.NoFailover = d.topology() == replicas
	info.ClientsFailOver = d.topology() != standalone
	if full {
		info.Native = []string{"set", "counter", "append", "queue", "stack", "unique-ids"}
	}
	table.Describe(&info)
	if d.Reads == readOwn {
		info.Name += ", reads from replicas"
	}
	if d.Wait.Replicas > 0 {
		info.Name += fmt.Sprintf(", WAIT %d", d.Wait.Replicas)
	}
	return info, nil
}

func (d Driver) check() error {
	switch {
	case d.Sentinel != Sentinel{} && d.topology() != sentinel:
		return fmt.Errorf("sentinel is set, but the topology is %s: omit one of them", d.Topology)
	case d.Wait.Replicas < 0 || d.Wait.Timeout < 0:
		return errors.New("wait.replicas and wait.timeout must not be negative")
	case d.Commands == basic && (d.topology() != standalone || d.Wait.Replicas > 0):
		return errors.New("a server with basic commands has neither ROLE nor WAIT: " +
			"use the topology standalone, without wait")
	case d.User != "" && d.Password == "":
		return errors.New("user needs a password")
	}
	_, invalidPattern := kvdriver.NotLeader(d.NotLeader)
	return errors.Join(
		invalidPattern, d.checkRequests(),
		kvdriver.CheckEnum("topology", d.Topology, standalone, replicas, sentinel, clustered),
		kvdriver.CheckEnum("reads", d.Reads, readPrimary, readOwn),
		kvdriver.CheckEnum("commands", d.Commands, allCommands, noScripts, basic))
}

func (d Driver) topology() string {
	if d.Sentinel != (Sentinel{}) {
		return cmp.Or(d.Topology, sentinel)
	}
	return cmp.Or(d.Topology, standalone)
}

func (d Driver) sentinelRole() string { return cmp.Or(d.Sentinel.Role, "sentinel") }
func (d Driver) master() string       { return cmp.Or(d.Sentinel.Master, "mymaster") }

func (d Driver) isSentinel(n driver.Node) bool {
	return d.topology() == sentinel && n.Role == d.sentinelRole()
}
