package nemesis

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A run in which a variant did not tell its name would never count as tested.
func TestFaultsTellWhatWasAskedFor(t *testing.T) {
	for _, k := range Kinds() {
		for _, v := range k.Variants {
			s := Spec{Kind: k.Name, Variant: v}
			for seed := range uint64(10) {
				episodes, err := Schedule(seed, []Spec{s}, 5, 10*time.Second)
				require.NoError(t, err)
				for _, e := range episodes {
					require.Equal(t, s.Told(), SpecOf(e.Fault))
				}
			}
		}
	}
}
