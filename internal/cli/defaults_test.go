package cli

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

func withDefaults(t *testing.T) *Program {
	p := two(t)
	p.Subjects = p.Subjects[1:]
	set := &p.Subjects[0].Settings[0]
	set.Rate, set.Duration, set.OpTimeout = 300, 4*time.Second, 100*time.Millisecond
	set.Nemesis, set.Unfelt = "pause,clock", "clock"
	return p
}

func TestRunUsesTheDefaultsOfItsSetting(t *testing.T) {
	run := func(args []string) *results.Run {
		out := t.TempDir()
		require.NoError(t, call(t, withDefaults(t), append(args, "-q", "--out", out)...))
		dirs, _ := filepath.Glob(filepath.Join(out, "sim-*"))
		stored, err := results.Load(dirs[0])
		require.NoError(t, err)
		return stored
	}
	for flags, want := range map[string]string{
		"": "--nemesis pause --duration 4s --rate 300 --op-timeout 100ms",
		"--nemesis none --rate 500 --op-timeout 1s": "--nemesis none --duration 4s --rate 500 --op-timeout 1s",
	} {
		first := run(strings.Fields("run --seed 1 --claims recovers " + flags))
		require.Contains(t, first.Test.ReplayCommand(), want)
		require.Equal(t, first.Verdicts.HistoryHash, run(first.Test.Replay[1:]).Verdicts.HistoryHash)
	}
}

func TestCampaignsUseTheDefaultsOfASetting(t *testing.T) {
	h := hunt.Usual(withDefaults(t).Subjects[0], experiment.Sim)
	h.Base.Setting, h.Seeds, h.Pinned = "only", 1, []string{"op-timeout"}
	report, err := hunt.Run(t.Context(), h)
	require.NoError(t, err)
	require.Subset(t, report.Args, []string{"--nemesis=pause", "--rate=300", "--duration=4s", "--op-timeout=200ms"})

	var seen [][]any
	m := matrix.Config{Base: h.Base, Pinned: h.Pinned, Settings: []string{"only"}, Runs: 1}
	m.Mixes = m.DefaultMixes(matrix.Mixes(experiment.Sim))
	m.Observe = func(s experiment.Spec, _ *trial.Outcome, _ error) {
		seen = append(seen, []any{s.Nemesis, s.Rate, s.OpTimeout})
	}
	_, err = matrix.Run(t.Context(), m)
	require.NoError(t, err)
	require.Equal(t, [][]any{{"", 300.0, h.Base.OpTimeout}, {"pause", 300.0, h.Base.OpTimeout}}, seen)
}
