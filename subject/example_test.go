package subject_test

import (
	"fmt"
	"log"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// A test checks the promises that apply under its faults.
func Example() {
	profile, err := sut.ProfileByName("majority-lww")
	if err != nil {
		log.Fatal(err)
	}
	store := &subject.Subject{Name: "kv", Settings: []subject.Setting{{
		Name:   "majority",
		System: sut.New(profile), // the reference store; use your own harness.System
		Promises: []subject.Promise{
			{Claim: checkers.Converges},
			{Claim: checkers.NoLostWrites, Except: "clock"},
		},
	}}}

	// assay.Test does this for each run.
	for _, faults := range []string{"partition", "partition,clock"} {
		deployed, err := store.Deployed(subject.Choice{Setting: "majority", Nodes: 3, Nemesis: faults})
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("no-lost-write with %s: %s\n", faults, deployed.Expect(checkers.NoLostWrites).Reason)
	}
	// Output:
	// no-lost-write with partition: the setting promises it
	// no-lost-write with partition,clock: the setting does not promise it under clock
}
