package runner

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
)

// real is a store whose clients or nodes wait for a channel.
type real struct {
	gossip
	in      string
	channel chan struct{}
}

type realNode struct {
	sim.Node
	channel chan struct{}
}

func (s real) Boot(h sim.Host) (sim.Node, error) {
	n, err := s.gossip.Boot(h)
	if s.in == "Receive" {
		n = realNode{n, s.channel}
	}
	return n, err
}

func (n realNode) Receive(from int, msg any) {
	<-n.channel
	n.Node.Receive(from, msg)
}

type realClient struct {
	harness.Client
	channel chan struct{}
}

func (s real) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	if s.in == "Open" {
		<-s.channel
	}
	c, err := s.gossip.Open(ctx, w, node)
	if s.in == "Invoke" || s.in == "slow" {
		c = realClient{c, s.channel}
	}
	return c, err
}

func (c realClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	if c.channel == nil && op.F == history.Write && op.Arg < 10 {
		time.Sleep(25 * time.Second)
	}
	if c.channel != nil && op.Arg == 7 {
		<-c.channel
	}
	return c.Client.Invoke(ctx, key, op)
}

func (s real) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	if s.in == "Inspect" {
		<-s.channel
	}
	return s.gossip.Inspect(ctx, w, node, keys)
}

// A simulated run whose client, fault or node waits for something real ends with an error that
// names the call.
func TestWhatStopsTheWorld(t *testing.T) {
	for in, says := range map[string][]string{
		"Open":    {`System.Open does not return`, `runner\.real\.Open\(`},
		"Invoke":  {`Client.Invoke for a write on key "\w+" at node \d does not return`, `runner\.realClient\.Invoke\(`},
		"Inspect": {`System.Inspect does not return`, `runner\.real\.Inspect\(`},
		"Heal":    {`Fault.Heal does not return`, `runner\.\(\*fault\)\.Heal\(`},
		"Receive": {`a call to a node .* does not return`, `runner\.realNode\.Receive\(`},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := real{in: in, channel: make(chan struct{})}
			w, err := sim.New(sim.Config{System: s, Nodes: 3, Seed: 1})
			require.NoError(t, err)
			test := simTest(1)
			test.System = s
			if in == "Heal" {
				test.Faults[0].Fault = &fault{kind: "stuck", heal: func(context.Context, harness.World) error { <-s.channel; return nil }}
			}
			_, err = harness.Run(t.Context(), test, w, harness.Options{})
			require.ErrorIs(t, err, harness.ErrStandstill)
			for _, text := range says {
				require.Regexp(t, text, err.Error())
			}
			require.NotContains(t, err.Error(), "assay/harness.(*")
			close(s.channel) // the run that was given up comes to its end
			synctest.Wait()
			require.NoError(t, w.Close(t.Context()))
		})
	}
}

// A client that only takes long is waited for.
func TestSlowIsNoStandstill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := real{in: "slow"}
		w, err := sim.New(sim.Config{System: s, Nodes: 3, Seed: 1})
		require.NoError(t, err)
		test, began := simTest(1), time.Now()
		test.System = s
		_, err = harness.Run(t.Context(), test, w, harness.Options{})
		require.NoError(t, err)
		require.Greater(t, time.Since(began), time.Minute, "it was looked at twice while it waited")
		require.NoError(t, w.Close(t.Context()))
	})
}
