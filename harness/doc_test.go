package harness_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
)

// A register is a simulated node that keeps one value in memory.
type register struct {
	host  sim.Host
	value history.Value
}

func (r *register) Request(id uint64, request any) {
	if op := request.(history.Op); op.F == history.Write {
		r.value = op.Arg
	}
	r.host.Reply(id, r.value)
}

func (*register) Receive(int, any) {}
func (*register) Wake()            {}
func (*register) Synced(uint64)    {}

// registerSystem starts registers, and connects clients to them.
type registerSystem struct{}

func (registerSystem) Name() string { return "register" }

func (registerSystem) Boot(host sim.Host) (sim.Node, error) { return &register{host: host}, nil }

func (registerSystem) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return registerClient{w.(*sim.World), node}, nil
}

func (registerSystem) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

type registerClient struct {
	world *sim.World
	node  int
}

func (c registerClient) Invoke(ctx context.Context, _ string, op *history.Op) error {
	reply, err := c.world.Call(ctx, c.node, *op)
	if err == nil && op.F == history.Read {
		op.Out = reply.(history.Value)
	}
	return err
}

func (registerClient) Close() error { return nil }

// This example runs a write and a read against a simulated node, and prints them from the recorded
// history. Package checkers can check such a history, and package nemesis makes faults for a Test.
func Example() {
	ctx := context.Background()
	world, err := sim.New(sim.Config{System: registerSystem{}, Nodes: 1, Seed: 1})
	if err != nil {
		log.Fatal(err)
	}
	defer world.Close(ctx)

	load := gen.Sequence(
		gen.Once(gen.Op{F: history.Write, Arg: 7}),
		gen.Once(gen.Op{F: history.Read}),
	)
	result, err := harness.Run(ctx, harness.Test{
		Name:      "example",
		System:    registerSystem{},
		Workload:  harness.Workload{Name: "write-then-read", Keys: []string{"x"}, Generator: load},
		Clients:   1,
		OpTimeout: time.Second,
		Before:    time.Second,
	}, world, harness.Options{})
	if err != nil {
		log.Fatal(err)
	}

	write, read := result.History.Ops[0], result.History.Ops[1]
	fmt.Println(write.F, write.Arg)
	fmt.Println(read.F, read.Out)
	// Output:
	// write 7
	// read 7
}
