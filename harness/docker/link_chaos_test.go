//go:build chaos

package docker_test

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/nemesis"
)

var (
	there = harness.Link{From: 0, To: 1}
	back  = harness.Link{From: 1, To: 0}

	lossy = harness.Impairment{Effect: harness.LinkLoss, Share: 1}
	slow  = harness.Impairment{Effect: harness.LinkDelay, Share: 1, Delay: 50 * time.Millisecond}
)

// burst is how many datagrams are sent at a time. A socket's buffer holds twice as many.
const burst = 64

// TestLinks holds the world's counts against what the nodes' processes get. The parts that count
// datagrams come before those with connections, whose upkeep would be counted too.
func TestLinks(t *testing.T) {
	t.Parallel()
	w := start(t, docker.Config{Nodes: 2})
	without := len(leftOf(t, w.Run()))
	require.NoError(t, w.Supports(harness.CanImpair))
	require.Len(t, leftOf(t, w.Run()), without+2, "the agents come when they are asked for")
	for _, part := range []struct {
		name string
		test func(*testing.T, *docker.World)
	}{
		{"a fault that only probes meet is not proved", linkUnnoticed},
		{"loss, in one direction and across a restart", linkLoss},
		{"duplicate", linkDuplicate},
		{"reorder", linkReorder},
		{"rate", linkRate},
		{"corrupt", linkCorrupt},
		{"delay", linkDelay},
		{"clients", linkClients},
		{"TCP hides copies", linkDuplicateTCP},
		{"reset", linkReset},
		{"a fault ends with its lease", linkLease},
		{"links heal without their agents", linkAgentLost},
	} {
		if !t.Run(part.name, func(t *testing.T) { part.test(t, w) }) {
			return
		}
	}
	require.NoError(t, w.Close(t.Context()))
	require.Empty(t, leftOf(t, w.Run()))
	require.ErrorIs(t, w.SetLink(t.Context(), there, lossy, lease), harness.ErrClosed)
}

func endOf(w *docker.World, l harness.Link) string {
	return fmt.Sprintf("%s:%d", w.NodeAddr(l.To), testnodePort)
}

func sendBurst(t *testing.T, w *docker.World, l harness.Link) {
	t.Helper()
	_, err := get(t.Context(), w.Addr(l.From), "/send", url.Values{"to": {endOf(w, l)}, "n": {strconv.Itoa(burst)}})
	require.NoError(t, err)
}

// received returns the numbers in the datagrams that a node has got since it was last asked.
func received(t *testing.T, w *docker.World, node int) (numbers []int) {
	t.Helper()
	text, err := get(t.Context(), w.Addr(node), "/received", nil)
	require.NoError(t, err)
	for field := range strings.FieldsSeq(text) {
		n, err := strconv.Atoi(field)
		require.NoError(t, err)
		numbers = append(numbers, n)
	}
	return numbers
}

// receive waits for just so many datagrams.
func receive(t *testing.T, w *docker.World, node, n int) (numbers []int) {
	t.Helper()
	eventually(t, "the datagrams arrive", func() bool {
		numbers = append(numbers, received(t, w, node)...)
		return len(numbers) >= n
	})
	require.Len(t, numbers, n)
	return numbers
}

// timeFetch returns how long a request over a link takes, by its sender's clock.
func timeFetch(t testing.TB, w *docker.World, l harness.Link, path string) (time.Duration, error) {
	text, err := get(t.Context(), w.Addr(l.From), "/timed", url.Values{"url": {"http://" + endOf(w, l) + path}})
	if err != nil {
		return 0, err
	}
	return time.ParseDuration(text + "ns")
}

func carriedThere(t *testing.T, w *docker.World) harness.Carried {
	t.Helper()
	c, err := w.Carried(t.Context(), there)
	require.NoError(t, err)
	return c
}

