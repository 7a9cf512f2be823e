package roles

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

func subjectOf(system harness.System, nodes int) *subject.Subject {
	return &subject.Subject{Name: "shaped", Settings: []subject.Setting{{
		Name: "plain", System: system, Nodes: nodes, Unfelt: "clock", RecoverWithin: 2 * time.Second, StartTimeout: 3 * time.Second,
	}}}
}

func specOf(system harness.System, nodes int, faults string) experiment.Spec {
	s := experiment.Default(subjectOf(system, nodes), experiment.Sim)
	s.Setting, s.Nemesis, s.Rate, s.Keys, s.WriteOnce, s.OpTimeout = "plain", faults, 150, 2, 0, 200*time.Millisecond
	s.SetDuration(16 * time.Second)
	s.Adjust(experiment.DefaultNodes)
	return s
}

func execute(t *testing.T, s experiment.Spec) *trial.Outcome {
	t.Helper()
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	return out
}

func requireHeld(t *testing.T, s experiment.Spec) *trial.Outcome {
	t.Helper()
	out := execute(t, s)
	require.Equal(t, checkers.Held, out.Verdict, "%s, seed %d\n%s", s.Nemesis, s.Seed, out.Story())
	return out
}

func TestClientsUseOnlyTheRolesThatServeThem(t *testing.T) {
	s := specOf(store{}, 5, "partition,power,pause")
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	out, err := experiment.Execute(t.Context(), s, experiment.Options{Dir: dir})
	require.NoError(t, err)
	require.Equal(t, checkers.Held, out.Verdict, out.Story())
	require.Len(t, out.Run.FinalReads, 3)

	saved, err := results.Load(dir.Path())
	require.NoError(t, err)
	require.Contains(t, results.Story(saved), "Roles: primary on node 0; replica on nodes 1 and 2; sentinel on nodes 3 and 4")
	again := checkers.Judge(saved.Input(), saved.Test.Claims, checkers.Budget{}, s.Judging())
	require.Equal(t, checkers.Held, checkers.Overall(again))
}

func TestASentinelNeedNotWrite(t *testing.T) {
	s := specOf(store{}, 5, "power")
	s.Schedule = []harness.Episode{{At: time.Second, For: time.Second, Fault: &nemesis.Power{Kill: nemesis.Kill{Targets: []int{4}}}}}
	requireHeld(t, s)
}

func TestClientsCutFromTheirPrimaryAreNoStall(t *testing.T) {
	s := specOf(store{}, 5, "partition:clients")
	s.Subject.Settings[0].Survives = func(int) int { return 1 }
	s.Claims = []checkers.Claim{checkers.Progresses}
	s.Schedule = []harness.Episode{{At: time.Second, For: 6 * time.Second, Fault: nemesis.NewClientPartition("cut", []int{0}, []int{0, 1, 2, 3, 4})}}
	require.Equal(t, checkers.Unknown, execute(t, s).Result(checkers.Progresses).Verdict)

	s.Nemesis, s.Schedule[0].Fault = "kill", &nemesis.Kill{Targets: []int{0}}
	require.Equal(t, checkers.Broken, execute(t, s).Result(checkers.Progresses).Verdict, "the store claims to survive this, and has no failover")
}

func TestOneNode(t *testing.T) {
	for _, faults := range []string{"partition,power", "partition:halves", "link", "all"} {
		for seed := range uint64(4) {
			s := specOf(store{}, 1, faults)
			s.Seed = seed
			s.Adjust(experiment.DropFaults)
			requireHeld(t, s)
		}
	}
	s := specOf(store{}, 1, "link:duplicate")
	require.ErrorContains(t, s.Validate(), "the cluster has one node")
}

func TestAFailedSetupKeepsTheLogs(t *testing.T) {
	for want, system := range map[string]store{
		"setup failed: no such user":                        {setupErr: errors.New("no such user")},
		"setup failed: unsupported operation":               {setupErr: errors.ErrUnsupported},
		"setup did not finish within 3 s (--start-timeout)": {setupTime: time.Minute},
	} {
		dir, err := results.Create(t.TempDir(), "run")
		require.NoError(t, err)
		_, err = experiment.Execute(t.Context(), specOf(system, 1, ""), experiment.Options{Dir: dir})
		require.ErrorContains(t, err, want)
		logs, _ := filepath.Glob(filepath.Join(dir.Path(), "logs", "*"))
		require.Len(t, logs, 1)
	}
}

func TestClusterSizes(t *testing.T) {
	s := specOf(store{}, 0, "")
	require.Equal(t, 5, s.Nodes, "the nearest size that the roles allow")
	s.Nodes = 3
	require.ErrorContains(t, s.Validate(), "shaped cannot have 3 nodes: use 1 or 5")
	require.ErrorContains(t, subjectOf(store{}, 2).Validate(), "cannot have 2 nodes")

	s = specOf(store{}, 1, "")
	require.NotContains(t, s.Command(), "--nodes")
	s.Nodes = 5
	require.Contains(t, strings.Join(s.Command(), " "), "--nodes 5")
}

func TestCampaignsUseTheSettingsSize(t *testing.T) {
	for _, nodes := range []int{0, 1} {
		of := subjectOf(store{}, nodes)
		base := matrix.Base(of)
		base.Rate = 300
		m, err := matrix.Run(t.Context(), matrix.Config{Base: base, Settings: []string{"plain"}, Nodes: []int{3, 5}, DefaultNodes: true,
			Mixes: []matrix.Mix{{Name: "kill", Nemesis: "kill"}}, Runs: 1})
		require.NoError(t, err)
		require.Len(t, m.Settings, 1)

		cfg := hunt.Usual(of, experiment.Sim)
		cfg.Base.Setting, cfg.Base.Rate, cfg.Base.Nemesis, cfg.Seeds = "plain", 300, "partition,kill", 6
		cfg.Pinned = []string{"keys"}
		report, err := hunt.Run(t.Context(), cfg)
		require.NoError(t, err)
		require.Empty(t, report.Total().Failures, report.Text(100))
	}
}
