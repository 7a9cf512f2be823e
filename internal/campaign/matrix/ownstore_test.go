package matrix

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// ownStore returns a grid of a user's store with two levels. If ignores is set, the store always uses 3/1/1.
func ownStore(ignores bool) Config {
	store := &subject.Subject{Name: "store", Settings: []subject.Setting{{
		Name: "lww", Quorums: "3/Safe/Safe",
		Levels:   []subject.Level{{Name: "Fast", Replicas: "1", Only: "read"}, {Name: "Safe", Replicas: "quorum"}},
		Promises: []subject.Promise{{Claim: checkers.FreshReads, If: "r == safe"}, {Claim: checkers.NoLostWrites}},
		Configure: func(c subject.Configuration) (harness.System, error) {
			p, err := sut.ProfileByName("majority-lww")
			p.N, p.R, p.W = c.N, c.R, c.W
			if ignores {
				p.R, p.W = 1, 1
			}
			return sut.New(p), err
		},
	}}}
	return Config{Base: Base(store), Settings: store.Names(), Grid: 3, Nodes: []int{3}, Runs: 1, Prices: true,
		Mixes: []Mix{{Name: "none"}}, Claims: []checkers.Claim{checkers.NoLostWrites}, Recommend: true}
}

func TestGridHasOnlyTheLevels(t *testing.T) {
	m, table := tableOf(t, ownStore(false))
	require.Equal(t, []string{"lww 3/Fast/Safe", "lww 3/Safe/Safe"}, m.Settings)
	require.Regexp(t, `lww +3/Safe/Safe +yes`, table)
	require.NotContains(t, table, "no effect")
	require.NotContains(t, table, "Excluded")
}

func TestIgnoredQuorumsAreReported(t *testing.T) {
	_, table := tableOf(t, ownStore(true))
	require.Regexp(t, `R and W had no effect: .* lww 3/Fast/Safe and lww 3/Safe/Safe`, table)
	require.Contains(t, table, "a side served with too few nodes")
	require.Regexp(t, `Excluded for a broken promise.*: 3/Safe/Safe\.`, table)
}

func TestEveryNodeSharesTheWeightOfOneSplit(t *testing.T) {
	s := Base(sut.Subject())
	s.Nodes = 5
	var runs []priceRun
	for _, x := range situationsOf(&s, true) {
		p := priceRun{situation: x, spec: s}
		if !x.isLost(0) { // it owns every key
			p.served.value = 1
		}
		runs = append(runs, p)
	}
	require.InDelta(t, (0.8+1)/2, *costOf(runs).Served, 1e-9)
}

func TestCostRunBreaksItsCell(t *testing.T) {
	c := ownStore(true)
	c.Mixes, c.Claims = []Mix{MixOf("partition")}, []checkers.Claim{checkers.FreshReads}
	c.Base.Clients, c.Base.Rate = 1, 5 // too little load for a stale read in the ordinary run
	c.Out = t.TempDir()
	m, _ := tableOf(t, c)
	cell := m.Rows[1].Cells[0]
	require.Equal(t, 1, cell.Broken)
	require.Equal(t, "the load that measures costs", cell.Aim)
	require.DirExists(t, cell.Path)
}

// passiveStore has nodes that only acknowledge requests, and clients that count the acknowledgements.
type passiveStore struct{ r, w int }

func (passiveStore) Name() string                      { return "passive" }
func (passiveStore) Boot(h sim.Host) (sim.Node, error) { return passiveNode{h}, nil }

func (s passiveStore) Open(_ context.Context, w harness.World, _ int) (harness.Client, error) {
	return quorumClient{s, w.(*sim.World)}, nil
}

type passiveNode struct{ host sim.Host }

func (n passiveNode) Request(id uint64, _ any) { n.host.Reply(id, true) }
func (passiveNode) Receive(int, any)           {}
func (passiveNode) Wake()                      {}
func (passiveNode) Synced(uint64)              {}

type quorumClient struct {
	passiveStore
	world *sim.World
}

func (quorumClient) Close() error { return nil }

func (c quorumClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	missing := c.w
	if op.F == history.Read {
		missing, op.Out = c.r, history.Nil
	}
	for node := range c.world.Nodes() {
		limited, cancel := c.world.Timeout(ctx, 50*time.Millisecond)
		_, err := c.world.Call(limited, node, key)
		cancel()
		if err == nil {
			missing--
		}
	}
	if missing > 0 {
		return errors.New("no quorum")
	}
	return nil
}

func TestClientSideQuorumsHaveAvailability(t *testing.T) {
	store := &subject.Subject{Name: "store", Settings: []subject.Setting{{
		Name: "passive", Quorums: "3/2/2", Promises: []subject.Promise{{Claim: checkers.Recovers}},
		Configure: func(c subject.Configuration) (harness.System, error) { return passiveStore{c.R, c.W}, nil },
	}}}
	m, table := tableOf(t, Config{Base: Base(store), Settings: store.Names(), Runs: 1, Prices: true,
		Quorums: []Quorums{{N: 3, R: 2, W: 2}, {N: 3, R: 1, W: 3}},
		Mixes:   []Mix{{Name: "none"}}, Claims: []checkers.Claim{checkers.Recovers}})
	require.Contains(t, table, "all clients were cut")
	require.InDelta(t, 1, *m.Setups[0].Cost.Served, 0.01)
	require.InDelta(t, 0.5, *m.Setups[1].Cost.Served, 0.01)
	require.Zero(t, m.ExitStatus(), table)
	require.NotContains(t, table, "no effect")
}

func (passiveStore) Inspect(_ context.Context, _ harness.World, _ int, keys []string) ([]harness.Replica, error) {
	return make([]harness.Replica, len(keys)), nil
}
