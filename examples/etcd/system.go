// Command etcd puts etcd under test, built from its Go module.
package main

import (
	"context"
	"fmt"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/harness/program"
)

// System is a cluster of etcd. Its reads are linearizable, or with Serializable
// answered by the asked node from what it has.
type System struct{ Serializable bool }

func (s System) Name() string {
	return "etcd, " + map[bool]string{false: "linearizable reads", true: "serializable reads"}[s.Serializable]
}

func (System) Image(ctx context.Context, arch string) (docker.Image, error) {
	program, err := docker.GoBinary(ctx, "go.etcd.io/etcd/server/v3", arch)
	return docker.Image{Files: []docker.File{{Path: "/etcd", Mode: 0o755, Data: program}}, Entrypoint: []string{"/etcd"}}, err
}

func (System) Program() program.Program {
	return program.Program{Package: "go.etcd.io/etcd/server/v3"}
}

// Release is a release of etcd, as a program for the simulator.
type Release struct {
	program.System
	Version string
}

// Program is built by itself: the release has the dependencies that it had.
func (r Release) Program() program.Program {
	return program.Program{Package: "go.etcd.io/etcd/server/v3@" + r.Version}
}

// Container lets the node serve soon after a restart: it waits for other candidates first.
func (r Release) Container(node int, peers []docker.Peer) docker.Container {
	c := r.System.Container(node, peers)
	c.Cmd = append(c.Cmd, "--heartbeat-interval=20", "--election-timeout=200")
	return c
}

func (System) Container(node int, peers []docker.Peer) docker.Container {
	var cluster []string
	for _, p := range peers {
		cluster = append(cluster, fmt.Sprintf("node%d=http://%v:2380", p.Node, p.Addr))
	}
	return docker.Container{Ports: []int{2379}, DataDir: "/data", Cmd: []string{
		fmt.Sprintf("--name=node%d", node), "--data-dir=/data", "--log-level=warn",
		"--listen-client-urls=http://0.0.0.0:2379", fmt.Sprintf("--advertise-client-urls=http://%v:2379", peers[node].Addr),
		"--listen-peer-urls=http://0.0.0.0:2380", fmt.Sprintf("--initial-advertise-peer-urls=http://%v:2380", peers[node].Addr),
		"--initial-cluster=" + strings.Join(cluster, ","),
		fmt.Sprint("--quota-backend-bytes=", 64<<20), // by default 10 GB of memory are mapped
	}, Env: map[string]string{"ETCD_UNSUPPORTED_ARCH": "wasm"}} // for the simulator
}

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

// client is a kv.Store.
type client struct {
	*clientv3.Client
	serializable bool
}

// dial makes a client that sends a request once. By itself etcd's client does so up to
// 100 times, and repeats a write too if the node has given it up before the client.
func (s System) dial(addr string) (kv.Store, error) {
	once := grpc.WithChainUnaryInterceptor(connected)
	c, err := clientv3.New(clientv3.Config{Endpoints: []string{addr}, MaxUnaryRetries: 1, DialOptions: []grpc.DialOption{once}, Logger: zap.NewNop()})
	return client{c, s.Serializable}, err
}

// connected does not wait for a connection: without one, nothing is sent for certain.
func connected(ctx context.Context, method string, req, reply any, to *grpc.ClientConn, send grpc.UnaryInvoker, opts ...grpc.CallOption) error {
	var node peer.Peer
	err := send(ctx, method, req, reply, to, append(opts, grpc.WaitForReady(false), grpc.Peer(&node))...)
	if node.Addr == nil {
		to.ResetConnectBackoff()
		return harness.Definite(err)
	}
	return err
}

func (c client) read(key string) clientv3.Op {
	if c.serializable {
		return clientv3.OpGet(key, clientv3.WithSerializable())
	}
	return clientv3.OpGet(key)
}

func (c client) Get(ctx context.Context, key string) (string, error) {
	r, err := c.Do(ctx, c.read(key))
	return text(r.Get()), err
}

func (c client) Put(ctx context.Context, key, value string) error {
	_, err := c.KV.Put(ctx, key, value)
	return err
}

func (c client) Delete(ctx context.Context, key string) error {
	_, err := c.KV.Delete(ctx, key)
	return err
}

func (c client) Swap(ctx context.Context, key, old, value string) (done bool, seen string, err error) {
	expected := clientv3.Compare(clientv3.Value(key), "=", old)
	if old == "" {
		expected = clientv3.Compare(clientv3.Version(key), "=", 0)
	}
	r, err := c.Txn(ctx).If(expected).Then(clientv3.OpPut(key, value)).Else(clientv3.OpGet(key)).Commit()
	if err != nil || r.Succeeded {
		return err == nil, "", err
	}
	return false, text((*clientv3.GetResponse)(r.Responses[0].GetResponseRange())), nil
}

func text(r *clientv3.GetResponse) string {
	if r == nil || len(r.Kvs) == 0 {
		return ""
	}
	return string(r.Kvs[0].Value)
}
