package simstore

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/store/replica"
	"github.com/assay-chaos/assay/store/theory"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// Name is what the reference store is called as a subject.
const Name = "assay-store"

// shows are the workloads that a profile is there to show.
var shows = map[string][]string{
	"one-one": {"feed"},
	"abd":     {"balance"},
	"caspaxos": {"set", "counter", "append", "bank", "lock", "lock-fenced",
		"queue", "stack", "priority-queue", "multiset", "log", "unique-ids", "semaphore", "max-register"},
	"causal-siblings": {"siblings"},
}

// docs say how the profiles work, for a reader who has only the table of a matrix.
var docs = map[string]string{
	"read-repair-only":       "the latest wall-clock time wins; only reads repair replicas",
	"one-one":                "the latest wall-clock time wins; replicas sync in the background",
	"read-one-write-all":     "logical versions; by default, a write waits for every replica",
	"write-one-read-all":     "logical versions; by default, a read waits for every replica",
	"majority-lww":           "the last writer by wall-clock time wins",
	"majority-lww-writeback": "majority-lww, and a read writes its value back before it returns",
	"sloppy-majority":        "majority-lww, and other nodes stand in for unreachable replicas",
	"causal-siblings":        "version vectors; concurrent writes are all kept",
	"majority-query-tag":     "logical versions: a write first asks R replicas for the highest",
	"abd":                    "logical versions, and a read writes its value back before it returns",
	"abd-nofsync":            "abd, but a write is acknowledged before it is on disk",
	"caspaxos":               "a majority agrees on each change; nothing repairs replicas",
}

// Subject returns the reference store, with its profiles as settings. It runs only in the sim world.
func Subject() *subject.Subject {
	return SubjectOf(func(p Profile) harness.System { return New(p) })
}

// SubjectOf is like [Subject], but calls newSystem for the system of each run.
func SubjectOf(newSystem func(Profile) harness.System) *subject.Subject {
	s := &subject.Subject{Name: Name, Doc: "the reference quorum store, with configurable N, R, W, stamps, repair and durability",
		Deletes: true,
		Grid:    "majority-query-tag"} // it promises nothing of R and W by itself: no clocks, no write-back
	for _, w := range workloads.All() {
		if !w.NeedsTxn && !w.NeedsWatch {
			s.Workloads = append(s.Workloads, w.Name)
		}
	}
	for _, v := range variations {
		s.Variations = append(s.Variations, subject.Variation{Name: v.name, Doc: v.doc, Rare: slices.Contains(rareVariations, v.name)})
	}

	for _, p := range Profiles() {
		set := subject.Setting{
			Name: p.Name, Doc: docs[p.Name], Says: p.Claim, Shows: shows[p.Name],
			Deploy: func(d subject.Deployment) subject.Deployed { return deploy(p, d, newSystem) },
		}
		switch {
		case p.Agreed():
			set.Workload = "cas-register"
		case p.Causal():
			set.Workload = "siblings"
		}
		s.Settings = append(s.Settings, set)
	}
	return s
}

// deploy fits a profile to a run.
func deploy(p Profile, d subject.Deployment, newSystem func(Profile) harness.System) subject.Deployed {
	p = p.For(cmp.Or(d.N, d.Nodes))
	// The store gives up before its clients do, so that they hear what is known of the
	// outcome, and has sent everything again by then.
	p.Timeout = d.OpTimeout / 2
	p.Retry = p.Timeout / 10
	if slices.ContainsFunc(d.Faults, nemesis.Spec.Reconfigures) {
		// Often enough that the dead are known to be dead while a fault is in force.
		// Without need for it runs are as they would be without.
		p.Gossip = p.Timeout / 5
	}
	p.failingDisks = slices.ContainsFunc(d.Faults, func(f nemesis.Spec) bool { return f.Variant != "" && f.Traits().Any(harness.FailsDisk) })

	usual := p.Theory(d.Nodes) // people speak of the profile, and not of other quorums
	p.R = cmp.Or(d.R, p.R)
	p.W = cmp.Or(d.W, p.W)
	unvaried := p.vary(d)

	faults := theory.FaultsOf(d.Faults)
	set := p.Theory(d.Nodes)
	set.Engine = d.Programs
	set.Timeout = p.Timeout
	set.RoundTrip = d.RoundTrip
	if d.Workload != nil {
		set.Use = d.Workload.UseOf(p.Agreed())
		usual.Use = set.Use
	}

	out := subject.Deployed{
		System: newSystem(p),
		N:      p.N, R: p.R, W: p.W,
		Nodes:          p.Nodes(),
		CAS:            p.Agreed(),
		Partial:        !p.Agreed() && !p.requestQuorums,
		Survives:       new(set.Survives()),
		CoversDiskLoss: true,
		Claimed:        theory.Claimed(usual),
		Expect:         func(c checkers.Claim) subject.Expectation { return theory.Expect(set, c, faults) },
		Measured: func(c checkers.Claim) (string, subject.Rate) {
			key := theory.RateKey(set, c, d.Faults)
			return key, theory.Measured(key)
		},
		Wrong: cmp.Or(p.Validate(d.Nodes), replaceable(d), checkRoundTrip(d)),
		Unfit: errors.Join(p.does(d), p.feels(d), unvaried),

		// The store has no elections and starts at once.
		RecoverWithin: max(5*d.OpTimeout, time.Second),
		StartTimeout:  30 * time.Second,
	}
	out.SideReads, out.SideWrites, out.SideMayRead = set.Sides()
	if d.Workload != nil { // people expect of a quorum store whatever they build on it
		aimed := slices.DeleteFunc(out.Claimed, func(c checkers.Claim) bool { return !d.Workload.AimsAt(c) })
		out.Claimed = checkers.SortClaims(slices.Concat(aimed, d.Workload.Claims))
	}
	if d.Programs { // whole programs share their machine with others
		out.RecoverWithin = max(out.RecoverWithin, 5*time.Second)
		out.StartTimeout = time.Minute
	}
	return out
}

