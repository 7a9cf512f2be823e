package theory

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// Setting is what theory needs to know of a store's configuration.
type Setting struct {
	Nodes     int // at least N; 0 is N
	N, R, W   int
	Agreed    bool // a majority agrees on each change (CASPaxos); Logical and WriteBack do not matter
	Logical   bool // stamps from a quorum, not from wall clocks
	Causal    bool // dotted version vectors: a key can have several values
	WriteBack bool // reads make sure that W replicas hold what they return
	Fsync     bool // nothing is acknowledged before it is durable
	// AntiEntropy: replicas compare their records, and get what they lack.
	AntiEntropy bool
	// ReadRepair: a read sends the newest record to replicas that answered
	// with an older one.
	ReadRepair bool
	// Scrub: replicas read all their records again and again, to find damage.
	Scrub bool
	// Sloppy: other nodes stand in for replicas that do not answer.
	Sloppy bool
	// Collects: tombstones are collected, for which the nodes agree on new epochs.
	Collects bool
	// RequestQuorums: some requests wait for one replica more than R or W.
	RequestQuorums bool
	// Engine: records are kept by the real engine, and not in the simulator's log.
	Engine bool
	// Timeout is how long a node works on a request; 0 means long enough.
	Timeout time.Duration
	// RoundTrip is the longest round-trip time between zones.
	RoundTrip time.Duration
	// Use is how the workload uses the store.
	Use workloads.Use
}

// String describes the setting, as in "3/2/2 on 5 nodes, clocks, fsync".
func (s Setting) String() string {
	text := fmt.Sprintf("%d/%d/%d on %d nodes", s.N, s.R, s.W, max(s.Nodes, s.N))
	order := "clocks"
	switch {
	case s.Agreed:
		order = "agreed"
	case s.Causal:
		order = "causal"
	case s.Logical:
		order = "logical"
	}
	text += ", " + order
	for _, part := range []struct {
		has  bool
		name string
	}{
		{s.WriteBack, "write-back"}, {s.Fsync, "fsync"}, {s.AntiEntropy, "anti-entropy"},
		{s.ReadRepair, "read-repair"}, {s.Scrub, "scrub"}, {s.Sloppy, "sloppy"},
		{s.Collects, "collect"}, {s.RequestQuorums, "request-quorums"},
		{s.Use != workloads.UsePlain, s.Use.String()},
	} {
		if part.has {
			text += ", " + part.name
		}
	}
	return text
}

// overlap reports whether every read quorum intersects every write quorum.
func (s Setting) overlap() bool { return s.R+s.W > s.N }

// widest returns the setting with the largest quorums that a request can ask for. These determine
// availability, and the smallest determine consistency.
func (s Setting) widest() Setting {
	if s.RequestQuorums {
		s.R, s.W, s.RequestQuorums = min(s.R+1, s.N), min(s.W+1, s.N), false
	}
	return s
}

// sloppy reports whether quorums may include nodes that are not replicas.
func (s Setting) sloppy() bool { return s.Sloppy && s.Nodes > s.N }

// Faults is what theory needs to know of a run's faults.
type Faults struct {
	Partition, Pause, Clock bool
	Timers                  bool // monotonic clocks are wrong; Clock is about wall clocks
	Link                    bool // messages are late, lost or doubled
	// Clients: their links to nodes are cut or bad. Partition and Link are among nodes.
	Clients bool
	// Kill: processes are killed, or lose power. Without fsync the engine buffers its last writes in the
	// process, so both lose them.
	Kill     bool
	Bitflip  bool // one disk spoils records
	SlowDisk bool // what is made durable takes longer
	// RotSpreads: Bitflip affects more than one disk.
	RotSpreads bool
	// Amnesia explains how a node silently loses synced data. It is empty if none does.
	Amnesia string
	// DiskFails: calls to disks fail, with EIO or ENOSPC. The engine then acknowledges nothing
	// until it has opened its files again, and has written anew what it found in their log.
	DiskFails bool
	// The members change. DiskLost: the disk of one that is replaced is gone.
	Join, Leave, Replace, DiskLost bool
	// Unknown is a kind whose traits name no effect; "": there is none.
	Unknown string
}

