package machine

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/program/internal/symbols"
)

func TestWhereAPanicArose(t *testing.T) {
	// A function with a "+" is in a file that assay has added.
	for stack, want := range map[string]bool{
		"runtime.panicBounds runtime.signal_ignored os/signal.signalIgnored +os/signal.deliver": true,
		"runtime.sigpanic +net.initTCP +net.socket net.Listen main.main":                        true,
		"runtime.throw +runtime.preemptionPoint +runtime.preemptibleLoad main.get":              true,
		"runtime.chansend os/signal.process +os/signal.loop":                                    false,
		"runtime.sigpanic +runtime.preemptibleCas sync.(*Mutex).Lock main.get":                  false,
		"runtime.throw runtime.mallocgcLarge runtime.makeslice +syscall.heapPages":              false,
		"runtime.sigpanic main.(*deadline).Done context.AfterFunc +net.(*netFD).waitConnected":  false,
		"runtime.sigpanic os.example/kv.Done context.AfterFunc +net.(*netFD).waitConnected":     false,
		"runtime.sigpanic syscall.stdStat +syscall.Stat main.open":                              false,
		"runtime.sigpanic net.(*netFD).stdAccept +net.(*netFD).accept":                          false,
		"runtime.throw runtime.checkdead":                                                       false,
	} {
		var frames []symbols.Frame
		for _, function := range strings.Fields("+runtime.exitIfOwnPanic runtime.gopanic " + stack) {
			f := symbols.Frame{Function: function, File: "a/b.go"}
			if name, added := strings.CutPrefix(function, "+"); added {
				f = symbols.Frame{Function: name, File: "a/assay_wasip1.go"}
			}
			frames = append(frames, f)
		}
		require.Equal(t, want, aroseInAssay(belowPanic(frames)), stack)
	}
}

func TestPanicOfAHostFunctionIsNoCrash(t *testing.T) {
	for _, value := range []any{"a text", errors.New("an error"), context.Canceled} {
		c, clock := newCluster(t, 1, 1)
		var failure error
		c.cfg.Fail = func(err error) { failure = err }
		m := c.Machine(0)
		m.WatchLog(func(int64, []byte) { panic(value) }) // fd_write calls it

		exits := start(t, m, "files")
		clock.run(time.Second)
		require.ErrorIs(t, failure, ErrOwnFailure)
		require.Empty(t, *exits)
	}
}
