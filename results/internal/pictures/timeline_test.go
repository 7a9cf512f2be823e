package pictures

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

// Runs that are compared have the same axes, however long and busy they were.
func TestSameScales(t *testing.T) {
	short, long := &history.History{}, &history.History{}
	for i := range int64(500) {
		short.Ops = append(short.Ops, history.Op{Call: i * 1e5, Return: i*1e5 + 1e4})
		long.Ops = append(long.Ops, history.Op{Call: i * 1e7, Return: i*1e7 + 1e6})
	}
	a, b := TimelineOf(short), TimelineOf(long)
	alone := DrawOverview(&rundir.Run{History: short}, &a, nil)
	SameScales(&a, &b)
	first, second := DrawOverview(&rundir.Run{History: short}, &a, nil), DrawOverview(&rundir.Run{History: long}, &b, nil)
	require.NotEqual(t, alone.Ticks, first.Ticks)
	require.Equal(t, first.Ticks, second.Ticks)
	require.Equal(t, first.Rate.Ticks, second.Rate.Ticks)
	require.Equal(t, first.Delay.Ticks, second.Delay.Ticks)
}

func TestEmptyChartsSayWhy(t *testing.T) {
	h := &history.History{}
	line := TimelineOf(h)
	o := DrawOverview(&rundir.Run{History: h}, &line, nil)
	require.Equal(t, "no operation was recorded", o.Rate.Empty)
	require.Equal(t, "no operation succeeded", o.Delay.Empty)

	h.Ops = []history.Op{{Call: 1, Return: 2, Outcome: history.Fail}}
	line = TimelineOf(h)
	o = DrawOverview(&rundir.Run{History: h}, &line, nil)
	require.Empty(t, o.Rate.Empty)
	require.Equal(t, "no operation succeeded", o.Delay.Empty)
}