// underLink calls f under a fault of the link there, which has to be proved and healed.
func underLink(t *testing.T, w *docker.World, i harness.Impairment, f func()) {
	t.Helper()
	fault := &nemesis.Link{Links: []harness.Link{there}, Impairment: i}
	require.NoError(t, fault.Apply(t.Context(), w, lease))
	f()
	_, err := fault.ProveInForce(t.Context(), w)
	require.NoError(t, err)

	require.NoError(t, fault.Heal(t.Context(), w))
	sendBurst(t, w, there)
	receive(t, w, there.To, burst)
	evidence, err := fault.ProveHealed(t.Context(), w)
	require.NoError(t, err)
	require.Contains(t, evidence, "arrived unharmed")
}

func linkUnnoticed(t *testing.T, w *docker.World) {
	require.Zero(t, carriedThere(t, w))
	fault := &nemesis.Link{Links: []harness.Link{there}, Impairment: lossy}
	require.NoError(t, fault.Apply(t.Context(), w, lease))
	_, err := w.Probe(t.Context(), fault.Links)
	require.NoError(t, err)
	_, err = fault.ProveInForce(t.Context(), w)
	require.ErrorContains(t, err, "did not notice")
}

func linkLoss(t *testing.T, w *docker.World) {
	underLink(t, w, harness.Impairment{Effect: harness.LinkLoss, Share: 0.5}, func() {
		require.NoError(t, w.Kill(t.Context(), there.To, lease))
		require.NoError(t, w.Start(t.Context(), there.To))
		eventually(t, "it serves again", func() bool { return testSystem{}.Ready(t.Context(), w.Addr(there.To)) == nil })
		sendBurst(t, w, there)
		eventually(t, "all are counted", func() bool { return carriedThere(t, w).Sent == burst })
		got := receive(t, w, there.To, burst-int(carriedThere(t, w).Lost))
		require.NotEmpty(t, got)
		require.NotContains(t, got, 0, "the first is always struck")
		sendBurst(t, w, back)
		receive(t, w, back.To, burst)
	})
}

func linkDuplicate(t *testing.T, w *docker.World) {
	underLink(t, w, harness.Impairment{Effect: harness.LinkDuplicate, Share: 1, Delay: slow.Delay}, func() {
		sendBurst(t, w, there)
		got := receive(t, w, there.To, 2*burst)
		slices.Sort(got)
		for i, n := range got {
			require.Equal(t, i/2, n)
		}
		c := carriedThere(t, w)
		require.EqualValues(t, burst, c.Copies)
		require.EqualValues(t, burst, c.Sent, "a copy is no message of the node")
	})
}

func linkReorder(t *testing.T, w *docker.World) {
	underLink(t, w, harness.Impairment{Effect: harness.LinkReorder, Share: 0.5, Delay: slow.Delay}, func() {
		sendBurst(t, w, there)
		require.False(t, slices.IsSorted(receive(t, w, there.To, burst)))
	})
}

func linkDelay(t *testing.T, w *docker.World) {
	underLink(t, w, slow, func() {
		sendBurst(t, w, there)
		require.IsIncreasing(t, receive(t, w, there.To, burst), "without jitter the order is kept")
		took, err := timeFetch(t, w, there, "/ready")
		require.NoError(t, err)
		require.GreaterOrEqual(t, took, slow.Delay)
	})
}

func linkRate(t *testing.T, w *docker.World) {
	const smallest = 8 * 29 // bits of a datagram
	underLink(t, w, harness.Impairment{Effect: harness.LinkRate, Share: 1, Rate: 5 * burst * smallest}, func() {
		began := time.Now()
		sendBurst(t, w, there)
		require.IsIncreasing(t, receive(t, w, there.To, burst))
		require.GreaterOrEqual(t, time.Since(began), time.Second/5)
	})
}

