package plot

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestScaleLeavesTimeOut(t *testing.T) {
	const second = int64(1e9)
	s := NewScale([][2]int64{{0, second}, {9 * second, 10 * second}}, 100, 320, 20)
	for at, x := range map[int64]float64{-second: 100, 0: 100, second / 2: 150, second: 200, 5 * second: 210, 9 * second: 220, 10 * second: 320, 99 * second: 320} {
		require.InDelta(t, x, s.X(at), 1e-9, "%d s", at/second)
	}
	require.True(t, s.Shows(0, 2*second))
	require.False(t, s.Shows(2*second, 8*second))
	require.Equal(t, []Tick{{100, "0.0 s"}, {150, "0.5"}, {200, "1.0"}, {220, "9.0"}, {270, "9.5"}, {320, "10.0"}}, s.TimeTicks(50))
}

func TestAxesEndAtRoundValues(t *testing.T) {
	c := Chart{Top: 0, Bottom: 100}
	y := c.Linear(37, 4)
	require.Equal(t, []Tick{{100, "0"}, {75, "10"}, {50, "20"}, {25, "30"}, {0, "40"}}, c.Ticks)
	require.InDelta(t, 7.5, y(37), 1e-9)

	c = Chart{Top: 0, Bottom: 100}
	at := c.Decades(6, 8)
	require.Equal(t, []Tick{{100, "1 ms"}, {50, "10 ms"}, {0, "100 ms"}}, c.Ticks)
	require.InDelta(t, 100.0, at(1_000_000), 1e-9)
}

func TestRoundUp(t *testing.T) {
	for x, want := range map[float64]float64{0: 1, 1: 1, 1.5: 2, 2: 2, 3: 5, 6: 10, 11: 20, 99: 100, 200: 200} {
		require.Equal(t, want, RoundUp(x), x)
	}
}
