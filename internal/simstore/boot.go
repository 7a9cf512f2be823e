package simstore

import (
	"fmt"

	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/store/replica"
)

// Validate returns an error if the profile does not fit a cluster of that many nodes.
func (p Profile) Validate(nodes int) error {
	p.weakDefaults = false // R and W have to be right wherever they are given
	core := p.Core(0, nodes)
	if err := core.Validate(); err != nil {
		return fmt.Errorf("setting %s: %w", p.Name, err)
	}
	if nodes < p.Nodes() {
		return fmt.Errorf("setting %s: with %d replicas per key on %d nodes, no node is left as a fallback: use %d nodes, or fewer replicas", p.Name, p.N, nodes, p.Nodes())
	}
	return nil
}

// Core returns the configuration of a node's protocol core, without addresses. The nodes of every
// world get their settings here.
func (p Profile) Core(id, nodes int) replica.Config {
	core := replica.Config{
		ID:    replica.NodeID(id),
		Nodes: nodes,
		Join:  id >= nodes, // a spare
		Rules: replica.Rules{
			N: p.N, R: p.R, W: p.W,
			Protocol:   p.Protocol,
			Stamps:     p.Stamps,
			WriteBack:  p.WriteBack,
			ReadRepair: p.ReadRepair,
			Sloppy:     p.Sloppy,
		},
		AntiEntropy: p.AntiEntropy,
		Scrub:       p.Scrub,
		Gossip:      p.Gossip,
		Collect:     p.Collect,
		Timeout:     p.Timeout,
		Retry:       p.Retry,
	}

	if p.weakDefaults {
		core.R = 1
		core.W = 1
	}
	if p.keyspaces {
		moveToKeyspaces(&core)
	}
	return core
}

// moveToKeyspaces gives the rules of a configuration to the keyspaces in use, and rules that promise
// nothing to all other keys. The outer keyspace comes first, because the core needs them sorted.
func moveToKeyspaces(core *replica.Config) {
	weak := replica.Rules{N: min(core.N, 2), R: 1, W: 1, Protocol: replica.Quorum, Stamps: replica.WallClock}
	core.Keyspaces = []replica.Keyspace{{Prefix: outerKeyspace, Rules: weak}}
	for _, prefix := range keyspaces {
		core.Keyspaces = append(core.Keyspaces, replica.Keyspace{Prefix: prefix, Rules: core.Rules})
	}

	if core.Protocol == replica.CASPaxos { // anti-entropy must skip the keyspaces
		core.AntiEntropy = antiEntropy
	}
	core.Rules = weak
}

// Boot starts a node with what survived on its disk.
func (s *System) Boot(h sim.Host) (sim.Node, error) {
	if !s.profile.Fsync {
		forgetUnwritten(h.Disk())
	}
	log, cut, err := openLog(h.Disk())
	if err != nil {
		return nil, err
	}

	// A stamp must never be used twice, so the number of this start has to
	// be durable before the node does anything, even without fsync. If the
	// node dies before that, it has done nothing under this number.
	boot := log.boot + 1
	rewrites := s.profile.failingDisks && log.size > 0
	if !rewrites {
		if err := log.start(); err != nil {
			return nil, err
		}
		h.Disk().Sync(bootToken)
	}

	var storage replica.Storage = log
	if s.profile.failingDisks {
		storage = fallibleLog{log}
	}
	core, err := replica.New(s.profile.Core(h.ID(), h.Nodes()), boot, storage)
	if err != nil {
		return nil, fmt.Errorf("setting %s: %w", s.profile.Name, err)
	}

	if cut > 0 {
		h.Mark("torn-record-recovered")
	}
	h.Logf("boot %d: %d keys, %d bytes of a torn write truncated", boot, len(log.newest), cut)

	n := &node{host: h, disk: h.Disk(), log: log, core: core, fsync: s.profile.Fsync, shared: h.Shared()}
	if rewrites {
		n.copyLog()
	}
	return n, nil
}
