package sut

import (
	"time"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/simstore"
	"github.com/assay-chaos/assay/store/replica"
	"github.com/assay-chaos/assay/store/theory"
)

// Profile is a setting of the reference store that people use, with what they
// claim for it. The fields can be changed, and are checked by Validate.
type Profile struct {
	Name    string
	N, R, W int
	// Protocol is how replicas come to hold one value; with CASPaxos neither
	// Stamps nor WriteBack mean anything.
	Protocol replica.Protocol
	Stamps   replica.Stamps
	// WriteBack: a read stores what it is about to answer at W replicas.
	WriteBack bool
	// ReadRepair is what a read does for stale replicas after its answer.
	ReadRepair replica.ReadRepair
	// Sloppy: other nodes stand in for replicas that do not answer. It means
	// something on more than N nodes; Spare is how many more it should have.
	Sloppy bool
	Spare  int
	// AntiEntropy is how often a node compares its records with a peer; 0:
	// never.
	AntiEntropy time.Duration
	// Scrub is how many of its records a node reads in a second to find damaged
	// ones; 0: none.
	Scrub int
	// Gossip is how often the nodes tell each other who is alive and who belongs
	// to the cluster; 0: never, and the members do not change.
	Gossip time.Duration
	// Collect is the time between two collections of tombstones; 0: they are kept.
	Collect time.Duration
	// Fsync: nothing is acknowledged before it is durable. Otherwise the
	// operating system writes back when it likes.
	Fsync bool
	// Claim is what people say of it, which may be wrong.
	Claim string
	// Timeout is how long a node works on a request. It should be shorter
	// than the clients', so that they hear what is known of the outcome.
	// Retry is when a node sends a message again that was not answered.
	Timeout, Retry time.Duration

	private simstore.Private
}

// Profiles gives all profiles for three nodes, the weakest first.
func Profiles() (all []Profile) {
	return xslices.Map(simstore.Profiles(), profileOf)
}

// ProfileByName gives one of Profiles.
func ProfileByName(name string) (Profile, error) {
	p, err := simstore.ProfileByName(name)
	return profileOf(p), err
}

// For fits the profile to n replicas of a key: R and W keep their meaning (one,
// a majority, all). The cluster has at least that many nodes; with exactly as
// many every node holds every key. Set R or W afterwards to override them.
func (p Profile) For(n int) Profile { return profileOf(p.simulated().For(n)) }

// Nodes is the smallest cluster that the profile can show on what is claimed for
// it.
func (p Profile) Nodes() int { return p.simulated().Nodes() }

// Logical says that versions are stamped with logical counters, not clocks.
func (p Profile) Logical() bool { return p.simulated().Logical() }

// Causal says that a key can have several values, see [replica.Causal].
func (p Profile) Causal() bool { return p.simulated().Causal() }

// Agreed says that each change is agreed by a majority, see [replica.CASPaxos].
func (p Profile) Agreed() bool { return p.simulated().Agreed() }

// Theory is what has to be known of the profile, on that many nodes, to say what it
// promises.
func (p Profile) Theory(nodes int) theory.Setting { return p.simulated().Theory(nodes) }

// Validate says what is wrong with the profile for a cluster of that many
// nodes, and what would be right.
func (p Profile) Validate(nodes int) error { return p.simulated().Validate(nodes) }

// simulated converts a profile to the type that implements it. Profile cannot be an alias of that type,
// because Configure needs the storage engine, and because go doc would hide its fields.
func (p Profile) simulated() simstore.Profile {
	return simstore.Profile{
		Name:        p.Name,
		N:           p.N,
		R:           p.R,
		W:           p.W,
		Protocol:    p.Protocol,
		Stamps:      p.Stamps,
		WriteBack:   p.WriteBack,
		ReadRepair:  p.ReadRepair,
		Sloppy:      p.Sloppy,
		Spare:       p.Spare,
		AntiEntropy: p.AntiEntropy,
		Scrub:       p.Scrub,
		Gossip:      p.Gossip,
		Collect:     p.Collect,
		Fsync:       p.Fsync,
		Claim:       p.Claim,
		Timeout:     p.Timeout,
		Retry:       p.Retry,
		Private:     p.private,
	}
}

// profileOf is the inverse of [Profile.simulated].
func profileOf(p simstore.Profile) Profile {
	return Profile{
		Name:        p.Name,
		N:           p.N,
		R:           p.R,
		W:           p.W,
		Protocol:    p.Protocol,
		Stamps:      p.Stamps,
		WriteBack:   p.WriteBack,
		ReadRepair:  p.ReadRepair,
		Sloppy:      p.Sloppy,
		Spare:       p.Spare,
		AntiEntropy: p.AntiEntropy,
		Scrub:       p.Scrub,
		Gossip:      p.Gossip,
		Collect:     p.Collect,
		Fsync:       p.Fsync,
		Claim:       p.Claim,
		Timeout:     p.Timeout,
		Retry:       p.Retry,
		private:     p.Private,
	}
}
