package agent

import (
	"encoding/json"
	"time"
)

// Environment variables that configure the roles.
const (
	EnvTable   = "ASSAY_TABLE"   // host: name of its nftables table
	EnvNetwork = "ASSAY_NETWORK" // host, link: the run's network, as ADDRESS/BITS
	EnvNode    = "ASSAY_NODE"    // holder: the number of its node
	EnvRun     = "ASSAY_RUN"     // reaper: value of LabelRun to remove
)

// Labels on everything that a run makes.
const (
	LabelRun  = "assay.run"
	LabelRole = "assay.role"
	LabelNode = "assay.node"
	// LabelUse identifies one of the runs on a warm cluster, which all have the same LabelRun. Shared resources lack it.
	LabelUse = "assay.use"
	// LabelGuest on a network is the ID of the harness's own container, which has joined it.
	LabelGuest = "assay.guest"
)

// Request is one line from the harness to an agent.
type Request struct {
	ID   uint64          `json:"id"`
	Op   string          `json:"op"`
	Args json.RawMessage `json:"args,omitempty"`
}

// Response is one line from an agent. The first one, of ID 0, is the agent's
// greeting: it says that the agent is ready, or why it cannot be. A second one of ID 0
// is its farewell: its time was over. An agent that ends without it was killed, or
// found that the harness is gone.
type Response struct {
	ID     uint64          `json:"id"`
	Error  string          `json:"error,omitempty"`
	Result json.RawMessage `json:"result,omitempty"`
}

// The operations, with their arguments and results.
const (
	OpSend  = "send"  // holder: SendArgs → nil
	OpAwait = "await" // holder: AwaitArgs → AwaitResult
	OpCut   = "cut"   // host: CutArgs → nil
	OpWork  = "work"  // host: WorkArgs → WorkResult
	OpCount = "count" // host: TrafficArgs → TrafficResult
	OpSet   = "set"   // clock: SetArgs → nil
	OpRead  = "read"  // clock: nil → ReadResult
	OpBeat  = "beat"  // reaper: nil → nil

	OpOnBridge = "on-bridge" // host: nil → bool, whether its namespace has the run's bridge
)

// HolderHello greets from a holder.
type HolderHello struct {
	ProbePort int `json:"probe_port"` // UDP
}

// HostHello greets from the host's agent.
type HostHello struct {
	// Owner says that the kernel removes the table of cut links when the
	// agent dies in any way.
	Owner bool `json:"owner"`
	// CutError says why links cannot be cut, if so.
	CutError string `json:"cut_error,omitempty"`
	// CountError says why the nodes' packets cannot be counted, if so.
	CountError string `json:"count_error,omitempty"`
}

// ReaperHello greets from the reaper, which is the first to see the kernel.
type ReaperHello struct {
	// TCPRTOMax says that a network namespace can bound the time between
	// TCP's retransmissions (net.ipv4.tcp_rto_max_ms).
	TCPRTOMax bool `json:"tcp_rto_max"`
}

// SendArgs asks a holder to send the same probe packet several times.
type SendArgs struct {
	To    string `json:"to"` // host:port
	Nonce string `json:"nonce"`
	Tries int    `json:"tries"`
	GapMS int    `json:"gap_ms"`
}

// AwaitArgs asks a holder whether a probe packet arrives, or has arrived.
type AwaitArgs struct {
	Nonce string `json:"nonce"`
	MS    int    `json:"ms"`
}

// AwaitResult is the answer.
type AwaitResult struct {
	Arrived bool `json:"arrived"`
}

// CutArgs replaces the set of cut links, all at once.
type CutArgs struct {
	Links []CutLink `json:"links"`
}

// CutLink drops IPv4 packets in one direction. The kernel ends it after MS
// milliseconds.
type CutLink struct {
	From string `json:"from"`
	To   string `json:"to"`
	MS   int64  `json:"ms"`
}

// TrafficArgs names the links whose packets are asked for.
type TrafficArgs struct {
	Links []TrafficLink `json:"links"`
}

// TrafficLink is one direction between two IPv4 addresses.
type TrafficLink struct {
	From string `json:"from"`
	To   string `json:"to"`
}

// TrafficResult is parallel to TrafficArgs.Links.
type TrafficResult struct {
	Links []Traffic `json:"links"`
}

// Traffic counts the packets on one link since the agent began, without probes.
type Traffic struct {
	Sent      uint64 `json:"sent"`
	Delivered uint64 `json:"delivered"`
}

// WorkArgs names a container by its main process, as the engine's machine
// numbers them.
type WorkArgs struct {
	PID int `json:"pid"`
}

// WorkResult is the processor time of all its threads.
type WorkResult struct {
	NS uint64 `json:"ns"`
	// User is the UserWork of a harness.Status.
	User uint64 `json:"user,omitempty"`
}

// SetArgs sets the wall clock of every process in the agent's namespace, until
// MS milliseconds have passed. MS zero gives the true time back.
type SetArgs struct {
	OffsetNS int64   `json:"offset_ns"`
	Drift    float64 `json:"drift"` // +0.01 gains 1 %
	MS       int64   `json:"ms"`
	// Period, unless it is zero, is how often the clock flips between wrong and right.
	Period time.Duration `json:"period_ns"`
	// Age is how long ago the drift and the first period began.
	Age time.Duration `json:"age_ns"`
	// Trace has system calls changed also in processes that use the vDSO.
	Trace bool `json:"trace"`
}

// ReadResult is what the pages of a node's processes say about their wall clock.
type ReadResult struct {
	// Offset is how far it is from the true time now; where they differ, the farthest.
	Offset time.Duration `json:"offset_ns"`
	// Reads is how often they have read it since the last OpRead. If they have,
	// ReadOffset is how far one of these readings was from the true time.
	Reads      uint64        `json:"reads"`
	ReadOffset time.Duration `json:"read_offset_ns"`
}

// Lease bounds of the reaper: the harness sends a beat every [BeatInterval],
// and after [RunLease] without one it is taken for dead.
const (
	BeatInterval = time.Second
	RunLease     = 10 * time.Second
)
