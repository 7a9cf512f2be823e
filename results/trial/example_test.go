package trial_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/results/trial"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/workloads"
)

// A store that reads and writes one replica is not linearizable, even without faults.
func ExampleRun() {
	store := sut.New(sut.Profiles()[0])
	test := harness.Test{
		Name: "one-replica", Seed: 1, System: store, Clients: 6, OpTimeout: time.Second,
		Workload: workloads.Register(workloads.RegisterOptions{Keys: 2, Rate: 1000}),
		Before:   time.Second, During: time.Second, Recovery: time.Second,
	}
	out, err := trial.Run(context.Background(), test, trial.Options{
		Start: func(context.Context) (harness.World, error) {
			return sim.New(sim.Config{System: store, Nodes: 3, Seed: 1})
		},
		Claims: []checkers.Claim{checkers.Linearizable},
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(out.Verdict)
	// Output: broken
}
