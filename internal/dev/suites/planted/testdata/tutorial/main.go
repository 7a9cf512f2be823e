// Command tutorial tests the server of docs/tutorials/your-server.md, as it is before its fix.
package main

import (
	"context"
	"errors"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/httpkv"
	"github.com/assay-chaos/assay/harness/program"
)

var api httpkv.API

type system struct{}

func (system) Name() string { return "kv" }

func (system) Program() program.Program {
	return program.Program{Package: "github.com/assay-chaos/assay/internal/dev/suites/planted/testdata/tutorial/server"}
}

func (system) Container(node int, peers []docker.Peer) docker.Container {
	return docker.Container{Ports: []int{8080}, DataDir: "/data"}
}

func (system) Ready(ctx context.Context, addr string) error { return api.Ready(ctx, addr) }

func (system) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return api.Open(harness.Addr(w, node))
}

func (system) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

var subject = &assay.Subject{
	Name: "kv",
	Settings: []assay.Setting{{
		Name: "default", System: system{},
		Promises: []assay.Promise{{Claim: "linearizable"}, {Claim: "recovers"}},
	}},
}

func main() { assay.Main(subject) }