// members reports whether the membership changes.
func (f Faults) members() bool { return f.Join || f.Leave || f.Replace }

// locksOut reports whether an engine may have to reopen corrupt files.
func (f Faults) locksOut() bool { return f.Bitflip && f.DiskFails }

const lockedOut = "after a disk error a replica reopens its files, " +
	"and accepts no more writes if the files needed for that are corrupt"

// modelled are the traits that theory can reason about.
const modelled = harness.Partitions | harness.ImpairsLinks | harness.Kills | harness.Pauses |
	harness.SkewsClock | harness.SkewsTimers |
	harness.LosesUnsynced | harness.SlowsDisk | harness.FailsDisk | harness.IgnoresSyncs | harness.Corrupts |
	harness.Zeroes | harness.Truncates | harness.RollsBack |
	harness.LimitsCPU | harness.LimitsMemory | harness.LimitsDescriptors | harness.AddsNode | harness.RemovesNode

// FaultsOf derives the faults from the traits of a nemesis list.
func FaultsOf(specs []nemesis.Spec) Faults {
	f := Faults{DiskLost: slices.ContainsFunc(specs, nemesis.Spec.LosesDisk)}
	var all harness.Traits
	for _, s := range specs {
		t := s.Traits()
		if !t.Any(modelled) && f.Unknown == "" {
			f.Unknown = s.Kind
		}
		if s.StrikesClients() {
			f.Clients, t = true, t&^(harness.Partitions|harness.ImpairsLinks)
		}
		switch t & (harness.AddsNode | harness.RemovesNode) {
		case harness.AddsNode:
			f.Join = true
		case harness.RemovesNode:
			f.Leave = true
		case harness.AddsNode | harness.RemovesNode:
			f.Replace = true
		}
		all |= t
	}
	f.Partition, f.SlowDisk = all.Any(harness.Partitions), all.Any(harness.SlowsDisk)
	f.Clock, f.Timers = all.Any(harness.SkewsClock), all.Any(harness.SkewsTimers)
	// A node that is throttled, or waits for memory, is paused again and again. One without memory
	// is killed. One without descriptors can open neither connections nor files.
	f.Pause = all.Any(harness.Pauses | harness.LimitsCPU | harness.LimitsMemory)
	f.Kill = all.Any(harness.Kills | harness.LosesUnsynced | harness.Truncates | harness.RollsBack |
		harness.LimitsMemory)
	f.Link = all.Any(harness.ImpairsLinks | harness.LimitsDescriptors)
	f.DiskFails = all.Any(harness.FailsDisk | harness.LimitsDescriptors)
	f.readDamage(specs, all)
	return f
}

func holds(format string, args ...any) subject.Expectation {
	return subject.Expectation{Holds: true, Reason: fmt.Sprintf(format, args...)}
}

func breaks(format string, args ...any) subject.Expectation {
	return subject.Expectation{Reason: fmt.Sprintf(format, args...)}
}

// Expect says what the setting promises of the claim under the faults, and
// why. It is a function of the setting, not of a profile's name, so that it
// answers for any N, R and W.
//
// Sources: Gifford 1979 (overlapping quorums), Attiya, Bar-Noy and Dolev 1995
// (why reads must write back), Vogels 2009 and Bailis et al. 2012 (partial
// quorums), and the arguments in the package comment.
func Expect(s Setting, claim checkers.Claim, f Faults) subject.Expectation {
	x := s.expect(claim, f)
	if x.Holds {
		return s.damaged(claim, f, x)
	}
	return x
}

