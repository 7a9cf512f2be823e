package experiment_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

// Last-writer-wins loses acknowledged writes when a clock is skewed.
func ExampleExecute() {
	s := experiment.Default(sut.Subject(), experiment.Sim)
	s.Setting, s.Nemesis, s.Seed = "majority-lww", "clock", 1
	s.SetDuration(5 * time.Second)
	out, err := experiment.Execute(context.Background(), s, experiment.Options{})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(out.Result(checkers.NoLostWrites).Verdict)
	// Output: broken
}

func ExampleSpec_Resolve() {
	s := experiment.Default(sut.Subject(), experiment.Sim)
	s.Setting, s.Nemesis = "abd", "leave"
	s.Adjust(experiment.AddNodes) // a node can leave only if there are more nodes than replicas
	run, err := s.Resolve()
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(run.Spec().Nodes, run.Faults(), run.Deployed().Expect(checkers.Linearizable).Holds)
	// Output: 4 [leave] true
}
