// Command raft puts a small key-value store on etcd's raft library under test, with several
// ways to read.
package main

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/httpkv"
	"github.com/assay-chaos/assay/harness/program"
)

const server = "github.com/assay-chaos/assay/examples/raft/server"

var api = httpkv.API{
	Local:  httpkv.Request{Path: "/kv/{key}?local"},
	Status: map[int]httpkv.Meaning{http.StatusServiceUnavailable: httpkv.Unchanged},
}

// System is the store in server. Reads is what its flag of that name takes.
type System struct{ Reads string }

func (s System) Name() string { return "raft, reads by " + s.Reads }

func (System) Program() program.Program { return program.Program{Package: server} }

func (System) Image(ctx context.Context, arch string) (docker.Image, error) {
	program, err := docker.GoBinary(ctx, server, arch)
	return docker.Image{Files: []docker.File{{Path: "/server", Mode: 0o755, Data: program}}, Entrypoint: []string{"/server"}}, err
}

func (s System) Container(node int, peers []docker.Peer) docker.Container {
	var addrs []string
	for _, p := range peers {
		addrs = append(addrs, fmt.Sprintf("%v:7000", p.Addr))
	}
	return docker.Container{Ports: []int{8080}, DataDir: "/data", Cmd: []string{
		fmt.Sprintf("-id=%d", node), "-peers=" + strings.Join(addrs, ","), "-reads=" + s.Reads,
	}}
}

func (System) Ready(ctx context.Context, addr string) error { return api.Ready(ctx, addr) }

func (System) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return api.Open(harness.Addr(w, node))
}

func (System) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	return api.Inspect(ctx, harness.Addr(w, node), keys)
}

// Leader lets faults be aimed at the leader.
func (System) Leader(ctx context.Context, w harness.World, node int) (int, error) {
	return api.Leader(ctx, harness.Addr(w, node), "/leader")
}