func (s Setting) expect(claim checkers.Claim, f Faults) subject.Expectation {
	if f.Unknown != "" && claim != checkers.Tested {
		return breaks("the theory does not cover the fault %q", f.Unknown)
	}
	if x, ok := s.used(claim, f); ok {
		return x
	}
	switch claim {
	case checkers.Linearizable, checkers.Counted, checkers.EventuallyCounted, checkers.NoLostElements:
		return s.linearizable(f)
	case checkers.FreshReads:
		return s.freshReads(f)
	case checkers.NoLostWrites:
		return s.noLostWrites(f)
	case checkers.Converges:
		return s.converges(f)
	case checkers.Available:
		return s.widest().available(f)
	case checkers.Recovers:
		if s.disbands(f) {
			return breaks("without fsync, a node %s loses the cluster membership and may find no peer that has it",
				f.restarts())
		}
		if f.locksOut() {
			return breaks(lockedOut)
		}
		return holds("after all faults are healed, every quorum is reachable again")
	case checkers.Tested:
		return holds("a run that tested nothing proves nothing")
	}
	if x, known := s.weaker(claim, f); known {
		return x
	}
	return s.implied(claim, f)
}

// implied returns the expectation for a claim without a rule of its own. A claim about registers holds
// wherever a stronger one does.
func (s Setting) implied(claim checkers.Claim, f Faults) subject.Expectation {
	if d, _ := checkers.Define(claim); d.About(checkers.ModelRegister) {
		for _, c := range d.ImpliedBy {
			if x := s.expect(c, f); x.Holds {
				return holds("%s implies it: %s", c, x.Reason)
			}
		}
	}
	return breaks("the theory does not cover the claim %q", claim)
}

// forgets reports whether a restart of the process or its engine can lose acknowledged records.
func (s Setting) forgets(f Faults) bool { return !s.Fsync && (f.Kill || f.DiskFails) }

// restarts returns a clause that describes why a node loses records.
func (f Faults) restarts() string {
	if f.Kill {
		return "that crashes"
	}
	return "whose disk fails"
}

// repairs reports whether a corrupt record can be restored from other replicas. That needs N-W+1 others, or a
// majority without the damaged replica; see store/replica/damage.go. Until then, the replica refuses the
// record.
func (s Setting) repairs() bool {
	if s.Agreed {
		return s.N > 2
	}
	return s.W > 1
}

// disbands reports whether nodes can lose the cluster membership.
func (s Setting) disbands(f Faults) bool { return s.forgets(f) && (f.members() || s.Collects) }

// loses reports whether all copies of an acknowledged record can be lost: one with its disk, and possibly
// another by corruption.
func (s Setting) loses(f Faults) bool { return f.DiskLost && (s.W == 1 || s.W == 2 && f.Bitflip) }

func (s Setting) lost(write string) string {
	if s.W == 1 {
		return write + " may be on only one disk, and is lost with that disk"
	}
	return write + " may be on only two disks, of which one is lost and the other corrupts it"
}

func (s Setting) linearizable(f Faults) subject.Expectation {
	switch {
	case s.Causal:
		return breaks("concurrent writes are both kept, so a read returns several values, but a register has one")
	case !s.overlap():
		return breaks("R+W = %d does not exceed N = %d: "+
			"a read may contact only replicas that the last write has not reached", s.R+s.W, s.N)
	case s.forgets(f):
		return breaks("without fsync, a replica %s loses acknowledged writes, and the quorums no longer overlap",
			f.restarts())
	case s.loses(f):
		return breaks("%s", s.lost("an acknowledged write"))
	case s.sloppy():
		return breaks("fallback nodes replace replicas that do not respond in time, so quorums need not overlap, "+
			"although R+W = %d exceeds N = %d", s.R+s.W, s.N)
	case s.Agreed:
		return holds("each change is applied to the last value that a majority agreed on, " +
			"and promises and values are durable (CASPaxos)")
	case !s.Logical && f.Clock:
		return breaks("a skewed clock gives a later write the lower stamp, so the write is acknowledged and lost")
	case s.WriteBack:
		if s.Logical {
			return holds("quorums overlap, stamps come from a quorum, " +
				"and a read stores its value at W replicas before returning it (ABD)")
		}
		return holds("quorums overlap, reads write back, and without clock faults stamps follow real time")
	case s.R == s.N && f.members():
		return breaks("a read may see a failed write at the only replica that has it, " +
			"just before that node stops being a replica")
	case s.R == s.N:
		return holds("each read contacts all replicas, so every later read sees a value that was once read")
	}
	return breaks("a write in flight has reached only some replicas: one read sees it, " +
		"and a later read does not (new/old inversion)")
}

