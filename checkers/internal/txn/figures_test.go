package txn

import (
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/cputime"
)

var (
	longTxns  = flag.Int("txns", 20_000, "transactions of TestLongFile and TestLongOnline")
	longStale = flag.Float64("stale", 0, "the share of stale reads in TestLongFile")
)

// TestLongFile logs its cost. Memory is bounded by 4 GB per 22,000,000 transactions.
func TestLongFile(t *testing.T) {
	d := elleLike(*longTxns)
	d.stale = *longStale
	f, err := os.Create(filepath.Join(t.TempDir(), "history.assay"))
	require.NoError(t, err)
	defer f.Close()
	require.NoError(t, d.record(history.NewRecorder(f, history.WriteOnly())).Close(0))
	_, err = f.Seek(0, 0)
	require.NoError(t, err)

	defer debug.SetGCPercent(debug.SetGCPercent(25)) // as assay check does
	runtime.GC()
	var got []verdict.Result
	spent := cputime.Spent(func() {
		got, _, err = CheckStream(func(to history.Sink) (error, error) { return history.Stream(f, to) },
			[]verdict.Claim{verdict.StrictSerializable}, verdict.Options{}, verdict.Budget{Memory: 4 << 30})
	})
	require.NoError(t, err)
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	t.Logf("%v of CPU, %d MB from the system: %s", spent, m.Sys/1e6, got[0].Reason)
	want := verdict.Held
	if d.stale > 0 {
		want = verdict.Broken
	}
	require.Equal(t, want, got[0].Verdict)
	if d.txns >= 2_000_000 {
		require.Less(t, float64(m.Sys), 4e9*float64(d.txns)/22e6)
	}
}

// TestLongOnline logs its rate. The rate includes generating the transactions.
func TestLongOnline(t *testing.T) {
	online := NewOnline([]verdict.Claim{verdict.StrictSerializable}, verdict.Options{})
	spent := cputime.Spent(func() { elleLike(*longTxns).watch(online) })
	t.Logf("%.0f transactions a second of CPU", float64(*longTxns)/spent.Seconds())
	_, broken := online.Broken()
	require.False(t, broken)
}

func BenchmarkAllLevels(b *testing.B) {
	for _, c := range []struct {
		name      string
		registers int
		stale     float64
	}{{"lists", 0, 0}, {"stale-lists", 0, 0.1}, {"registers", 10, 0}, {"stale-registers", 10, 0.1}} {
		b.Run(c.name, func(b *testing.B) {
			d := elleLike(100_000)
			d.registers, d.stale = c.registers, c.stale
			h := d.history()
			var spent time.Duration
			for b.Loop() {
				spent += cputime.Spent(func() { check(h, verdict.Options{}, allLevels...) })
			}
			b.ReportMetric(float64(spent)/float64(b.N*d.txns), "cpu-ns/txn")
		})
	}
}