func linkCorrupt(t *testing.T, w *docker.World) {
	underLink(t, w, harness.Impairment{Effect: harness.LinkCorrupt, Share: 1}, func() {
		sendBurst(t, w, there)
		eventually(t, "the kernel rejects all", func() bool { return carriedThere(t, w).Rejected == burst })
		require.Empty(t, received(t, w, there.To))
	})
	_, err := timeFetch(t, w, there, "/ready") // connects
	require.NoError(t, err)
	underLink(t, w, harness.Impairment{Effect: harness.LinkCorrupt, Share: 0.001}, func() {
		_, err := timeFetch(t, w, there, "/ready")
		require.NoError(t, err, "TCP sends it again")
	})
}

// linkClients delays the clients of node 1, and then cuts them off.
func linkClients(t *testing.T, w *docker.World) {
	ctx := t.Context()
	ask := func(ctx context.Context) error { return testSystem{}.Ready(ctx, w.Addr(1)) }
	under := func(f harness.Fault, meanwhile func()) {
		require.NoError(t, f.Apply(ctx, w, lease))
		meanwhile()
		evidence, err := f.ProveInForce(ctx, w)
		require.NoError(t, err)
		require.Contains(t, evidence, "the clients' own messages")
		require.NoError(t, f.Heal(ctx, w))
		require.NoError(t, ask(ctx))
		_, err = f.ProveHealed(ctx, w)
		require.NoError(t, err)
	}
	under(&nemesis.Link{Links: []harness.Link{{From: harness.Clients, To: 1}}, Impairment: slow}, func() {
		began := time.Now()
		require.NoError(t, ask(ctx))
		require.GreaterOrEqual(t, time.Since(began), slow.Delay)
	})
	cut := nemesis.NewClientPartition("p", []int{1}, []int{0, 1})
	under(cut, func() {
		short, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
		defer cancel()
		require.ErrorIs(t, ask(short), context.DeadlineExceeded)
		_, err := timeFetch(t, w, there, "/ready")
		require.NoError(t, err, "node 0 is reached, and reaches node 1")
	})

	require.NoError(t, cut.Apply(ctx, w, 500*time.Millisecond))
	eventually(t, "the lease ends", func() bool { return ask(ctx) == nil })
	require.NoError(t, ask(ctx))
	_, err := cut.ProveInForce(ctx, w)
	require.ErrorContains(t, err, "arrived on clients→n1, which is cut")
}

func TestClientLinksThroughPublishedPorts(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	linkClients(t, start(t, docker.Config{Nodes: 2, Publish: true}))
}

func linkDuplicateTCP(t *testing.T, w *docker.World) {
	underLink(t, w, harness.Impairment{Effect: harness.LinkDuplicate, Share: 1, Delay: time.Millisecond}, func() {
		_, err := timeFetch(t, w, back, "/bulk?n=500001")
		require.NoError(t, err)
	})
}

func linkReset(t *testing.T, w *docker.World) {
	underLink(t, w, harness.Impairment{Effect: harness.LinkReset, Share: 1}, func() {
		_, err := timeFetch(t, w, there, "/ready")
		require.ErrorContains(t, err, "connection reset by peer", "the sender of a request")
		_, err = timeFetch(t, w, back, "/bulk?n=100000")
		require.ErrorContains(t, err, "connection reset by peer", "the receiver of a long answer")
		sendBurst(t, w, there)
		receive(t, w, there.To, burst)
	})
}

func linkLease(t *testing.T, w *docker.World) {
	require.ErrorContains(t, w.SetLink(t.Context(), there, lossy, 0), "lease")
	const short = 50 * time.Millisecond
	before := w.Now()
	require.NoError(t, w.SetLink(t.Context(), there, lossy, short))
	eventually(t, "the link is healthy", func() bool { return carriedThere(t, w).Effect == "" })
	require.GreaterOrEqual(t, carriedThere(t, w).Since, before+int64(short))
	sendBurst(t, w, there)
	receive(t, w, there.To, burst)
}

