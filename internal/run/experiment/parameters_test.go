package experiment

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The order determines the result of shrinking a given run, so a new parameter comes last.
func TestParametersKeepTheirShrinkOrder(t *testing.T) {
	want := strings.Fields(`with burst reads deletes skew write-once cold-keys reread speculate move-every
		large-values backlog faster tail-delay preempt quiet-checks values`)
	all := new(Spec).resettable()
	for i, flag := range want {
		require.Equal(t, flag, all[i].flag)
	}
}

func TestParametersAreInRangeByDefaultAndAfterReset(t *testing.T) {
	s := Default(nil, Sim)
	require.NoError(t, s.checkRanges())
	for _, p := range s.resettable() {
		p.value().SetZero()
		require.NoError(t, s.checkRanges(), p.flag)
	}
	require.Zero(t, s.WriteOnce)
}