func (s Setting) freshReads(f Faults) subject.Expectation {
	switch {
	case !s.overlap():
		return breaks("R+W = %d does not exceed N = %d: "+
			"a read may miss every replica that has the last completed write", s.R+s.W, s.N)
	case s.forgets(f):
		return breaks("without fsync, a replica %s loses acknowledged writes", f.restarts())
	case s.loses(f):
		return breaks("%s", s.lost("a completed write"))
	case s.sloppy():
		return breaks("fallback nodes replace replicas that do not respond in time, " +
			"so a read may miss every node that has the last completed write")
	case s.Agreed:
		return holds("two majorities share a replica, and the highest ballot wins")
	case s.Causal:
		return holds("every read quorum overlaps every write quorum, and a read merges its replicas' records, " +
			"which contain the write or one that supersedes it")
	case !s.Logical && f.Clock:
		return breaks("a completed write with a stamp from a slow clock loses to an older one with a stamp from " +
			"a fast clock")
	}
	return holds("every read quorum overlaps every write quorum, and the highest stamp wins")
}

func (s Setting) noLostWrites(f Faults) subject.Expectation {
	switch {
	case s.forgets(f):
		return breaks("without fsync, a replica %s loses acknowledged writes", f.restarts())
	case s.loses(f):
		return breaks("%s", s.lost("an acknowledged write"))
	case f.Bitflip && !s.repairs():
		return breaks("a damaged copy may be the only copy of an acknowledged write")
	case s.Agreed:
		return holds("an acknowledged change is durable at a majority, and later changes build on it")
	case s.Causal:
		return holds("an acknowledged write is durable at W replicas, " +
			"and only a write whose client has seen it replaces it, regardless of clocks and stamps")
	case !s.Logical && f.Clock:
		return breaks("last writer wins by clock: " +
			"a write acknowledged by a node with a slow clock loses to an older write")
	case s.Logical && !s.overlap():
		return breaks("a new stamp is one above the highest of R replicas, " +
			"which may be below the stamp of a completed write")
	}
	if s.sloppy() {
		if s.Logical {
			return breaks("a new stamp is one above the highest of R nodes, " +
				"which need not include one that has the last completed write")
		}
		return holds("an acknowledged write is durable at W nodes, which keep it until all replicas have it, " +
			"and only a newer stamp replaces it")
	}
	return holds("an acknowledged write is durable at W replicas, and only a newer stamp replaces it")
}

func (s Setting) converges(f Faults) subject.Expectation {
	remedy := "neither anti-entropy nor a hint delivers them later"
	switch {
	case s.sloppy():
		remedy = "a hint is stored only if the coordinator reached a fallback node"
	case s.ReadRepair:
		remedy = "read repair delivers them only if a client reads the key"
	}
	switch {
	case s.disbands(f):
		return breaks("without fsync, a node %s loses the cluster membership, and its records may never be requested",
			f.restarts())
	case s.N == 1:
		return holds("there is only one replica, so it cannot diverge")
	case f.locksOut():
		return breaks(lockedOut)
	case f.Bitflip && (!s.repairs() || s.loses(f)):
		return breaks("no peer can restore a damaged record, so its replica refuses it permanently")
	case f.Bitflip && !s.Scrub:
		return breaks("a damaged record is repaired only when it is read, which may never happen")
	case s.Agreed:
		return s.agreedConverges(f)
	case s.AntiEntropy:
		return holds("replicas compare their records in pairs, and each fetches the writes that it missed")
	case f.Kill:
		return breaks("a replica that was down missed writes, and %s", remedy)
	case f.DiskFails:
		return breaks("a replica whose disk failed missed writes, and %s", remedy)
	case f.Partition:
		return breaks("a partitioned replica missed writes, and %s", remedy)
	case f.members():
		return breaks("a new replica of a key receives writes only as needed to reach W = %d copies, and %s",
			s.W, remedy)
	case s.Collects:
		return breaks("a new epoch stops the delivery of acknowledged writes, and %s", remedy)
	case f.Pause:
		return breaks("a paused replica missed the writes that overflowed its buffers, and %s", remedy)
	case f.Link:
		return breaks("a replica behind an impaired link missed writes, and %s", remedy)
	case f.Timers:
		return breaks("a coordinator that times out early stops sending writes, and %s", remedy)
	}
	return holds("every write is sent to all replicas, and no fault prevents its delivery")
}

