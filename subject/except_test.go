package subject

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/nemesis"
)

func TestAnExceptionWithoutEffectGetsAWarning(t *testing.T) {
	warning := func(claim checkers.Claim, except string) string {
		set := Setting{Promises: []Promise{{Claim: claim, Except: except}}}
		return set.In(Deployment{}).Warning
	}
	require.Empty(t, warning(checkers.NoCrash, "clock,partition,disk"))
	require.Empty(t, warning(checkers.Linearizable, "power"))
	require.Contains(t, warning(checkers.NoCrash, "clock,power"), "no-crash is also checked under power")
	require.Contains(t, warning(checkers.Tested, "clock"), "tested is also checked under clock")
}

func TestAnExceptedTargetCoversEveryVariant(t *testing.T) {
	set := Setting{Promises: []Promise{{Claim: checkers.NoLostWrites, Except: "kill:all"}}}
	for list, want := range map[string]bool{
		"kill:all": false, "kill:quick:all": false, "kill:quick:one": true, "power:unsynced:all": true,
	} {
		faults, err := nemesis.Parse(list)
		require.NoError(t, err)
		require.Equal(t, want, set.In(Deployment{Faults: faults}).Expect(checkers.NoLostWrites).Holds, list)
	}
}
