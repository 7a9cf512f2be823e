package pictures

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

var pathPoint = regexp.MustCompile(`[ML](-?[\d.]+) (-?[\d.]+)`)

// pointsOf returns the points of a path.
func pointsOf(t *testing.T, path string) (points [][2]float64) {
	for _, m := range pathPoint.FindAllStringSubmatch(path, -1) {
		x, err := strconv.ParseFloat(m[1], 64)
		require.NoError(t, err)
		y, err := strconv.ParseFloat(m[2], 64)
		require.NoError(t, err)
		points = append(points, [2]float64{x, y})
	}
	require.NotEmpty(t, points, "nothing is drawn")
	return points
}

// highest is the y of the highest point of a path.
func highest(t *testing.T, path string) float64 {
	y := math.Inf(1)
	for _, p := range pointsOf(t, path) {
		y = min(y, p[1])
	}
	return y
}

// read returns what a linear axis says of a place on it.
func read(t *testing.T, ticks []plot.Tick, at float64) float64 {
	number := func(k plot.Tick) float64 {
		n, err := strconv.ParseFloat(strings.NewReplacer(",", "", " s", "").Replace(k.Label), 64)
		require.NoError(t, err)
		return n
	}
	first, last := ticks[0], ticks[len(ticks)-1]
	return number(first) + (at-first.At)/(last.At-first.At)*(number(last)-number(first))
}

// What a chart shows is what its axes say: here 600 operations a second that end ok, of which
// some take 100 times as long as most, 300 of unknown outcome and 100 that fail.
func TestChartsAreTrueToTheirAxes(t *testing.T) {
	const ms = sample.MS
	h := &history.History{}
	for i := range int64(10_000) {
		o := history.Op{Call: i * ms, Return: i*ms + ms/10, Outcome: history.OK}
		switch i % 10 {
		case 0:
			o.Outcome = history.Fail
		case 1, 2, 3:
			o.Outcome = history.Info
		case 4:
			o.Return = o.Call + 10*ms
		}
		h.Ops = append(h.Ops, o)
	}
	line := TimelineOf(h)
	o := DrawOverview(&rundir.Run{History: h}, &line, []Marked{{first: 2000 * ms, last: 4000 * ms}})
	require.InEpsilon(t, 600, read(t, o.Rate.Ticks, highest(t, o.OK)), 0.1)
	require.InEpsilon(t, 900, read(t, o.Rate.Ticks, highest(t, o.Info)), 0.1)
	require.InEpsilon(t, 1000, read(t, o.Rate.Ticks, highest(t, o.Fail)), 0.1)
	for label, path := range map[string]string{"100 µs": o.P50, "10 ms": o.P99} {
		require.Contains(t, o.Delay.Ticks, plot.Tick{At: highest(t, path), Label: label})
	}
	require.InDelta(t, 2, read(t, o.Ticks, o.Marks[0].X), 0.01)
	require.InDelta(t, 4, read(t, o.Ticks, o.Marks[0].X+o.Marks[0].W), 0.01)

	run := &rundir.Run{History: h, Replicas: &rundir.Replicas{Samples: []harness.Sample{{At: 0}, {At: 5000 * ms, Differ: 8}, {At: 9000 * ms, Differ: 3}}}}
	d := DrawDivergence(run)
	require.Len(t, pointsOf(t, d.Dots), 2*3)
	for i, p := range pointsOf(t, d.Dots) {
		s := run.Replicas.Samples[i/2]
		require.InDelta(t, float64(s.At)/1e9, read(t, d.Ticks, p[0]), 0.01)
		require.InDelta(t, s.Differ, read(t, d.Chart.Ticks, p[1]), 0.1)
	}
}

// Where there are too many operations to draw each, the lane of a client still shows how its
// own ended.
func TestManyOperationsStandWithTheirClient(t *testing.T) {
	run := &rundir.Run{History: &history.History{}, Test: rundir.Test{Plan: rundir.Plan{Clients: 2}}}
	for i := range int64(2 * mostBars) {
		run.History.Ops = append(run.History.Ops, history.Op{Process: int32(i % 2), Call: i, Return: i + 1, Outcome: []history.Outcome{history.OK, history.Fail}[i%2]})
	}
	e := DrawWindow(run, WholeRun())
	require.True(t, e.Dense)
	looks := map[string]string{}
	for _, c := range e.Cells {
		for _, l := range e.Lanes {
			if l.Y < c.Y && c.Y < l.Y+laneHeight {
				looks[l.Label], _, _ = strings.Cut(c.Class, " ")
			}
		}
	}
	require.Equal(t, map[string]string{"client 0": "d-ok", "client 1": "d-fail"}, looks)
}

// An arrow leads from the operation that is before to the one that is after.
func TestArrowsPointToWhatIsAfter(t *testing.T) {
	run := sample.ViolationOf(&history.History{Ops: []history.Op{
		sample.Write(1, 0, 1, history.OK), sample.Write(2, 2, 50, history.OK), sample.Read(2, 3, 4), sample.Read(1, 6, 7)}}, checkers.Options{})
	told := story.Tell(run, &run.Verdicts.Results[0], 10, 10)
	d := DrawDiagram(run, &told, 1)
	require.NotEmpty(t, told.Circle)
	on := func(p [2]float64, op int) {
		b := d.Bars[op] // each operation is told, in its order
		require.InDelta(t, b.Y+b.H/2, p[1], b.H/2+6)
		require.InDelta(t, b.X+b.W/2, p[0], b.W/2+6)
	}
	for i, o := range told.Circle {
		ends := strings.Fields(strings.NewReplacer("M", "", "C", " ").Replace(d.Arrows[i].Path))
		n := make([]float64, len(ends))
		for k := range ends {
			var err error
			n[k], err = strconv.ParseFloat(ends[k], 64)
			require.NoError(t, err)
		}
		on([2]float64{n[0], n[1]}, o.Before)
		on([2]float64{n[len(n)-2], n[len(n)-1]}, o.After)
	}
}