func linkAgentLost(t *testing.T, w *docker.World) {
	other := another(t)
	heals := func(l harness.Link) func() bool {
		return func() bool {
			sendBurst(t, w, l)
			return len(received(t, w, l.To)) > 0
		}
	}
	require.NoError(t, w.SetLink(t.Context(), there, lossy, lease))
	other.kills(w.Run(), agent.RoleLink, there.To)
	requireLoss(t, w, false, "impairs the links to node 1 was lost")
	eventually(t, "the agent is dead: packets pass", heals(there))
	_, err := w.Carried(t.Context(), there)
	require.Error(t, err, "and nothing is proved")

	id := other.container(w.Run(), agent.RoleLink, back.To)
	require.NoError(t, w.SetLink(t.Context(), back, lossy, time.Second))
	require.NoError(t, other.ContainerPause(t.Context(), id))
	eventually(t, "the agent stands still: the kernel ends the lease", heals(back))
}

// TestLinksAreRefused has the kernel deny the agent its queue, by taking that first.
func TestLinksAreRefused(t *testing.T) {
	t.Parallel()
	w, ctx, other := start(t, docker.Config{Nodes: 1}), t.Context(), another(t)
	holder, err := other.ContainerInspect(ctx, other.container(w.Run(), agent.RoleHolder, 0))
	require.NoError(t, err)
	rival, err := other.ContainerCreate(ctx, &container.Config{
		Image: holder.Image, OpenStdin: true, Labels: map[string]string{agent.LabelRun: w.Run()},
		Env: []string{agent.EnvRole + "=" + agent.RoleLink, agent.EnvNetwork + "=" + w.NodeAddr(0).String() + "/24"},
	}, &container.HostConfig{NetworkMode: container.NetworkMode("container:" + holder.ID), CapAdd: []string{"NET_ADMIN"}}, nil, nil, "")
	require.NoError(t, err)
	output, err := other.ContainerAttach(ctx, rival.ID, container.AttachOptions{Stream: true, Stdout: true})
	require.NoError(t, err)
	defer output.Close()
	require.NoError(t, other.ContainerStart(ctx, rival.ID, container.StartOptions{}))
	_, err = output.Reader.ReadByte()
	require.NoError(t, err, "its greeting")

	err = nemesis.Check(w, []harness.Episode{{Fault: &nemesis.Link{Impairment: slow}}})
	require.ErrorContains(t, err, "does not support the fault link:delay")
	require.ErrorContains(t, err, "NETFILTER_NETLINK_QUEUE")
	require.Empty(t, w.Losses())
}

// BenchmarkLink measures a link as a node's process sees it.
func BenchmarkLink(b *testing.B) {
	w := start(b, docker.Config{Nodes: 2})
	median := func(b *testing.B, path string) time.Duration {
		var all []time.Duration
		for b.Loop() {
			took, err := timeFetch(b, w, back, path)
			require.NoError(b, err)
			all = append(all, took)
		}
		slices.Sort(all)
		return all[len(all)/2]
	}
	throughput := func(b *testing.B) {
		const size = 4 << 20
		b.ReportMetric(8*size/1e6/median(b, "/bulk?n="+strconv.Itoa(size)).Seconds(), "Mbit/s")
	}
	b.Run("no agent", throughput)
	require.NoError(b, w.Supports(harness.CanImpair))
	b.Run("healthy", throughput)
	// All packets go through the queue and on at once. One in a thousand is copied.
	rare := harness.Impairment{Effect: harness.LinkDuplicate, Share: 0.001, Delay: time.Millisecond}
	require.NoError(b, w.SetLink(b.Context(), there, rare, time.Hour))
	b.Run("through the queue", throughput)
	require.NoError(b, w.SetLink(b.Context(), there, slow, time.Hour))
	b.Run("delay", func(b *testing.B) { b.ReportMetric(1000*median(b, "/ready").Seconds(), "p50-ms") })
}
