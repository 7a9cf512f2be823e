package nemesis

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// lateMessage is a world in which a client sends one message just after the first sample of the traffic.
type lateMessage struct {
	harness.World
	delivered uint64
	samples   int
	now       time.Duration
}

func (w *lateMessage) System() harness.System { return nil }
func (w *lateMessage) Nodes() int             { return 1 }
func (w *lateMessage) Now() int64             { return int64(w.now) }

func (w *lateMessage) Sleep(_ context.Context, d time.Duration) error {
	w.now += d
	return nil
}

func (w *lateMessage) Traffic(_ context.Context, links []harness.Link) ([]harness.Traffic, error) {
	traffic := make([]harness.Traffic, len(links))
	if w.samples > 0 {
		traffic[0] = harness.Traffic{Sent: 1, Delivered: w.delivered}
	}
	w.samples++
	return traffic, nil
}

func TestHealingWaitsForAMessageThatWasJustSent(t *testing.T) {
	p := NewClientPartition("p", []int{0}, []int{0})
	p.ownClients = true
	p.restored = make([]harness.Traffic, len(p.Links))

	_, err := p.ProveHealed(t.Context(), &lateMessage{delivered: 1})
	require.NoError(t, err)

	_, err = p.ProveHealed(t.Context(), &lateMessage{})
	require.ErrorContains(t, err, "none of the clients' own messages has arrived")
}
