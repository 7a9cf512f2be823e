package main

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/program"
)

const (
	module         = "github.com/nats-io/nats-server/v2"
	defaultRelease = "v2.15.3"

	maxPadding  = 60000     // headers are limited to 64 KiB
	maxReplicas = 5         // the limit of JetStream
	replicaTag  = "replica" // marks the nodes on which the stream is placed
	bucket      = "assay"

	logWorkload   = "log"
	watchWorkload = "watch"
)

// System is a cluster of NATS with one stream: that of a key-value bucket, or a plain one.
type System struct {
	// SyncAlways makes a node sync a write before acknowledging it, and not every two minutes.
	SyncAlways bool
	// Direct lets any replica answer a get, and not only the stream's leader.
	Direct bool

	nodes    int
	workload string

	// The release and the options. Zero values select the defaults.
	release                       string
	replicas, history, padding    int
	compression, cipher, logLevel string
	pingInterval, syncInterval    time.Duration
}

func (s System) Name() string {
	name := "NATS " + cmp.Or(s.release, defaultRelease)
	if s.SyncAlways {
		name += ", sync always"
	}
	if s.Direct {
		name += ", direct gets"
	}
	return name
}

// MaxValueSize implements harness.SizeLimited. The default max_payload of 1 MiB includes the headers, and
// a response of the leader, which has the value in base64, is exempt from it.
func (System) MaxValueSize() int { return 1<<20 - maxPadding - 256 }

// copies returns the number of replicas. They are on the first nodes.
func (s System) copies() int { return cmp.Or(s.replicas, min(s.nodes, maxReplicas)) }

// plain reports whether the stream keeps every message, which a bucket does not. Watches use a
// bucket only if the run sets its history, because a bucket may skip events.
func (s System) plain() bool {
	return s.workload == logWorkload || s.workload == watchWorkload && s.history == 0
}

// stream returns the name of the stream.
func (s System) stream() string {
	if s.plain() {
		return "LOG"
	}
	return "KV_" + bucket
}

// subjectOf returns the NATS subject of a key's messages.
func (s System) subjectOf(key string) string {
	if s.plain() {
		return "log." + key
	}
	return "$KV." + bucket + "." + key
}

func (s System) Program() program.Program {
	// The server's own build for WebAssembly ignores signals, so kill:stop would not shut it down cleanly.
	signals := program.Fix{Module: module + "@", Build: []string{"server/signal.go"}, Skip: []string{"server/signal_wasm.go"}}
	return program.Program{Package: module + "@" + cmp.Or(s.release, defaultRelease), Fixes: []program.Fix{signals}}
}

func (s System) Image(ctx context.Context, arch string) (docker.Image, error) {
	server, err := docker.GoBinary(ctx, s.Program().Package, arch)
	return docker.Image{Files: []docker.File{{Path: "/nats-server", Mode: 0o755, Data: server}}, Entrypoint: []string{"/nats-server"}}, err
}

func (s System) Container(node int, peers []docker.Peer) docker.Container {
	return docker.Container{
		Cmd: []string{"--config", "/nats.conf"}, Ports: []int{4222}, DataDir: "/data",
		Files: []docker.File{{Path: "/nats.conf", Mode: 0o644, Data: []byte(s.config(node, peers))}},
	}
}

// config returns a node's configuration file.
func (s System) config(node int, peers []docker.Peer) string {
	var b strings.Builder
	fmt.Fprintf(&b, "server_name: node%d\ndebug: %t\n", node, s.logLevel == "debug")
	fmt.Fprintf(&b, "accounts { app { jetstream: enabled, users: [{user: %s, password: %[1]s}] }\n", appUser)
	fmt.Fprintf(&b, "  \"$SYS\" { users: [{user: %s, password: %[1]s}] } }\n", systemUser)
	if node < s.copies() {
		fmt.Fprintf(&b, "server_tags: [%s]\n", replicaTag)
	}
	if s.pingInterval != 0 {
		fmt.Fprintf(&b, "ping_interval: %q\n", s.pingInterval)
	}
	b.WriteString("jetstream {\n  store_dir: /data\n")
	if s.SyncAlways {
		b.WriteString("  sync_interval: always\n")
	} else if s.syncInterval != 0 {
		fmt.Fprintf(&b, "  sync_interval: %q\n", s.syncInterval)
	}
	if s.cipher != "" {
		fmt.Fprintf(&b, "  cipher: %s\n  key: assay\n", s.cipher)
	}
	b.WriteString("}\n")
	if len(peers) > 1 {
		var routes []string
		for _, p := range peers {
			routes = append(routes, fmt.Sprintf("nats://%v:6222", p.Addr))
		}
		fmt.Fprintf(&b, "cluster {\n  name: assay\n  listen: \"0.0.0.0:6222\"\n  no_advertise: true\n  routes: [%s]\n", strings.Join(routes, ", "))
		// Routes do not carry this subject, so the node that gets such a request answers it itself.
		fmt.Fprintf(&b, "  permissions { import { deny: %q }, export { deny: %[1]q } }\n}\n", directGet+s.stream())
	}
	return b.String()
}

// nodeNamed returns the number of the server with a name, or -1.
func nodeNamed(name string) int {
	node, err := strconv.Atoi(strings.TrimPrefix(name, "node"))
	if err != nil {
		return -1
	}
	return node
}

// Setup creates the stream, and waits until all its replicas answer. Nothing creates the stream
// again, because that would hide its loss.
func (s System) Setup(ctx context.Context, w harness.World) error {
	if err := retry(ctx, func(ctx context.Context) error { return s.create(ctx, harness.Addr(w, 0)) }); err != nil {
		return fmt.Errorf("creating the stream %s: %w", s.stream(), err)
	}
	for node := range s.copies() {
		if err := retry(ctx, func(ctx context.Context) error {
			_, err := s.readReplica(ctx, harness.Addr(w, node), []string{"ready"})
			return err
		}); err != nil {
			return fmt.Errorf("reading the replica on node %d: %w", node, err)
		}
	}
	return nil
}

func (s System) create(ctx context.Context, addr string) error {
	c, err := s.dial(ctx, addr)
	if err != nil {
		return err
	}
	defer c.Close()
	var placement *jetstream.Placement
	if s.copies() < s.nodes {
		placement = &jetstream.Placement{Tags: []string{replicaTag}}
	}
	if !s.plain() {
		_, err = c.js.CreateKeyValue(ctx, jetstream.KeyValueConfig{
			Bucket: bucket, Replicas: s.copies(), Placement: placement, History: uint8(s.history), Compression: s.compression == "s2",
		})
		return err
	}
	config := jetstream.StreamConfig{Name: s.stream(), Subjects: []string{s.subjectOf(">")}, Replicas: s.copies(), Placement: placement, AllowDirect: true}
	if s.compression == "s2" {
		config.Compression = jetstream.S2Compression
	}
	_, err = c.js.CreateStream(ctx, config)
	return err
}

// retry repeats a step until it succeeds or ctx ends. Each attempt has its own time limit, because
// JetStream ignores requests while it has no leader.
func retry(ctx context.Context, step func(context.Context) error) error {
	for {
		attempt, cancel := context.WithTimeout(ctx, 3*time.Second)
		err := step(attempt)
		cancel()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(250 * time.Millisecond):
		}
	}
}
