//go:build !wasip1

package realworld

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"strconv"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
)

// A probe is sent several times, so that one lost packet is not mistaken for a partition.
const (
	probeTries  = 4
	probeGapMS  = 25
	probeWaitMS = probeTries*probeGapMS + 50
	probeLateMS = 50 // after the last one was surely sent
)

// Probe implements [harness.World]. The sender's holder sends a packet, and the receiver's reports whether
// it arrived. Both use the nodes' interfaces; no reply crosses the link.
func (nw *network) Probe(ctx context.Context, links []harness.Link) ([]bool, error) {
	if err := nw.refusal(harness.CanCut); err != nil {
		return nil, err
	}
	arrived := make([]bool, len(links))
	tasks := make([]func() error, len(links))
	for i, l := range links {
		from, err := nw.node(l.From)
		if err != nil {
			return nil, err
		}
		to, err := nw.node(l.To)
		if err != nil {
			return nil, err
		}
		tasks[i] = func() error {
			var err error
			if arrived[i], err = probe(ctx, from, to); err != nil {
				return fmt.Errorf("probe from node %d to node %d: %w", l.From, l.To, err)
			}
			return nil
		}
	}
	if err := all(tasks...); err != nil {
		return nil, err
	}
	return arrived, nil
}

func probe(ctx context.Context, from, to *member) (bool, error) {
	nonce := rand.Text()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // stops waiting for the sender once the packet has arrived
	sent := make(chan error, 1)
	go func() {
		sent <- from.holder.call(ctx, agent.OpSend, agent.SendArgs{
			To:    net.JoinHostPort(cmp.Or(to.prober, to.addr).String(), strconv.Itoa(to.probePort)),
			Nonce: nonce, Tries: probeTries, GapMS: probeGapMS,
		}, nil)
	}()
	arrived, err := to.awaitProbe(ctx, nonce, probeWaitMS)
	if arrived || err != nil {
		return arrived, err
	}
	// On a slow machine the waiting may have ended before the sending.
	if err := <-sent; err != nil {
		return false, err
	}
	return to.awaitProbe(ctx, nonce, probeLateMS)
}

func (n *member) awaitProbe(ctx context.Context, nonce string, ms int) (bool, error) {
	var r agent.AwaitResult
	err := n.holder.call(ctx, agent.OpAwait, agent.AwaitArgs{Nonce: nonce, MS: ms}, &r)
	return r.Arrived, err
}