// Theory is what has to be known of the profile, on that many nodes, to say what it
// promises.
func (p Profile) Theory(nodes int) theory.Setting {
	return theory.Setting{
		Nodes: nodes, N: p.N, R: p.R, W: p.W, Agreed: p.Agreed(), Logical: p.Logical(), WriteBack: p.WriteBack, Fsync: p.Fsync,
		Causal: p.Causal(), AntiEntropy: p.AntiEntropy > 0, ReadRepair: p.ReadRepair != replica.ReadRepairOff,
		Scrub: p.Scrub > 0, Sloppy: p.Sloppy, Collects: p.Collect > 0, RequestQuorums: p.requestQuorums,
	}
}

// does says whether the profile can do the workload, and what to take instead.
func (p Profile) does(d subject.Deployment) error {
	w := d.Workload
	switch {
	case w == nil:
		return nil
	case p.Causal() != (w.Name == "siblings"):
		return fmt.Errorf("workload %s does not match the setting %s: keys have several values only with the causal-siblings setting, and only the siblings workload reads them all", w.Name, p.Name)
	case w.NeedsCAS && !p.Agreed():
		return fmt.Errorf("workload %s needs compare-and-set, which the setting %s does not support: use --setting caspaxos, or the register workload", w.Name, p.Name)
	case w.UseOf(p.Agreed()).SeveralKeys() && p.N != d.Nodes:
		return fmt.Errorf("workload %s with the setting %s compares several keys at each node, so every node must hold all keys: use --n %d, or %d nodes", w.Name, p.Name, d.Nodes, p.N)
	}
	return nil
}

// feels refuses a fault that the profile cannot feel: its run could never be decided.
func (p Profile) feels(d subject.Deployment) error {
	for _, f := range d.Faults {
		// An entry without a variant is refused only if it has no other variant to draw.
		onSyncs := func(f nemesis.Spec) bool { return f.Traits().Any(harness.OnSyncs) }
		if !p.Fsync && onSyncs(f) && !slices.ContainsFunc(f.Variants(), func(v nemesis.Spec) bool { return !onSyncs(v) }) {
			return fmt.Errorf("the setting %s never syncs: remove %s from --nemesis, or use a setting with fsync, such as --setting abd", p.Name, f.Told())
		}
	}
	return nil
}

// replaceable refuses to lose a node without which the members cannot be changed.
func replaceable(d subject.Deployment) error {
	if d.Nodes < 3 && slices.ContainsFunc(d.Faults, nemesis.Spec.LosesDisk) {
		return fmt.Errorf("with 1 of %d nodes lost, no majority is left to agree on its replacement: use --nodes 3, or replace:live", d.Nodes)
	}
	return nil
}

// checkRoundTrip refuses a timeout in half of which the store could not complete its rounds between zones.
func checkRoundTrip(d subject.Deployment) error {
	if least := 10 * d.RoundTrip; d.OpTimeout < least {
		return fmt.Errorf("--op-timeout %v is too short for this store in these zones: use at least %v",
			d.OpTimeout, least)
	}
	return nil
}