func (s Setting) available(f Faults) subject.Expectation {
	stopped := f.Kill || f.Pause // A request to a stopped node does not count, but one that needs it does.

	// A coordinator that is a replica before and after a replacement is a quorum of one in both rings.
	servesAlone := max(s.R, s.W) == 1 && s.N > 1 && s.Nodes == s.N && !f.Join

	switch {
	case stopped && max(s.R, s.W) > 1:
		return breaks("a running node cannot serve requests while fewer than %d replicas run", max(s.R, s.W))
	case stopped && (s.Nodes > s.N || f.Join):
		return breaks("a running node cannot serve a key while all of its replicas are stopped")
	case stopped && f.Bitflip:
		return breaks("a replica that has lost a record refuses requests for it, and the others may be stopped")
	case f.Leave, f.Replace && !servesAlone:
		return breaks("while a node leaves, requests need quorums of both the old and the new replicas")
	case f.Partition && f.Join:
		return breaks("while a node joins, requests need quorums of both the old and the new replicas, " +
			"and a side of a partition may lack one")
	case f.Partition && max(s.R, s.W) > 1 && s.sloppy():
		return breaks("a side of a partition with fewer than %d nodes cannot serve requests", max(s.R, s.W))
	case f.Partition && max(s.R, s.W) > 1:
		return breaks("a side of a partition with fewer than %d replicas cannot serve requests", max(s.R, s.W))
	case f.DiskFails:
		return breaks("a replica with a failed or full disk stores nothing, and too few working replicas may remain")
	case f.SlowDisk:
		return breaks("a request may time out before enough disks have completed its writes")
	case f.Link:
		return breaks("a request may time out before enough responses arrive over impaired links")
	case f.Timers:
		return breaks("a coordinator with fast timers abandons requests too early")
	case f.Bitflip && max(s.R, s.W) > s.N-1 && !s.sloppy():
		return breaks("a replica that has lost a record refuses requests for it until it is repaired, "+
			"and all %d replicas are needed", s.N)
	case s.Agreed && f.Partition && s.Nodes > s.N:
		return breaks("a coordinator may be partitioned from the only replica")
	case s.Agreed:
		return s.agreedAvailable()
	case f.Partition && s.sloppy() && s.Causal:
		return breaks("a write needs one of the key's replicas, and a coordinator may be partitioned from all %d", s.N)
	case s.Causal:
		// No store can avoid this with records of at most k siblings. After k+1 puts whose clients have
		// not read each other's values, it has either dropped an acknowledged value or refused a put.
		return breaks("a key with too many siblings refuses further writes until a client merges them")
	case f.Partition && s.sloppy():
		return holds("any one node is enough, and the coordinator counts as that node")
	case f.Partition && s.Nodes > s.N:
		return breaks("one replica is enough, but a coordinator that is not a replica may be partitioned from all %d",
			s.N)
	case f.Partition, stopped:
		return holds("one replica is enough, and every coordinator is a replica")
	}
	return holds("all replicas are reachable")
}
