package sim

import (
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk"
	"github.com/assay-chaos/assay/harness/internal/refuse"
)

// Config describes a simulated world. Only System and Nodes are required; the defaults model a
// cluster in one data center.
type Config struct {
	System System `json:"-"`
	Nodes  int
	// Spares is the number of nodes that may join later; see [harness.World].
	Spares int
	// Seed determines every random choice.
	Seed uint64
	Net  NetConfig
	Disk DiskConfig
	// Boot is how long a restart takes; by default 50 ms. The first boot
	// takes no time.
	Boot Latency
	// BootFaults interrupt the first System.Boot of some nodes, by a panic in a method of its [Disk]; see
	// [harness.BootInterruptions]. The nodes boot again at once.
	BootFaults []harness.BootInterruption `json:",omitempty"`
	// MaxAwait is the virtual time after which an Await fails as stuck; by default an hour.
	MaxAwait time.Duration
	// Reach enables [World.Reached] and [World.Exposures].
	Reach bool
	// Trace, if not nil, receives every event in order. It must not call the world.
	Trace func(Event) `json:"-"`
	// Logs, if not nil, receives all that the nodes log. Pass it to [harness.Run] too.
	Logs *harness.LogWatch `json:"-"`
}

// NetConfig describes the network. Probabilities apply to each message independently.
type NetConfig struct {
	// Latency is the delay between two nodes; by default the median is 0.5 ms and the 99th percentile 5
	// ms.
	Latency Latency
	// Links overrides Latency for single directions.
	Links []LinkLatency
	// Client is the one-way delay between a client and a node; by default the median is 0.2 ms and the
	// 99th percentile 1 ms. Loss and partitions between nodes do not affect clients.
	Client Latency
	// Loss is the probability that a message between nodes is lost.
	Loss float64
	// Duplicate is the probability that a message arrives twice.
	Duplicate float64
	// MayDuplicate permits faults that duplicate messages. Nodes must know this from the start: see
	// Host.Shared.
	MayDuplicate bool
	// InOrder delivers the messages of each direction in order, as a TCP connection does: a late
	// message delays those behind it. Otherwise messages can overtake each other.
	InOrder bool
	// Reorder is the probability that a message is exempt from InOrder.
	Reorder float64
	// Backlog is the number of messages from other nodes that are queued for a paused process. Further
	// messages are lost, as when buffers are full. Zero means no limit.
	Backlog int
}

// duplicates reports whether any message can arrive twice.
func (n *NetConfig) duplicates() bool { return n.Duplicate > 0 || n.MayDuplicate }

// LinkLatency is the latency of one direction between two nodes.
type LinkLatency struct {
	Link    harness.Link
	Latency Latency
}

// DiskConfig describes the disks.
type DiskConfig struct {
	// Sync is how long a Disk.Sync takes; by default [DefaultSync].
	Sync Latency
	// WriteBack is the age at which data is durable without a sync, as an
	// operating system writes its cache back; by default 5 s. Negative:
	// never.
	WriteBack time.Duration
	// NoTornWrites makes a power loss keep or discard each write whole, except under
	// [harness.LoseTorn].
	NoTornWrites bool

	// KeepUnsynced makes every write survive a loss of power.
	//
	// Deprecated: A kill keeps unsynced writes. Inject kill instead of power.
	KeepUnsynced bool
}

// withDefaults fills in what was left out and checks the rest.
func (c Config) withDefaults() (Config, error) {
	if c.System == nil {
		return c, errors.New("sim: Config.System is nil: set it to the system under test")
	}
	const most = 1 << 10
	if c.Nodes < 1 || c.Nodes > most {
		return c, fmt.Errorf("sim: Config.Nodes is %d: use 1 to %d", c.Nodes, most)
	}
	if c.Spares < 0 || c.Nodes+c.Spares > most {
		return c, fmt.Errorf("sim: Config.Spares is %d: with %d nodes, use 0 to %d", c.Spares, c.Nodes, most-c.Nodes)
	}
	c.Net.Latency = c.Net.Latency.orDefault(DefaultLatency)
	c.Net.Client = c.Net.Client.orDefault(DefaultClient)
	c.Disk.Sync = c.Disk.Sync.orDefault(DefaultSync)
	c.Boot = c.Boot.orDefault(Latency{Median: 50 * time.Millisecond})
	if c.Disk.WriteBack == 0 {
		c.Disk.WriteBack = disk.WriteBack
	}
	if c.MaxAwait == 0 {
		c.MaxAwait = time.Hour
	}
	if c.MaxAwait < 0 {
		return c, fmt.Errorf("sim: Config.MaxAwait is %v: it must not be negative", c.MaxAwait)
	}
	for _, p := range []struct {
		name string
		p    float64
	}{{"Loss", c.Net.Loss}, {"Duplicate", c.Net.Duplicate}, {"Reorder", c.Net.Reorder}} {
		if !(p.p >= 0 && p.p <= 1) {
			return c, fmt.Errorf("sim: Config.Net.%s is %v: use a probability from 0 to 1", p.name, p.p)
		}
	}
	if c.Net.Backlog < 0 {
		return c, fmt.Errorf("sim: Config.Net.Backlog is %d: use a number of messages, or 0 for no limit", c.Net.Backlog)
	}
	if c.Net.Reorder > 0 && !c.Net.InOrder {
		return c, errors.New("sim: Config.Net.Reorder needs InOrder: without it, messages are already unordered")
	}
	errs := []error{
		c.Net.Latency.validate("Config.Net.Latency"),
		c.Net.Client.validate("Config.Net.Client"),
		c.Disk.Sync.validate("Config.Disk.Sync"),
		c.Boot.validate("Config.Boot"),
	}
	for i, l := range c.Net.Links {
		field := fmt.Sprintf("Config.Net.Links[%d]", i)
		if err := refuse.Link(l.Link, c.Nodes+c.Spares); err != nil {
			errs = append(errs, fmt.Errorf("sim: %s: %w", field, err))
		}
		errs = append(errs, l.Latency.validate(field+".Latency"))
	}
	return c, errors.Join(errs...)
}
