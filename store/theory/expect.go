package theory

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results/subject"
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
	// Use is how the workload uses the store.
	Use workloads.Use
}

// String names the setting by all that theory knows of it: "3/2/2 on 5 nodes,
// clocks, fsync".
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

// overlap says whether every read quorum meets every write quorum.
func (s Setting) overlap() bool { return s.R+s.W > s.N }

// widest is the setting with the largest quorums that a request asks for. Those decide what is
// served; the smallest decide what is seen.
func (s Setting) widest() Setting {
	if s.RequestQuorums {
		s.R, s.W, s.RequestQuorums = min(s.R+1, s.N), min(s.W+1, s.N), false
	}
	return s
}

// sloppy says whether quorums may have other nodes than replicas in them.
func (s Setting) sloppy() bool { return s.Sloppy && s.Nodes > s.N }

// Faults is what theory needs to know of a run's faults.
type Faults struct {
	Partition, Pause, Clock bool
	Timers                  bool // monotonic clocks are wrong; Clock is about wall clocks
	Link                    bool // messages are late, lost or doubled
	// Clients: their links to nodes are cut or bad. Partition and Link are among nodes.
	Clients bool
	// Kill: processes die, by themselves or with their machines. The engine of a store that
	// does not sync keeps its last writes in the process, so either takes them away.
	Kill     bool
	Bitflip  bool // one disk spoils records
	SlowDisk bool // what is made durable takes longer
	// RotSpreads: Bitflip strikes more than one disk.
	RotSpreads bool
	// Amnesia is how a node comes to lack what it had synced, and not to know; "": none does.
	Amnesia string
	// DiskFails: calls to disks fail, with EIO or ENOSPC. The engine then acknowledges nothing
	// until it has opened its files again, and has written anew what it found in their log.
	DiskFails bool
	// The members change. DiskLost: the disk of one that is replaced is gone.
	Join, Leave, Replace, DiskLost bool
	// Unknown is a kind whose traits name no effect; "": there is none.
	Unknown string
}

// members says that the members change.
func (f Faults) members() bool { return f.Join || f.Leave || f.Replace }

// locksOut says that an engine may have to open files that are spoiled.
func (f Faults) locksOut() bool { return f.Bitflip && f.DiskFails }

const lockedOut = "after an error of its disk a replica opens its files again, and takes no more writes if what it needs for that is spoiled"

// modelled are the traits that theory can reason about.
const modelled = harness.Partitions | harness.ImpairsLinks | harness.Kills | harness.Pauses | harness.SkewsClock | harness.SkewsTimers |
	harness.LosesUnsynced | harness.SlowsDisk | harness.FailsDisk | harness.IgnoresSyncs | harness.Corrupts | harness.Zeroes | harness.Truncates | harness.RollsBack |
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
	f.Kill = all.Any(harness.Kills | harness.LosesUnsynced | harness.Truncates | harness.RollsBack | harness.LimitsMemory)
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
		return breaks("theory does not know what the fault %q does", f.Unknown)
	}
	if x, ok := s.used(claim, f); ok {
		return x
	}
	switch claim {
	case checkers.Linearizable, checkers.Counted, checkers.NoLostElements:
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
			return breaks("without fsync a node %s forgets who belongs to the cluster, and may find nobody who does", f.restarts())
		}
		if f.locksOut() {
			return breaks(lockedOut)
		}
		return holds("once everything is healed all quorums can be reached again")
	case checkers.Tested:
		return holds("a run that tested nothing proves nothing")
	}
	if x, known := s.weaker(claim, f); known {
		return x
	}
	return breaks("nothing is known of the claim %q", claim)
}

// forgets says whether acknowledged records can be gone after a restart, of the process or
// of its engine.
func (s Setting) forgets(f Faults) bool { return !s.Fsync && (f.Kill || f.DiskFails) }

// restarts says what happens to a node that forgets.
func (f Faults) restarts() string {
	if f.Kill {
		return "that dies"
	}
	return "whose disk fails"
}

// repairs says whether what one disk has spoiled can be had from the others: a
// replica asks N-W+1 others for the record, or a majority that does without it
// (store/replica/damage.go). Until then, or for ever, it refuses.
func (s Setting) repairs() bool {
	if s.Agreed {
		return s.N > 2
	}
	return s.W > 1
}

// disbands says whether nodes can forget who the members are.
func (s Setting) disbands(f Faults) bool { return s.forgets(f) && (f.members() || s.Collects) }

