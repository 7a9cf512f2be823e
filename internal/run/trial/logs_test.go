package trial_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/diagnose/timeline"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
)

// verbose is a system whose nodes log 4 MB in the first two seconds of the history.
type verbose struct {
	*sut.System
	hosts map[int]sim.Host
}

func (v verbose) Boot(h sim.Host) (sim.Node, error) {
	v.hosts[h.ID()] = h
	return v.System.Boot(h)
}

const (
	verboseLines = 2000
	bootTime     = 1500 * time.Millisecond
)

func (v verbose) Setup(ctx context.Context, w harness.World) error {
	err := w.Sleep(ctx, bootTime)
	w.Go(context.WithoutCancel(ctx), func(ctx context.Context) {
		for i := 0; i < verboseLines && w.Sleep(ctx, time.Millisecond) == nil; i++ {
			v.hosts[0].Logf("Line %d has first\nsecond and 1 %s", i+1, strings.Repeat("x", 2000))
		}
	})
	return err
}

func TestSavedRunHasWholeLogsOnTheClockOfTheHistory(t *testing.T) {
	for _, secrets := range [][]string{nil, {"first\nsecond", "500000000", "1"}} {
		tst, o := test(t, "abd", "none")
		system := verbose{tst.System.(*sut.System), map[int]sim.Host{}}
		tst.System, o.Secrets = system, secrets
		o.Start = func(context.Context) (harness.World, error) {
			return sim.New(sim.Config{System: system, Nodes: 3, Seed: 1})
		}
		unsaved, err := trial.Run(t.Context(), tst, o)
		require.NoError(t, err)
		o.Dir, err = results.Create(t.TempDir(), "run")
		require.NoError(t, err)
		out, err := trial.Run(t.Context(), tst, o)
		require.NoError(t, err)
		require.Equal(t, unsaved.Hash, out.Hash)

		run, err := results.Load(o.Dir.Path())
		require.NoError(t, err)
		tl, err := timeline.Open(run)
		require.NoError(t, err)
		defer tl.Close()
		require.Empty(t, tl.Notes)
		var logged []timeline.Entry
		for e, err := range tl.Entries(timeline.Filter{Window: timeline.All, Nodes: []int{0}}) {
			require.NoError(t, err)
			if e.Kind == timeline.Log {
				logged = append(logged, e)
			}
		}
		require.Len(t, logged, 1+verboseLines)
		require.EqualValues(t, -bootTime, logged[0].At)
		want := "has first\nsecond and 1 x"
		if secrets != nil {
			want = "has [redacted]\n and [redacted] x"
		}
		for i := 2; i <= verboseLines; i++ {
			require.EqualValues(t, time.Duration(i)*time.Millisecond, logged[i].At)
			require.True(t, strings.HasPrefix(logged[i].Text, fmt.Sprint("Line ", i, " ", want)), "%.60s", logged[i].Text)
		}
		page, err := os.Stat(o.Dir.PagePath())
		require.NoError(t, err)
		require.Less(t, page.Size(), int64(400<<10))
	}
}
