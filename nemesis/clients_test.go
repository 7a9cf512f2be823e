package nemesis_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

// oneWayCuts is a world that cuts only the way back to the clients.
type oneWayCuts struct{ harness.World }

func (o oneWayCuts) Cut(ctx context.Context, id string, links []harness.Link, lease time.Duration) error {
	return o.World.Cut(ctx, id, links[1:], lease)
}

func TestClientPartitionThatLeaks(t *testing.T) {
	f := undergo(t, "abd", &planted{Fault: unprobed()["clients cut"](), bug: func(w harness.World) harness.World { return oneWayCuts{w} }})
	require.False(t, f.InForce.OK)
	require.Contains(t, f.InForce.Evidence, "arrived on clients→n1, which is cut")
}

func TestClientPartitionHasNoSides(t *testing.T) {
	f := undergo(t, "abd", unprobed()["clients cut"]())
	require.Equal(t, []int{1}, f.Nodes)
	require.Len(t, f.Partition.Links, 2)
	require.Nil(t, f.Partition.Sides())
}

func TestClientsAreLeftAloneWhileTheHarnessAsks(t *testing.T) {
	specs, err := nemesis.Parse("join,kill:leader,partition:clients,link:delay:clients:leader")
	require.NoError(t, err)
	for seed := range uint64(20) {
		episodes, err := nemesis.Schedule(seed, specs, 3, time.Minute)
		require.NoError(t, err)
		for i, e := range episodes {
			for _, later := range episodes[i+1:] {
				if harness.StrikesClients(e.Fault) || harness.StrikesClients(later.Fault) {
					require.GreaterOrEqual(t, later.At, e.At+e.For)
				}
			}
		}
	}
}

func TestNetworkOptions(t *testing.T) {
	for entry, want := range map[string]string{
		"link:delay:50ms:n0-to-n2":          "delay +50 ms: n0→n2",
		"link:delay:50ms:jitter=10ms:n2-n1": "delay +50 ms to 60 ms: n2→n1 n1→n2",
		"link:loss:20%:clients:all":         "loss 20 %: clients→n0 clients→n1 clients→n2",
		"link:rate:64kbit:n1-to-n0":         "rate 64 kbit/s: n1→n0",
		"partition:clients:all":             "clients: cut from n0 n1 n2",
	} {
		specs, err := nemesis.Parse(entry)
		require.NoError(t, err)
		episodes, err := nemesis.Schedule(1, specs, 3, 10*time.Second)
		require.NoError(t, err)
		require.Equal(t, want, episodes[0].Fault.String())
		require.NoError(t, episodes[0].Fault.(interface{ Validate() error }).Validate())
	}
	for entry, want := range map[string]string{
		"link:duplicate:clients":  "hides duplicates",
		"link:loss:n0-n1:clients": "cannot be combined with a target",
		"link:loss:n1-n1":         "no link to itself",
		"link:loss:50ms":          "option of link:loss",
	} {
		_, err := nemesis.Parse(entry)
		require.ErrorContains(t, err, want)
	}
}

func TestClientPartitionWithoutClients(t *testing.T) {
	f := unprobed()["clients cut"]()
	require.ErrorContains(t, reporting{}.prove(t, f, f.ProveInForce), "they did not notice")
	require.ErrorContains(t, reporting{}.prove(t, f, func(ctx context.Context, w harness.World) (string, error) {
		require.NoError(t, f.Heal(ctx, w))
		return f.ProveHealed(ctx, w)
	}), "none of the clients' own messages")
}
