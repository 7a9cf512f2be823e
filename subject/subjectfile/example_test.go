package subjectfile_test

import (
	"fmt"
	"log"

	"github.com/assay-chaos/assay/subject/subjectfile"
)

// Load validates the file, and starts nothing. Pass the result to assay.Test or assay.Main.
func ExampleLoad() {
	store, err := subjectfile.Load("testdata/kv.yaml")
	if err != nil {
		log.Fatal(err)
	}
	for _, setting := range store.Settings {
		fmt.Printf("%s, setting %s, on %d nodes:\n", store.Name, setting.Name, setting.Nodes)
		for _, promise := range setting.Promises {
			fmt.Println("-", promise.Claim)
		}
	}
	// Output:
	// kv, setting fast, on 3 nodes:
	// - recovers
	// kv, setting safe, on 3 nodes:
	// - recovers
	// - linearizable
}
