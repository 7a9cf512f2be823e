// Command etcd puts etcd under test, built from its Go module.
//
// The client sends each write at most once. An error is definite only if there was no connection, or if
// etcd rejected a transaction. Replicas are inspected with serializable reads, which return what one node
// has applied. The options value-size, txn-reads and watch-prev-kv accept per-operation, which chooses a
// random value for each operation or watch. A large value-size makes a log record span several sectors.
//
// Elections, snapshots, compactions and WAL repairs are counted from the logs, which needs the log level info.
//
// The subject alone has the releases 3.5.4 and 3.5.5 as its settings. On one node, 3.5.4 acknowledges a
// write before it is synced. A power loss exposes that bug, and a kill cannot.
package main

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/harness/program"
)

const module = "go.etcd.io/etcd/server/v3"

// System is a cluster of etcd.
type System struct {
	// Serializable means that a node answers reads from its own state. Otherwise they are linearizable.
	Serializable bool
	// Release is a version of the module, such as "v3.5.21". Empty means the one in go.mod.
	Release string
	// Options has values for [options], by name.
	Options map[string]string
}

func (s System) Name() string {
	return strings.TrimSpace("etcd "+s.Release) + ", " + map[bool]string{false: "linearizable reads", true: "serializable reads"}[s.Serializable]
}

// server returns the server's package. Any release but the one in go.mod is built outside this
// module, with the dependencies that it was published with.
func (s System) server() string {
	if s.Release == "" || s.Release == moduleRelease {
		return module
	}
	return module + "@" + s.Release
}

func (s System) Image(ctx context.Context, arch string) (docker.Image, error) {
	program, err := docker.GoBinary(ctx, s.server(), arch)
	return docker.Image{Files: []docker.File{{Path: "/etcd", Mode: 0o755, Data: program}}, Entrypoint: []string{"/etcd"}}, err
}

func (s System) Program() program.Program { return program.Program{Package: s.server()} }

func (s System) Container(node int, peers []docker.Peer) docker.Container {
	var self docker.Peer
	var cluster []string
	for _, p := range peers {
		if p.Node == node {
			self = p
		}
		cluster = append(cluster, name(p.Node)+"="+peerURL(p.Addr))
	}
	args := append([]string{
		"--name=" + name(node), "--data-dir=/data",
		"--listen-client-urls=http://0.0.0.0:2379", fmt.Sprintf("--advertise-client-urls=http://%v:2379", self.Addr),
		"--listen-peer-urls=http://0.0.0.0:2380", "--initial-advertise-peer-urls=" + peerURL(self.Addr),
	}, s.flags()...)
	c := docker.Container{Ports: []int{2379}, DataDir: "/data", Env: map[string]string{"ETCD_UNSUPPORTED_ARCH": "wasm"}} // for the simulator
	if self.Spare {
		// The first start needs the exact members. A restart reads them from the disk.
		args = append(args, "--initial-cluster-state=existing")
		c.Variants = map[string]docker.Variant{joining: {Cmd: append(slices.Clone(args), "--initial-cluster={value}")}}
	}
	c.Cmd = append(args, "--initial-cluster="+strings.Join(cluster, ","))
	return c
}

func name(node int) string { return fmt.Sprint("node", node) }

func peerURL(addr netip.Addr) string { return fmt.Sprintf("http://%v:2380", addr) }

// Ready reads a key, for which the node needs a leader.
func (System) Ready(ctx context.Context, addr string) error {
	return kv.Dial(System{}.dial).Ready(ctx, addr)
}

func (s System) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return kv.Dial(s.dial).Open(harness.Addr(w, node))
}

// Inspect reads what the node has applied of the agreed log: a serializable read shows that.
func (System) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	return kv.Dial(System{Serializable: true}.dial).Inspect(ctx, harness.Addr(w, node), keys)
}

// Version returns the version that the node reports, and its options.
func (s System) Version(ctx context.Context, w harness.World, node int) (string, error) {
	return ask(w, node, func(c client) (string, error) {
		status, err := c.status(ctx)
		if err != nil {
			return "", err
		}
		return "etcd " + status.Version + "\n" + strings.Join(s.flags(), "\n"), nil
	})
}