// loses says whether all copies of an acknowledged record can be gone: one disk is
// lost, and perhaps another one has spoiled it.
func (s Setting) loses(f Faults) bool { return f.DiskLost && (s.W == 1 || s.W == 2 && f.Bitflip) }

func (s Setting) lost(write string) string {
	if s.W == 1 {
		return write + " may be on one disk only, and is gone with it"
	}
	return write + " may be on two disks only, of which one is lost and the other has spoiled it"
}

func (s Setting) linearizable(f Faults) subject.Expectation {
	switch {
	case s.Causal:
		return breaks("writes that have not seen each other both stay, so that a read sees several values, and a register has one")
	case !s.overlap():
		return breaks("R+W = %d does not exceed N = %d: a read may ask only replicas that the last write has not reached", s.R+s.W, s.N)
	case s.forgets(f):
		return breaks("without fsync a replica %s forgets what it acknowledged, and the quorums no longer overlap", f.restarts())
	case s.loses(f):
		return breaks("%s", s.lost("an acknowledged write"))
	case s.sloppy():
		return breaks("other nodes stand in for replicas that do not answer in time, so quorums need not share a node, although R+W = %d exceeds N = %d", s.R+s.W, s.N)
	case s.Agreed:
		return holds("a change is made to the value that a majority agreed on last, and promises and values are durable (CASPaxos)")
	case !s.Logical && f.Clock:
		return breaks("a clock that is wrong gives a later write the lower stamp: it is acknowledged and lost")
	case s.WriteBack:
		if s.Logical {
			return holds("quorums overlap, stamps come from a quorum, and a value once read is at W replicas before it is returned (ABD)")
		}
		return holds("quorums overlap, reads write back, and without clock faults stamps follow real time")
	case s.R == s.N && f.members():
		return breaks("a read may see a write that failed at the one replica that has it, and that is about to be none")
	case s.R == s.N:
		return holds("each read asks all replicas, so a value once seen is seen by every later read")
	}
	return breaks("a write in flight is at some replicas only: one read sees it, a later one does not (new/old inversion)")
}

func (s Setting) freshReads(f Faults) subject.Expectation {
	switch {
	case !s.overlap():
		return breaks("R+W = %d does not exceed N = %d: a read may miss every replica that has the last completed write", s.R+s.W, s.N)
	case s.forgets(f):
		return breaks("without fsync a replica %s forgets what it acknowledged", f.restarts())
	case s.loses(f):
		return breaks("%s", s.lost("a completed write"))
	case s.sloppy():
		return breaks("other nodes stand in for replicas that do not answer in time, so a read may miss every node that has the last completed write")
	case s.Agreed:
		return holds("two majorities share a replica, and the highest ballot wins")
	case s.Causal:
		return holds("every read quorum meets every write quorum, and a read puts together what its replicas have: the write, or one whose client had seen it")
	case !s.Logical && f.Clock:
		return breaks("a completed write with a stamp from a slow clock loses to an older one with a stamp from a fast clock")
	}
	return holds("every read quorum meets every write quorum, and the highest stamp wins")
}

func (s Setting) noLostWrites(f Faults) subject.Expectation {
	switch {
	case s.forgets(f):
		return breaks("without fsync a replica %s forgets what it acknowledged", f.restarts())
	case s.loses(f):
		return breaks("%s", s.lost("an acknowledged write"))
	case f.Bitflip && !s.repairs():
		return breaks("a damaged copy may be the only one of what was acknowledged")
	case s.Agreed:
		return holds("an acknowledged change is durable at a majority, and later ones are made on top of it")
	case s.Causal:
		return holds("an acknowledged write is durable at W replicas, no clock and no stamp decides, and only a write whose client had seen it replaces it")
	case !s.Logical && f.Clock:
		return breaks("last writer wins by clock: a write acknowledged by a node whose clock is behind is overruled by an older one")
	case s.Logical && !s.overlap():
		return breaks("the stamp is one above what R replicas know, which may be below that of a completed write")
	}
	if s.sloppy() {
		if s.Logical {
			return breaks("the stamp is one above what R nodes know, which need not be those that have the last completed write")
		}
		return holds("an acknowledged write is durable at W nodes, none of which lets go of it before all replicas have it, and only a newer stamp replaces it")
	}
	return holds("an acknowledged write is durable at W replicas, and only a newer stamp replaces it")
}

