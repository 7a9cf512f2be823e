package matrix

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

func pricedConfig(setting string, quorums ...Quorums) Config {
	c := threeQuorums()
	c.Settings, c.Quorums, c.Prices = []string{setting}, quorums, true
	return c
}

func tableOf(t *testing.T, c Config) (*results.Matrix, string) {
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	var b strings.Builder
	require.NoError(t, m.Table(&b, results.TableOptions{Width: 200}))
	return m, b.String()
}

// A side serves reads if it has R nodes, and writes if it has W. A read is stale if the other side took the
// latest write. That share has a standard deviation of up to 3.7 points between seeds.
func TestCostsFollowArithmetic(t *testing.T) {
	testsize.Long(t)
	for q, want := range map[Quorums]struct{ served, stale float64 }{
		{N: 3, R: 1, W: 1}: {1, 4.0 / 9},
		{N: 3, R: 2, W: 1}: {5.0 / 6, 1.0 / 3},
		{N: 4, R: 2, W: 2}: {(0.75 + 1) / 2, 0.5 / (0.75 + 1)}, // 3|1 and 2|2
		{N: 5, R: 3, W: 3}: {(0.8 + 0.6) / 2, 0},
	} {
		var stale []float64
		for _, timeout := range []time.Duration{200 * time.Millisecond, time.Second} {
			c := pricedConfig("majority-lww", q)
			c.Base.OpTimeout = timeout
			m, _ := tableOf(t, c)
			cost := m.Setups[0].Cost
			require.InDelta(t, want.served, *cost.Served, 0.005, "%s, %s", q, timeout)
			stale = append(stale, float64(cost.Stale)/float64(cost.StaleOf))
		}
		require.InDelta(t, want.stale, stale[0], 3*0.037, q)
		require.InDelta(t, stale[0], stale[1], 0.037, "%s: the timeout must not matter", q)
	}
}

func TestCostsIncludeZones(t *testing.T) {
	for zones, want := range map[string]struct {
		roundTrips float64 // of a read, on average
		splits     string
	}{
		"east,west,rtt=60ms":              {1.0 / 3, "2|1 (west)"}, // only west has no quorum of its own
		"east,west,rtt=60ms,clients=west": {1, "2|1 (west)"},
		"a,b,c,rtt=60ms":                  {1, "2|1 (a), 2|1 (b), 2|1 (c)"},
	} {
		c := pricedConfig("majority-lww", Quorums{N: 3, R: 2, W: 2})
		c.Base.Zones = zones
		m, table := tableOf(t, c)
		require.Contains(t, table, "Zones: "+zones)
		require.InDelta(t, want.roundTrips*60, m.Setups[0].Cost.Read.Milliseconds(), 3, zones)
		require.InDelta(t, 2.0/3, *m.Setups[0].Cost.Served, 0.005, zones)
		var names []string
		for _, x := range m.Prices.Rows[0].Splits {
			names = append(names, x.Name)
		}
		require.Equal(t, want.splits, strings.Join(names, ", "))
	}
}

func TestCostRunLoadsNodesEquallyAndReplays(t *testing.T) {
	c := pricedConfig("majority-lww", Quorums{N: 3, R: 2, W: 2})
	rows, err := c.rows()
	require.NoError(t, err)
	runs := c.priceRuns(&rows[0])
	cut := slices.IndexFunc(runs, func(p priceRun) bool { return p.kind == split })
	out, err := runs[cut].run(t.Context(), nil)
	require.NoError(t, err)
	for i, o := range out.Run.History.Ops[:1000] {
		require.EqualValues(t, i%3, o.Node)
	}
	stored, err := experiment.FromRecord(out.Record(), []*subject.Subject{c.Base.Subject})
	require.NoError(t, err)
	again, err := experiment.Execute(t.Context(), stored, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, out.Run.History.Ops, again.Run.History.Ops)
}

func TestSplitSizes(t *testing.T) {
	for nodes, want := range map[int][]int{2: {1}, 3: {1}, 4: {1, 2}, 7: {1, 2, 3}, 10: {1, 2, 3, 4, 5},
		64: {1, 11, 21, 31, 32}} {
		require.Equal(t, want, splitSizes(nodes))
	}
}

func TestSurprisingCostsAreExplained(t *testing.T) {
	testsize.Long(t)
	for _, x := range []struct {
		setting string
		r, w    int
		note    string
	}{
		{"majority-query-tag", 3, 1, "a write reads first"},
		{"majority-query-tag", 2, 1, "no side served reads while"},
		{"majority-lww", 3, 1, ""},
		{"majority-lww", 3, 3, "no side of any split"},
		{"majority-lww", 1, 2, "unacknowledged write"},
		{"abd", 1, 3, "a read writes back"},
		{"sloppy-majority", 2, 2, "both sides of a split served"},
	} {
		_, table := tableOf(t, pricedConfig(x.setting, Quorums{N: 3, R: x.r, W: x.w}))
		if x.note == "" {
			require.NotRegexp(t, `(avail|stale) of `, table)
			continue
		}
		require.Regexp(t, `(avail|stale) of `+x.setting+`: .*`+x.note, table)
	}
}

func TestRecommendationOfAMatrix(t *testing.T) {
	testsize.Long(t)
	c := pricedConfig("majority-lww", Quorums{N: 3, R: 1, W: 1}, Quorums{N: 3, R: 2, W: 2}, Quorums{N: 3, R: 3, W: 3})
	c.Recommend = true
	_, table := tableOf(t, c)
	require.Regexp(t, `Recommended.* at least 1 run per mix.*\n  majority-lww 3/2/2: .*not checked: .*no-lost-write.*\n`+
		`.*served nothing during partitions: 3/3/3.\n`, table)
	c.Mixes = append(c.Mixes, MixOf("clock"))
	_, table = tableOf(t, c)
	require.Regexp(t, `No row can be recommended.*\nClosest.* except under clock .*\n  majority-lww 3/2/2: .*\n`, table)
}

func TestOptionalCostsDoNotFailAMatrix(t *testing.T) {
	c := pricedConfig("abd", Quorums{N: 3, R: 2, W: 2})
	c.OptionalPrices, c.Recommend = true, true
	c.Base.MaxOps = 50 // the load ends before the measurement starts
	_, table := tableOf(t, c)
	require.Contains(t, table, "The cost of abd 3/2/2 was not measured")
	require.NotContains(t, table, "Recommended")
}

func TestEstimateWeighsNodesEquallyAndSeesDrift(t *testing.T) {
	var ops []*history.Op
	for i := range 800 {
		o := &history.Op{F: history.Read, Outcome: history.OK, Return: 10}
		if i%10 == 0 {
			o.Node, o.Return = 1, 90
		}
		ops = append(ops, o)
	}
	require.Equal(t, estimate{value: 50}, estimateOf(ops, readLatency))
	for _, o := range ops[:400] {
		o.Outcome = history.Fail
	}
	e := estimateOf(ops, availability)
	require.InDelta(t, 0.5, e.value, 1e-9)
	require.InDelta(t, 0.446, e.margin, 0.001)
}
