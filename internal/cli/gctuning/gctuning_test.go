package gctuning

import (
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"
)

// goal is the size of the heap at which the next collection is due.
func goal() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.NextGC
}

func TestGarbageWaitsUnlessTheUserHasChosen(t *testing.T) {
	t.Setenv("GOGC", "")
	t.Setenv("GOMEMLIMIT", "")
	before := goal()
	end := LetWait()
	require.Greater(t, goal(), before+room/2)
	end()

	t.Setenv("GOGC", "100")
	defer LetWait()()
	require.Less(t, goal(), before+room/2)
}
