package subject

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/nemesis"
)

func TestAnExceptionWithoutEffectIsRefused(t *testing.T) {
	var set Setting
	require.NoError(t, set.checkExcept(Promise{Claim: checkers.NoCrash, Except: "clock,partition,disk"}))
	require.ErrorContains(t, set.checkExcept(Promise{Claim: checkers.NoCrash, Except: "clock,power"}), "remove power")
	require.ErrorContains(t, set.checkExcept(Promise{Claim: checkers.Tested, Except: "clock"}), "no exceptions")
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
