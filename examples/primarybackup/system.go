// Command primarybackup shows how a store of one's own is tested in containers. What a
// user would write is all here and in main.go; the store in server knows nothing of it.
package main

import (
	"context"
	"net/http"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/httpkv"
	"github.com/assay-chaos/assay/harness/program"
)

// api is how the store is used, where that is not as usual.
var api = httpkv.API{
	Local:  httpkv.Request{Path: "/kv/{key}?local"},
	Status: map[int]httpkv.Meaning{http.StatusServiceUnavailable: httpkv.Unchanged},
}

// System is the store in server.
type System struct{}

// Name is what reports call the store.
func (System) Name() string { return "primary/backup" }

// Image is made of the store's program. A store that has an image gives its name:
// docker.Image{Ref: "example.org/store:1.2"}.
func (System) Image(ctx context.Context, arch string) (docker.Image, error) {
	program, err := docker.GoBinary(ctx, "github.com/assay-chaos/assay/examples/primarybackup/server", arch)
	return docker.Image{Files: []docker.File{{Path: "/server", Mode: 0o755, Data: program}}, Entrypoint: []string{"/server"}}, err
}

// Program is the same store for the simulator, where no containers are needed.
func (System) Program() program.Program {
	return program.Program{Package: "github.com/assay-chaos/assay/examples/primarybackup/server"}
}

// Container runs one node. Peers are all nodes, by number.
func (System) Container(node int, peers []docker.Peer) docker.Container {
	var addrs []string
	for _, p := range peers {
		addrs = append(addrs, p.Addr.String()+":8080")
	}
	args := []string{"-id", strconv.Itoa(node), "-peers", strings.Join(addrs, ",")}
	return docker.Container{Cmd: args, Ports: []int{8080}, DataDir: "/data"}
}

// Ready returns nil when the node at addr serves.
func (System) Ready(ctx context.Context, addr string) error { return api.Ready(ctx, addr) }

// Open returns a client of one node.
func (System) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return api.Open(harness.Addr(w, node))
}

// Inspect reads what one node itself holds.
func (System) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	return api.Inspect(ctx, harness.Addr(w, node), keys)
}
