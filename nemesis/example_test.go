package nemesis_test

import (
	"fmt"
	"log"
	"time"

	"github.com/assay-chaos/assay/nemesis"
)

func ExampleParse() {
	specs, err := nemesis.Parse("partition:majority,link:delay:50ms@2s")
	if err != nil {
		log.Fatal(err)
	}
	for _, s := range specs {
		fmt.Printf("kind %s, variant %s, options %q, period %v\n", s.Kind, s.Variant, s.Options, s.When.Every)
	}
	// Output:
	// kind partition, variant majority, options "", period 0s
	// kind link, variant delay, options "50ms", period 2s
}

// The list fixes the times here, and the seed chooses the nodes.
func ExampleSchedule() {
	specs, err := nemesis.Parse("partition:majority@1s-4s,kill:one@5s-7s")
	if err != nil {
		log.Fatal(err)
	}
	const seed, nodes = 1, 5
	episodes, err := nemesis.Schedule(seed, specs, nodes, 10*time.Second)
	if err != nil {
		log.Fatal(err)
	}
	for _, e := range episodes {
		fmt.Printf("at %v for %v: %s %s\n", e.At, e.For, e.Fault.Kind(), e.Fault)
	}
	// Output:
	// at 1s for 3s: partition majority: n0 n2 | n1 n3 n4
	// at 5s for 2s: kill n3
}

func ExampleListOf() {
	list, err := nemesis.ListOf(`
		at 5s for 10s partition majority
		every 2s kill one  # restarts on the same disk
	`)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(list)
	// Output: partition:majority@5s-15s,kill:one@2s
}
