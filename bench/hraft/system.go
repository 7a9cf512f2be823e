package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/httpkv"
	"github.com/assay-chaos/assay/harness/program"
)

const server = "github.com/assay-chaos/assay/bench/hraft/server"

var api = httpkv.API{
	CAS:   httpkv.Request{Path: "/kv/{key}?old={old}", Body: "{value}"},
	Seen:  ".",
	Local: httpkv.Request{Path: "/kv/{key}?local"},
	Status: map[int]httpkv.Meaning{
		http.StatusConflict:           httpkv.Mismatch,
		http.StatusServiceUnavailable: httpkv.Unchanged,
	},
}

// System is the store in the directory server. The zero value uses the release in go.mod.
type System struct {
	versions []string
	flags    []string
}

func (System) Name() string { return "hraft" }

func (s System) Program() program.Program {
	return program.Program{Package: server, Versions: s.versions}
}

func (s System) Image(ctx context.Context, arch string) (docker.Image, error) {
	binary, err := docker.GoBinaryWith(ctx, "", server, arch, s.versions)
	return docker.Image{Files: []docker.File{{Path: "/server", Mode: 0o755, Data: binary}}, Entrypoint: []string{"/server"}}, err
}

func (s System) Container(node int, peers []docker.Peer) docker.Container {
	var own docker.Peer
	var first []string
	for _, p := range peers {
		if p.Node == node {
			own = p
		}
		first = append(first, fmt.Sprintf("%s=%v:7000", idOf(p.Node), p.Addr))
	}
	args := []string{"-id=" + idOf(node), fmt.Sprintf("-raft=%v:7000", own.Addr)}
	if !own.Spare {
		args = append(args, "-bootstrap="+strings.Join(first, ","))
	}
	return docker.Container{Ports: []int{8080}, DataDir: "/data", Cmd: append(args, s.flags...)}
}

// MaxValueSize implements harness.SizeLimited. The server limits a request, which may be a forwarded command, to 1 MiB.
func (System) MaxValueSize() int { return 1<<20 - 256 }

func (System) Ready(ctx context.Context, addr string) error { return api.Ready(ctx, addr) }

func (System) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return api.Open(harness.Addr(w, node))
}

func (System) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	return api.Inspect(ctx, harness.Addr(w, node), keys)
}

// Leader implements harness.Led.
func (System) Leader(ctx context.Context, w harness.World, node int) (int, error) {
	s, err := get[status](ctx, w, node, "/status")
	if err != nil || s.Leader == "" {
		return -1, err
	}
	return nodeOf(s.Leader)
}

// status is a node's view of the cluster.
type status struct {
	Address  string // for Raft
	Leader   string
	Members  []string
	Changing bool
}

func idOf(node int) string { return "n" + strconv.Itoa(node) }

func nodeOf(id string) (int, error) { return strconv.Atoi(strings.TrimPrefix(id, "n")) }

// call sends one request to a node, and returns the body of a successful response.
func call(ctx context.Context, w harness.World, node int, method, path, body string) (string, error) {
	return api.Do(ctx, harness.Addr(w, node), httpkv.Request{Method: method, Path: path, Body: body}, "")
}

// get decodes a node's response in JSON.
func get[T any](ctx context.Context, w harness.World, node int, path string) (response T, err error) {
	text, err := call(ctx, w, node, http.MethodGet, path, "")
	if err == nil {
		err = json.Unmarshal([]byte(text), &response)
	}
	return response, err
}
