package program

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/program/internal/machine"
)

func TestPanicInAddedCodeIsAnErrorOfAssay(t *testing.T) {
	c := start(t, Config{Nodes: 1, Seed: 1, System: idle{program: "signals", argument: "panic-in-assay"}})

	err := c.Sleep(t.Context(), time.Minute)
	require.ErrorIs(t, err, machine.ErrOwnFailure)
	require.Regexp(t, `(?s)nil pointer dereference.*syscall\.Getrlimit`, err.Error())
	crashes, _ := c.Crashes(t.Context())
	require.Empty(t, crashes)
}

func TestFatalErrorOfAProgramIsACrash(t *testing.T) {
	for habit, want := range map[string]string{"unlock": "unlock of unlocked mutex", "allocate": "out of memory"} {
		c := start(t, Config{Nodes: 1, Seed: 1, System: idle{program: "signals", argument: habit}})
		c.pass(time.Minute)

		crashes, err := c.Crashes(t.Context())
		require.NoError(t, err)
		require.Len(t, crashes, 1)
		require.Contains(t, crashes[0].Log, want)
	}
}

func TestPanicInAnEventIsAnErrorOfAssay(t *testing.T) {
	w := newWorld(Config{Nodes: 1, System: kv{}}, nil)
	defer w.shut()
	w.loop.At(1, func() { panic("on purpose") })

	err := w.Sleep(t.Context(), time.Second)
	require.ErrorIs(t, err, machine.ErrOwnFailure)
	require.ErrorContains(t, err, "on purpose")
}
