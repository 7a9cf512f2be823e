//go:build !wasip1

package sut

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/base/prebuilt"
	storenode "github.com/assay-chaos/assay/store/node"
	"github.com/assay-chaos/assay/store/replica"
)

// This file is how nodes are configured and started, in each world. A program of clients
// alone has none of it, and no storage engine.

var (
	_ sim.System       = (*System)(nil)
	_ sim.Describer    = (*System)(nil)
	_ sim.Replicator   = (*System)(nil)
	_ sim.Fallible     = (*System)(nil)
	_ sim.FallibleNode = (*node)(nil)
	_ docker.System    = (*System)(nil)
)

// Validate says what is wrong with the profile for a cluster of that many
// nodes, and what would be right.
func (p Profile) Validate(nodes int) error {
	p.weakDefaults = false // R and W have to be right wherever they are given
	cfg, _ := p.simulated(0, nodes)
	if err := cfg.Validate(); err != nil {
		return fmt.Errorf("setting %s: %w", p.Name, err)
	}
	if nodes < p.Nodes() {
		return fmt.Errorf("setting %s: with %d replicas per key on %d nodes, no node is left as a fallback: use %d nodes, or fewer replicas", p.Name, p.N, nodes, p.Nodes())
	}
	return nil
}

// Configure makes cfg a node of a cluster with the profile. Every world's nodes get
// their settings here.
func (p Profile) Configure(cfg *storenode.Config) {
	cfg.N, cfg.R, cfg.W = p.N, p.R, p.W
	if p.weakDefaults {
		cfg.R, cfg.W = 1, 1
	}
	cfg.Protocol, cfg.Stamps, cfg.WriteBack = p.Protocol, p.Stamps, p.WriteBack
	cfg.ReadRepair, cfg.AntiEntropy, cfg.Sloppy = p.ReadRepair, p.AntiEntropy, p.Sloppy
	cfg.Scrub, cfg.Gossip, cfg.Collect, cfg.Fsync = p.Scrub, p.Gossip, p.Collect, p.Fsync
	cfg.Timeout, cfg.Retry = p.Timeout, p.Retry
	if p.keyspaces {
		moveToKeyspaces(cfg)
	}
}

// moveToKeyspaces gives the rules of a configuration to the keyspaces in use, and rules that promise
// nothing to all other keys.
func moveToKeyspaces(cfg *storenode.Config) {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	cfg.RegisterFlags(flags)
	var rules []string
	for _, name := range []string{"protocol", "n", "r", "w", "stamps", "write-back", "read-repair", "sloppy"} {
		rules = append(rules, name+"="+flags.Lookup(name).Value.String())
	}
	cfg.Keyspaces = []storenode.Keyspace{{Prefix: outerKeyspace}}
	for _, prefix := range keyspaces {
		cfg.Keyspaces = append(cfg.Keyspaces, storenode.Keyspace{Prefix: prefix, Rules: strings.Join(rules, " ")})
	}
	if cfg.Protocol == replica.CASPaxos { // it must skip the keyspaces
		cfg.AntiEntropy = antiEntropy
	}
	cfg.N, cfg.R, cfg.W = min(cfg.N, 2), 1, 1
	cfg.Protocol, cfg.Stamps, cfg.WriteBack = replica.Quorum, replica.WallClock, false
	cfg.ReadRepair, cfg.Sloppy = replica.ReadRepairOff, false
}

// simulated is the protocol core's configuration at a node without addresses, and
// whether the node waits for its disk.
func (p Profile) simulated(id, nodes int) (core replica.Config, fsync bool) {
	cfg := storenode.DefaultConfig()
	p.Configure(&cfg)
	core = cfg.Core()
	core.ID, core.Nodes = replica.NodeID(id), nodes
	core.Join = id >= nodes // a spare
	return core, cfg.Fsync
}

// Boot starts a node with what survived on its disk.
func (s *System) Boot(h sim.Host) (sim.Node, error) {
	cfg, fsync := s.profile.simulated(h.ID(), h.Nodes())
	if !fsync {
		forgetUnwritten(h.Disk())
	}
	log, cut, err := openLog(h.Disk())
	if err != nil {
		return nil, err
	}
	// A stamp must never be used twice, so the number of this start has to
	// be durable before the node does anything, even without fsync. If the
	// node dies before that, it has done nothing under this number.
	boot, rewrites := log.boot+1, s.profile.failingDisks && log.size > 0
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
	core, err := replica.New(cfg, boot, storage)
	if err != nil {
		return nil, fmt.Errorf("setting %s: %w", s.profile.Name, err)
	}
	if cut > 0 {
		h.Mark("torn-record-recovered")
	}
	h.Logf("boot %d: %d keys, %d bytes of a torn write truncated", boot, len(log.newest), cut)
	n := &node{host: h, disk: h.Disk(), log: log, core: core, fsync: fsync, shared: h.Shared()}
	if rewrites {
		n.copyLog()
	}
	return n, nil
}

// What a node's container looks like.
const (
	nodePackage = prebuilt.Node
	nodePath    = "/assay-node"
	nodeData    = "/data"
)

// Image is the program of a node and nothing else: the running program, if
// [System.RunSelf] says that it can be one and it is static, or else assay-node,
// which needs the go command to be built. A release binary uses its embedded assay-node.
func (s *System) Image(ctx context.Context, arch string) (docker.Image, error) {
	image := func(program []byte, args ...string) docker.Image {
		return docker.Image{
			Files:      []docker.File{{Path: nodePath, Mode: fs.FileMode(0o755), Data: program}},
			Entrypoint: append([]string{nodePath}, args...),
		}
	}
	var selfErr error
	if s.self != nil && !docker.WantsUndoLog(ctx) && !prebuilt.Has(nodePackage, arch) {
		self, err := docker.SelfBinary(arch)
		if err == nil {
			return image(self, s.self...), nil
		}
		selfErr = fmt.Errorf("this program cannot run as a node: %w", err)
	}
	program, err := docker.GoBinary(ctx, nodePackage, arch)
	if err != nil {
		return docker.Image{}, fmt.Errorf("the reference store's image: %w", errors.Join(selfErr, err))
	}
	return image(program), nil
}

// Program is what the nodes are built from in the world of programs.
func (s *System) Program() program.Program { return program.Program{Package: nodePackage} }

// Clients is the program of the clients there.
func (s *System) Clients() program.Program {
	return program.Program{Package: "github.com/assay-chaos/assay/store/sut/assay-clients"}
}

// Container runs one node with the profile. A node whose configuration is wrong
// ends at once, and its log says why; [Profile.Validate] tells earlier.
func (s *System) Container(id int, peers []docker.Peer) docker.Container {
	cfg := s.nodeConfig(id, peers)
	return docker.Container{Cmd: cfg.Args(), Ports: []int{clientPort}, DataDir: nodeData}
}

func (s *System) nodeConfig(id int, peers []docker.Peer) storenode.Config {
	cfg := storenode.DefaultConfig()
	s.profile.Configure(&cfg)
	cfg.ID = id
	for _, peer := range peers {
		if peer.Spare {
			cfg.Join, cfg.Peers = true, nil // it learns who they are
			break
		}
		cfg.Peers = append(cfg.Peers, netip.AddrPortFrom(peer.Addr, peerPort).String())
	}
	cfg.Dir = nodeData
	cfg.ListenPeer = net.JoinHostPort("", strconv.Itoa(peerPort))
	cfg.ListenClient = net.JoinHostPort("", strconv.Itoa(clientPort))
	return cfg
}
