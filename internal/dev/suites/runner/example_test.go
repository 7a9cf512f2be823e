package runner

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/workloads"
)

// This example records a history of the reference store under a partition, in the simulator.
// Package checkers can then check that history.
func Example() {
	const nodes, seed = 3, 1
	ctx := context.Background()
	faults, err := nemesis.Parse("partition@1x")
	if err != nil {
		log.Fatal(err)
	}
	schedule, err := nemesis.Schedule(seed, faults, nodes, 2*time.Second)
	if err != nil {
		log.Fatal(err)
	}
	store := sut.New(sut.Profiles()[0])
	world, err := sim.New(sim.Config{System: store, Nodes: nodes, Seed: seed})
	if err != nil {
		log.Fatal(err)
	}
	defer world.Close(ctx)

	result, err := harness.Run(ctx, harness.Test{
		Name: "example", Seed: seed, System: store, Faults: schedule,
		Workload: workloads.Register(workloads.RegisterOptions{Keys: 2, Rate: 100}),
		Clients:  6, OpTimeout: 200 * time.Millisecond,
		Before: time.Second, During: 2 * time.Second, Recovery: time.Second,
	}, world, harness.Options{})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("operations recorded:", len(result.History.Ops) > 0)
	for _, fault := range result.History.Faults {
		fmt.Printf("%s took effect: %t, healed: %t\n", fault.Kind, fault.Effect.OK, fault.Recovery.OK)
	}
	// Output:
	// operations recorded: true
	// partition took effect: true, healed: true
}
