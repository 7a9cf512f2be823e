package table

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
)

// splitServing returns a partition of 2|1 nodes. The arguments are the numbers of the 10 requests that were served.
func splitServing(largerReads, largerWrites, smallerReads, smallerWrites int) []Split {
	of := func(ok int) checkers.Availability { return checkers.Availability{OK: ok, Fail: 10 - ok} }
	return []Split{{
		Rest:   Side{Nodes: 2, Price: Price{Reads: of(largerReads), Writes: of(largerWrites)}},
		CutOff: Side{Nodes: 1, Price: Price{Reads: of(smallerReads), Writes: of(smallerWrites)}},
	}}
}

func TestEachRowSaysWhatItChoosesInAPartition(t *testing.T) {
	m := matrixOf("linearizable", "partition", "✗", "✓", "✓")
	m.Setups[0].Cost.Stale = 3
	m.Prices = &Prices{Rows: []PriceRow{
		{Name: m.Rows[0].Name, Splits: splitServing(10, 10, 10, 10)},
		{Name: m.Rows[1].Name, Splits: splitServing(10, 10, 0, 1)},
		{Name: m.Rows[2].Name, Splits: splitServing(0, 0, 0, 0)},
	}}

	require.Equal(t, []string{
		"3/1/1: reads and writes work at every node; a read can be stale.",
		"3/2/2: reads and writes work only on the larger side.",
		"3/3/3: reads and writes stop.",
		"Consistency (CP: linearizable): 3/2/2.",
		"Availability (AP: every node serves): 3/1/1.",
		"Not classified, because nothing is served: 3/3/3.",
	}, m.partitions())
	require.Equal(t, []string{
		"3/2/2 stayed linearizable.", "3/3/3 served nothing in partitions, so no anomaly could show there.",
	}, m.answer())

	m.Prices.Rows[2].Splits = splitServing(10, 0, 10, 0)
	require.Contains(t, m.partitions(), "3/3/3: reads work at every node, and writes stop.")
}

func TestStaleReadsOutsideTheMeasuredPartitions(t *testing.T) {
	m := matrixOf("no-stale-read", "partition", "✗")
	m.Prices = &Prices{Rows: []PriceRow{{Name: m.Rows[0].Name, Splits: splitServing(10, 10, 0, 0)}}}
	require.Contains(t, m.partitions()[0], "although none was while the measured partitions lasted")
}

func TestASingleReplicaDoesNotEscapeCAP(t *testing.T) {
	m := matrixOf("linearizable", "partition", "✓")
	m.Setups[0].N = 1
	m.Prices = &Prices{Rows: []PriceRow{{Name: m.Rows[0].Name, Cells: make([]Price, 1)}}}
	require.Equal(t, []string{"1/1/1: a single replica cannot be split, so only its clients were cut off."}, m.partitions())
}
