package simstore

import (
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/store/replica"
)

// Profile is a setting of the reference store. The Profile of store/sut has the same fields, and
// documents them.
type Profile struct {
	Name           string
	N, R, W        int
	Protocol       replica.Protocol
	Stamps         replica.Stamps
	WriteBack      bool
	ReadRepair     replica.ReadRepair
	Sloppy         bool
	Spare          int
	AntiEntropy    time.Duration
	Scrub          int
	Gossip         time.Duration
	Collect        time.Duration
	Fsync          bool
	Claim          string
	Timeout, Retry time.Duration

	Private
}

// Private is the part of a profile that users cannot set. It is exported only so that store/sut can
// carry it.
type Private struct {
	read, write quorum // how R and W follow from N

	// See variations.go. With weakDefaults the nodes have R = W = 1, so that every promise rests on
	// what requests bring.
	requestQuorums, weakDefaults, unevenQuorums bool
	largeValues, binaryValues, emptyValues      bool
	keyspaces, binaryKeys, mixedContexts        bool
	// failingDisks: the run has disk errors, so simulated nodes rewrite their logs when they start.
	failingDisks bool
}

// quorum is a number of replicas that depends on how many there are.
type quorum uint8

const (
	fixed quorum = iota // as the field says
	one
	majority
	all
)

// of gives the size of the quorum among n replicas.
func (q quorum) of(n, fixedSize int) int {
	switch q {
	case one:
		return 1
	case majority:
		return n/2 + 1
	case all:
		return n
	}
	return fixedSize
}

// antiEntropy is often enough that replicas agree within a second, and costs a
// small message for each node when they do.
const antiEntropy = 200 * time.Millisecond

// scrub is often enough that damage is found within a second or two, with the
// hundreds of keys that a simulated run has.
const scrub = 1000

var profiles = []Profile{
	{Name: "read-repair-only", Private: Private{read: one, write: one},
		Stamps: replica.WallClock, ReadRepair: replica.ReadRepairAsync, Fsync: true,
		Claim: "eventually consistent: reads repair"},
	{Name: "one-one", Private: Private{read: one, write: one},
		Stamps: replica.WallClock, AntiEntropy: antiEntropy, Fsync: true,
		Claim: "fast, and eventually consistent"},
	{Name: "read-one-write-all", Private: Private{read: one, write: all},
		Stamps: replica.Logical, AntiEntropy: antiEntropy, Fsync: true,
		Claim: "fast reads, strong consistency"},
	{Name: "write-one-read-all", Private: Private{read: all, write: one},
		Stamps: replica.Logical, AntiEntropy: antiEntropy, Fsync: true,
		Claim: "fast writes, strong reads"},
	{Name: "majority-lww", Private: Private{read: majority, write: majority},
		Stamps: replica.WallClock, AntiEntropy: antiEntropy, Fsync: true,
		Claim: "R+W>N, therefore strongly consistent"},
	{Name: "majority-lww-writeback", Private: Private{read: majority, write: majority},
		Stamps: replica.WallClock, WriteBack: true, AntiEntropy: antiEntropy, Fsync: true,
		Claim: "linearizable: quorums overlap and reads repair"},
	{Name: "sloppy-majority", Private: Private{read: majority, write: majority},
		Stamps: replica.WallClock, Sloppy: true, Spare: 2, AntiEntropy: antiEntropy, Fsync: true,
		Claim: "always writeable, and still R+W>N"},
	{Name: "causal-siblings", Private: Private{read: majority, write: majority},
		Stamps: replica.Causal, AntiEntropy: antiEntropy, Fsync: true,
		Claim: "no acknowledged write is lost: concurrent ones stay as siblings"},
	{Name: "majority-query-tag", Private: Private{read: majority, write: majority},
		Stamps: replica.Logical, AntiEntropy: antiEntropy, Fsync: true,
		Claim: "linearizable: no clocks, and quorums overlap"},
	{Name: "abd", Private: Private{read: majority, write: majority},
		Stamps: replica.Logical, WriteBack: true, AntiEntropy: antiEntropy, Fsync: true,
		Claim: "a linearizable register under crash, pause, any partition, any clock"},
	{Name: "abd-nofsync", Private: Private{read: majority, write: majority},
		Stamps: replica.Logical, WriteBack: true, AntiEntropy: antiEntropy,
		Claim: "replication makes fsync unnecessary"},
	{Name: "caspaxos", Private: Private{read: majority, write: majority},
		Protocol: replica.CASPaxos, Stamps: replica.Logical, Fsync: true,
		Claim: "a linearizable register with compare-and-set under crash, pause, any partition, any clock"},
}

// Profiles gives all profiles for three nodes, the weakest first.
func Profiles() []Profile {
	out := make([]Profile, len(profiles))
	for i, p := range profiles {
		p.Timeout, p.Retry = 500*time.Millisecond, 50*time.Millisecond
		p.Scrub = scrub
		out[i] = p.For(3)
	}
	return out
}

// ProfileByName gives one of Profiles.
func ProfileByName(name string) (Profile, error) {
	var names []string
	for _, p := range Profiles() {
		if p.Name == name {
			return p, nil
		}
		names = append(names, p.Name)
	}
	return Profile{}, textfmt.Unknown("setting", name, names)
}

// For fits the profile to n replicas of a key: R and W keep their meaning (one,
// a majority, all). The cluster has at least that many nodes; with exactly as
// many every node holds every key. Set R or W afterwards to override them.
func (p Profile) For(n int) Profile {
	p.N = n
	p.R, p.W = p.read.of(n, p.R), p.write.of(n, p.W)
	return p
}

// Nodes is the smallest cluster that the profile can show on what is claimed for
// it.
func (p Profile) Nodes() int { return p.N + p.Spare }

// Logical says that versions are stamped with logical counters, not clocks.
func (p Profile) Logical() bool { return p.Stamps == replica.Logical }

// Causal says that a key can have several values, see [replica.Causal].
func (p Profile) Causal() bool { return p.Stamps == replica.Causal }

// Agreed says that each change is agreed by a majority, see [replica.CASPaxos].
func (p Profile) Agreed() bool { return p.Protocol == replica.CASPaxos }
