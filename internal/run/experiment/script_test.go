package experiment

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestOneClientIsOfferedOnlyItsOwnFaults(t *testing.T) {
	var s Spec
	for _, fault := range []string{"down", "kill", "link:slow", "partition:all-of-it"} {
		_, err := s.scriptFault(&harness.Step{Fault: fault, Call: 1, Client: 1})
		require.ErrorContains(t, err, "use partition, link:delay or link:reset", fault)
		require.NotContains(t, err.Error(), "clock")
	}
}