func (s Setting) converges(f Faults) subject.Expectation {
	remedy := "there is no anti-entropy and no hint to tell it later"
	switch {
	case s.sloppy():
		remedy = "a hint for it was left only if the coordinator reached a fallback"
	case s.ReadRepair:
		remedy = "read repair tells it only if somebody reads the key"
	}
	switch {
	case s.disbands(f):
		return breaks("without fsync a node %s forgets who belongs to the cluster, and what it has nobody may ask for", f.restarts())
	case s.N == 1:
		return holds("there is one replica, and nobody it could differ from")
	case f.locksOut():
		return breaks(lockedOut)
	case f.Bitflip && (!s.repairs() || s.loses(f)):
		return breaks("no peer can tell what a damaged record was, and its replica refuses it for good")
	case f.Bitflip && !s.Scrub:
		return breaks("a damaged record is repaired when it is read, and nobody need read it")
	case s.AntiEntropy:
		return holds("replicas compare their records in pairs, and what one has missed it gets from the others")
	case f.Kill:
		return breaks("a replica that was down missed writes, and %s", remedy)
	case f.DiskFails:
		return breaks("a replica whose disk failed missed writes, and %s", remedy)
	case f.Partition:
		return breaks("a replica that was cut off missed writes, and %s", remedy)
	case f.members():
		return breaks("a node that is new to a key is told of it only as far as W = %d replicas must have it, and %s", s.W, remedy)
	case s.Collects:
		return breaks("a new epoch ends the sending of writes that are acknowledged, and %s", remedy)
	case f.Pause:
		return breaks("a replica that was paused missed the writes that its buffers had no room for, and %s", remedy)
	case f.Link:
		return breaks("a replica behind a bad link missed writes, and %s", remedy)
	case f.Timers:
		return breaks("a coordinator whose time is over too early no longer sends, and %s", remedy)
	case f.SlowDisk && s.Causal:
		return breaks("a write is sent on once one replica has synced it, which may be after its time is over, and %s", remedy)
	}
	if s.Agreed {
		return breaks("a change that met a rival and ran out of time stays at a minority, and there is no anti-entropy")
	}
	return holds("every write is sent to all replicas, and nothing keeps it from arriving")
}

func (s Setting) available(f Faults) subject.Expectation {
	switch {
	case f.Kill:
		return breaks("the clients of a node that is down are not served until it is back")
	case f.Replace:
		return breaks("the clients of a node that is replaced are refused until they go to another")
	case f.Leave:
		return breaks("the clients of a node that has left are refused until they go to another")
	case f.Pause:
		return breaks("the clients of a paused node wait for ever")
	case f.Clients:
		return breaks("a client that does not reach its node in time is not served")
	case f.Partition && f.Join:
		return breaks("while a node joins, quorums of the replicas before and after are needed, and a side may lack one of them")
	case f.Partition && max(s.R, s.W) > 1 && s.sloppy():
		return breaks("a side with fewer than %d nodes cannot serve", max(s.R, s.W))
	case f.Partition && max(s.R, s.W) > 1:
		return breaks("a side with fewer than %d replicas cannot serve", max(s.R, s.W))
	case f.DiskFails:
		return breaks("a replica whose disk fails or is full stores nothing, and too few may be left that do")
	case f.SlowDisk:
		return breaks("a request may be over before enough disks have written what it needs")
	case f.Link:
		return breaks("a request may be over before enough answers have come over bad links")
	case f.Timers:
		return breaks("a coordinator whose timers are ahead gives requests up before their time")
	case f.Bitflip && max(s.R, s.W) > s.N-1 && !s.sloppy():
		return breaks("a replica that has lost a record refuses until it is repaired, and all %d are needed", s.N)
	case s.Agreed:
		return breaks("nodes that change one key at a time undo each other's ballots, and nothing bounds for how long")
	case f.Partition && s.sloppy() && s.Causal:
		return breaks("a write needs one of the key's replicas, and a coordinator may be cut off from all %d", s.N)
	case f.Partition && s.sloppy():
		return holds("one node is enough, whichever it is, and each coordinator is one itself")
	case f.Partition && s.Nodes > s.N:
		return breaks("one replica is enough, but a coordinator that is none may be cut off from all %d", s.N)
	case f.Partition:
		return holds("one replica is enough, and each coordinator is one itself")
	}
	return holds("all replicas can be reached")
}
