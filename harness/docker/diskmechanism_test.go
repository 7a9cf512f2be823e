//go:build chaos

package docker

import (
	"slices"
	"testing"
)

// Withhold keeps the devices of some mechanisms from the agent, as an engine without them would.
// The test must not be parallel.
func Withhold(t *testing.T, lacking ...DiskMechanism) {
	usual := grant
	t.Cleanup(func() { grant = usual })
	grant = func(m DiskMechanism, s spec) spec {
		if slices.Contains(lacking, m) {
			return s
		}
		return usual(m, s)
	}
}
