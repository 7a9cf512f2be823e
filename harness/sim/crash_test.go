package sim

import (
	"context"
	"errors"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// fragile panics on "boom" and on a message that is no list, and answers the rest.
func fragile(h Host) (Node, error) {
	h.Logf("boot")
	return &puppet{
		request: func(id uint64, req any) {
			if h.Disk().Append("log", []byte("written")); req == "boom" {
				panic("boom\nand more")
			}
			h.Reply(id, len(h.Disk().Read("log")))
		},
		receive: func(from int, msg any) { _ = msg.([]int)[from] },
	}, nil
}

// A node that panics is down until it is started again, on the disk that it had. The
// others go on.
func TestPanicIsTheEndOfOneNode(t *testing.T) {
	w := newWorld(t, Config{System: toy{fragile}, Seed: 8})
	_, err := w.Call(bg, 1, "boom")
	require.ErrorIs(t, err, ErrReset)
	_, err = w.Call(bg, 1, "x")
	require.ErrorIs(t, err, ErrRefused)
	_, err = w.Call(bg, 0, "x")
	require.NoError(t, err)
	w.send(0, 2, "x")
	pass(t, w, time.Second)

	crashes, err := w.Crashes(bg)
	require.NoError(t, err)
	require.Len(t, crashes, 2)
	require.Equal(t, 1, crashes[0].Node)
	require.Equal(t, "panicked: boom", crashes[0].How)
	require.Positive(t, crashes[0].At)
	require.Regexp(t, `(?s)^0.000000000 boot\n.*panicked: boom\nand more\n\t\S+sim.fragile\S+ \(crash_test.go:\d+\)\n`, crashes[0].Log)
	require.NotContains(t, crashes[0].Log, "0x", "two runs of a seed must tell the same")
	require.Contains(t, crashes[1].How, "interface conversion")

	require.NoError(t, w.Start(bg, 1))
	size, err := w.Call(bg, 1, "x")
	require.NoError(t, err)
	require.Equal(t, 2*len("written"), size, "the machine did not lose power")
}

// A node that refuses to start is down, and every start tries again.
func TestRefusalToStartIsToldAndTriedAgain(t *testing.T) {
	refusals := 2
	w := newWorld(t, Config{System: toy{func(h Host) (Node, error) {
		if h.Now() > 0 && refusals > 0 {
			refusals--
			return nil, errors.New("log is corrupt")
		}
		return fragile(h)
	}}})
	require.NoError(t, w.Kill(bg, 1, time.Second))
	require.ErrorContains(t, w.Start(bg, 1), "node 1 refused to start: log is corrupt")
	require.ErrorContains(t, w.Start(bg, 1), "node 1 refused to start: log is corrupt")
	status, err := w.Status(bg, 1)
	require.NoError(t, err)
	require.False(t, status.Up)
	_, err = w.Call(bg, 0, "x")
	require.NoError(t, err)
	require.NoError(t, w.Start(bg, 1))
	_, err = w.Call(bg, 1, "x")
	require.NoError(t, err)

	crashes, err := w.Crashes(bg)
	require.NoError(t, err)
	require.Len(t, crashes, 2)
	require.Equal(t, "refused to start: log is corrupt", crashes[0].How)
	require.Contains(t, crashes[0].Log, "refused to start: log is corrupt")
}

// A panic while a node starts ends that start, also when its lease has started it.
func TestPanicWhileStarting(t *testing.T) {
	w := newWorld(t, Config{System: toy{func(h Host) (Node, error) {
		if h.Now() > 0 {
			h.WakeAt(h.Now() + time.Millisecond)
			panic("no")
		}
		return fragile(h)
	}}})
	require.NoError(t, w.Kill(bg, 1, time.Millisecond))
	pass(t, w, time.Second)
	await(t, w, func(ctx context.Context) error {
		require.ErrorContains(t, w.Start(ctx, 1), "node 1 panicked: no")
		return nil
	})
	crashes, err := w.Crashes(bg)
	require.NoError(t, err)
	require.Len(t, crashes, 2)
}

func TestDamageExcusesNoRuntimeError(t *testing.T) {
	for value, excused := range map[any]bool{
		"bad checksum":                      true,
		"runtime error: index out of range": false,
		"assignment to entry in nil map":    false,
		&runtime.PanicNilError{}:            false,
	} {
		w, d := diskWorld(t, 1, DiskConfig{})
		d.m.felt.AddDamage(1, 1)
		d.m.panicked(value, "")
		crashes, err := w.Crashes(bg)
		require.NoError(t, err)
		require.Equal(t, excused, crashes[0].Excused(), value)
		require.True(t, crashes[0].Panicked)
	}
}
