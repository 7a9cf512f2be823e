// Package property runs property tests with a fixed seed, so that one commit has one result. By
// default rapid draws a new seed for every process. Other cases are selected with RAPID_SEED=N in the
// environment, or with the flag -rapid.seed.
package property

import (
	"flag"
	"sync"
	"testing"

	"pgregory.net/rapid"
)

var fixSeed = sync.OnceValue(func() error {
	if seed := flag.Lookup("rapid.seed").Value; seed.String() == "0" {
		return seed.Set("1")
	}
	return nil
})

// Check is [rapid.Check] with a fixed default seed.
func Check(t *testing.T, property func(*rapid.T)) {
	t.Helper()
	if err := fixSeed(); err != nil {
		t.Fatalf("setting the seed: %v", err)
	}
	rapid.Check(t, property)
}
