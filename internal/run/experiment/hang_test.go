package experiment_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	kvstore "github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// fixedLeader is a system in which node 0 syncs every request before any node answers. It stores no values.
type fixedLeader struct{}

func (fixedLeader) Name() string                      { return "fixed leader" }
func (fixedLeader) Boot(h sim.Host) (sim.Node, error) { return leaderNode{h}, nil }

func (fixedLeader) Open(_ context.Context, w harness.World, _ int) (harness.Client, error) {
	return kvstore.New(leaderClient{w: w.(*sim.World)}), nil
}

func (fixedLeader) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

type leaderNode struct{ sim.Host }

func (leaderNode) Receive(int, any)   {}
func (leaderNode) Wake()              {}
func (n leaderNode) Synced(id uint64) { n.Reply(id, nil) }

func (n leaderNode) Request(id uint64, _ any) {
	n.Disk().Append("log", []byte("a record"))
	n.Disk().Sync(id)
}

type leaderClient struct {
	kvstore.Store
	w *sim.World
}

func (leaderClient) Close() error { return nil }

func (c leaderClient) Get(ctx context.Context, key string) (string, error) {
	return "", c.Put(ctx, key, "")
}

func (c leaderClient) Put(ctx context.Context, _, _ string) error {
	_, err := c.w.Call(ctx, 0, nil)
	return err
}

func TestStallUnderAHangingDiskBreaksProgress(t *testing.T) {
	s := experiment.Default(&subject.Subject{Name: "leader", Settings: []subject.Setting{{
		Name: "leader", System: fixedLeader{}, Survives: func(int) int { return 1 },
	}}}, experiment.Sim)
	s.Setting, s.Nemesis, s.Seed, s.Rate = "leader", "disk:hang:n0@1s-11s,survivable", 1, 100
	s.Claims, s.RecoverWithin = []checkers.Claim{checkers.Progresses, checkers.Recovers}, 5*time.Second
	s.SetDuration(20 * time.Second)
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Broken, out.Result(checkers.Progresses).Verdict, out.Story())
	require.Equal(t, checkers.Held, out.Result(checkers.Recovers).Verdict, out.Story())
	require.Contains(t, out.Story(), "hung sync")
}

func TestReferenceStoreSurvivesAimedFaults(t *testing.T) {
	for _, faults := range []string{"disk:hang", "disk:hang:all,kill", "disk:bitflip:count=1", "kill:all@boot", "power@boot,partition"} {
		for seed := range uint64(2) {
			out, different, err := experiment.Twice(t.Context(), spec("abd", faults, seed+1), experiment.Options{})
			require.NoError(t, err)
			require.Empty(t, different)
			require.Equal(t, checkers.Held, out.Verdict, out.Story())
		}
	}
}
