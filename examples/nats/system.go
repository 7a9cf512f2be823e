// Command nats puts NATS with JetStream under test, built from its Go module.
package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/harness/program"
)

// System is a cluster of NATS. By default a node syncs its files every two minutes, with
// SyncAlways before it acknowledges a write.
type System struct{ SyncAlways bool }

func (s System) Name() string {
	return "NATS, " + map[bool]string{false: "default sync", true: "sync always"}[s.SyncAlways]
}

func (System) Image(ctx context.Context, arch string) (docker.Image, error) {
	program, err := docker.GoBinary(ctx, "github.com/nats-io/nats-server/v2", arch)
	return docker.Image{Files: []docker.File{{Path: "/nats-server", Mode: 0o755, Data: program}}, Entrypoint: []string{"/nats-server"}}, err
}

func (System) Program() program.Program {
	return program.Program{Package: "github.com/nats-io/nats-server/v2"}
}

func (s System) Container(node int, peers []docker.Peer) docker.Container {
	sync := map[bool]string{false: "2m", true: "always"}[s.SyncAlways]
	config := fmt.Sprintf("server_name: node%d\njetstream { store_dir: /data, sync_interval: %q }\n", node, sync)
	if len(peers) > 1 {
		var routes []string
		for _, p := range peers {
			routes = append(routes, fmt.Sprintf("nats://%v:6222", p.Addr))
		}
		config += fmt.Sprintf("cluster { name: assay, listen: \"0.0.0.0:6222\", no_advertise: true, routes: [%s] }\n", strings.Join(routes, ", "))
	}
	return docker.Container{
		Cmd: []string{"--config", "/nats.conf"}, Ports: []int{4222}, DataDir: "/data",
		Files: []docker.File{{Path: "/nats.conf", Mode: 0o644, Data: []byte(config)}},
	}
}

const bucket = "assay"

// Ready makes the bucket, for which a cluster needs a leader, and reads a key.
func (System) Ready(ctx context.Context, addr string) error {
	s, err := dial(addr)
	if err != nil {
		return err
	}
	defer s.Close()
	c, copies := s.(*client), 3
	if c.conn.ConnectedClusterName() == "" {
		copies = 1
	}
	if _, err := c.js.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: bucket, Replicas: copies}); err != nil {
		return err
	}
	_, err = c.Get(ctx, "ready")
	return err
}

func (System) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return kv.Dial(dial).Open(harness.Addr(w, node))
}

// Inspect cannot be done: whoever has a copy answers a read, and not the node that is asked.
func (System) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

// client is a kv.Store.
type client struct {
	conn   *nats.Conn
	js     jetstream.JetStream
	bucket jetstream.KeyValue // nil until it is needed
}

// dial makes a client that stays with its node. While that is down nothing is kept to be sent
// later.
func dial(addr string) (kv.Store, error) {
	conn, err := nats.Connect("nats://"+addr, nats.MaxReconnects(-1), nats.ReconnectWait(100*time.Millisecond), nats.ReconnectBufSize(-1))
	if err != nil {
		return nil, err
	}
	js, err := jetstream.New(conn)
	return &client{conn: conn, js: js}, err
}

func (c *client) open(ctx context.Context) (_ jetstream.KeyValue, err error) {
	if c.bucket == nil {
		c.bucket, err = c.js.KeyValue(ctx, bucket)
	}
	return c.bucket, harness.Definite(err)
}

// latest returns the value of a key and its revision, which is 0 if there is none.
func (c *client) latest(ctx context.Context, key string) (value string, revision uint64, err error) {
	b, err := c.open(ctx)
	if err != nil {
		return "", 0, err
	}
	entry, err := b.Get(ctx, key)
	if errors.Is(err, jetstream.ErrKeyNotFound) {
		return "", 0, nil
	}
	if err != nil {
		return "", 0, harness.Definite(err)
	}
	return string(entry.Value()), entry.Revision(), nil
}

func (c *client) Get(ctx context.Context, key string) (string, error) {
	value, _, err := c.latest(ctx, key)
	if errors.Is(err, jetstream.ErrBucketNotFound) { // it is gone, with all that was in it
		return "", nil
	}
	return value, err
}

func (c *client) Put(ctx context.Context, key, value string) error {
	b, err := c.open(ctx)
	if err != nil {
		return err
	}
	_, err = b.PutString(ctx, key, value)
	return sent(err)
}

// Delete writes the value that stands for none, and so keeps the key's revision.
func (c *client) Delete(ctx context.Context, key string) error { return c.Put(ctx, key, "") }

// Swap changes a key if it still has the revision in which it had the value old.
func (c *client) Swap(ctx context.Context, key, old, value string) (done bool, seen string, err error) {
	seen, revision, err := c.latest(ctx, key)
	if err != nil || seen != old {
		return false, seen, err
	}
	_, err = c.bucket.Update(ctx, key, []byte(value), revision)
	if errors.Is(err, jetstream.ErrKeyExists) {
		return false, kv.Untold, nil
	}
	return err == nil, "", sent(err)
}

func (c *client) Close() error {
	c.conn.Close()
	return nil
}

// sent marks what certainly nobody has taken.
func sent(err error) error {
	if errors.Is(err, jetstream.ErrNoStreamResponse) || errors.Is(err, nats.ErrReconnectBufExceeded) {
		return harness.Definite(err)
	}
	return err
}
