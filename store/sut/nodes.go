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

// This file configures and starts nodes. A program of clients alone has none of it, and no
// storage engine.

var (
	_ sim.System     = (*System)(nil)
	_ sim.Describer  = (*System)(nil)
	_ sim.Replicator = (*System)(nil)
	_ sim.Recorder   = (*System)(nil)
	_ sim.Fallible   = (*System)(nil)
	_ docker.System  = (*System)(nil)
)

// Boot starts a simulated node with what survived on its disk.
func (s *System) Boot(h sim.Host) (sim.Node, error) { return s.sim.Boot(h) }

// Configure makes cfg a node of a cluster with the profile. Its settings are those of a simulated node.
func (p Profile) Configure(cfg *storenode.Config) {
	core := p.simulated().Core(0, 0)
	setRules(cfg, core.Rules)
	cfg.AntiEntropy = core.AntiEntropy
	cfg.Scrub = core.Scrub
	cfg.Gossip = core.Gossip
	cfg.Collect = core.Collect
	cfg.Timeout = core.Timeout
	cfg.Retry = core.Retry
	cfg.Fsync = p.Fsync

	if len(core.Keyspaces) == 0 {
		return
	}
	// The outer keyspace names no rules, so that the node has to inherit them.
	cfg.Keyspaces = []storenode.Keyspace{{Prefix: core.Keyspaces[0].Prefix}}
	for _, k := range core.Keyspaces[1:] {
		cfg.Keyspaces = append(cfg.Keyspaces, storenode.Keyspace{Prefix: k.Prefix, Rules: rulesText(k.Rules)})
	}
}

func setRules(cfg *storenode.Config, rules replica.Rules) {
	cfg.N = rules.N
	cfg.R = rules.R
	cfg.W = rules.W
	cfg.Protocol = rules.Protocol
	cfg.Stamps = rules.Stamps
	cfg.WriteBack = rules.WriteBack
	cfg.ReadRepair = rules.ReadRepair
	cfg.Sloppy = rules.Sloppy
}

// rulesText formats rules for a [storenode.Keyspace], which spells their values as the flags do.
func rulesText(rules replica.Rules) string {
	var cfg storenode.Config
	setRules(&cfg, rules)
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	cfg.RegisterFlags(flags)

	var words []string
	for _, name := range []string{"protocol", "n", "r", "w", "stamps", "write-back", "read-repair", "sloppy"} {
		words = append(words, name+"="+flags.Lookup(name).Value.String())
	}
	return strings.Join(words, " ")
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
	s.Profile().Configure(&cfg)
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
