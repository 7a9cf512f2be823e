package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// What a bad link counts is what the nodes get: in one direction, and until its lease is over.
func TestBadLinks(t *testing.T) {
	const n, late = 1000, 50 * time.Millisecond
	there := harness.Link{From: 0, To: 1}
	for _, c := range []struct {
		harness.Impairment
		arrivals int
		ordered  bool
	}{
		{harness.Impairment{Effect: harness.LinkDelay, Share: 1, Delay: late, Jitter: late}, n, true},
		{harness.Impairment{Effect: harness.LinkLoss, Share: 0.3}, 0.7 * n, true},
		{harness.Impairment{Effect: harness.LinkCorrupt, Share: 0.3}, 0.7 * n, true},
		{harness.Impairment{Effect: harness.LinkDuplicate, Share: 0.3, Delay: late}, 1.3 * n, false},
		{harness.Impairment{Effect: harness.LinkReorder, Share: 0.3, Delay: late}, n, false},
	} {
		t.Run(string(c.Effect), func(t *testing.T) {
			var got []arrival
			cfg := still()
			cfg.System, cfg.Net.InOrder, cfg.Net.MayDuplicate = recording(&got), true, true
			w := newWorld(t, cfg)
			// send returns when each message that arrives was sent, and how many are late.
			send := func(from, to int) (sent []time.Duration, slow int) {
				got = nil
				for range n {
					w.send(from, to, time.Duration(w.Now()))
					pass(t, w, time.Millisecond)
				}
				pass(t, w, time.Second)
				for _, a := range got {
					at := a.msg.(time.Duration)
					require.LessOrEqual(t, a.at-at, time.Millisecond+c.Delay+c.Jitter)
					if sent = append(sent, at); a.at-at > late {
						slow++
					}
				}
				return sent, slow
			}
			healthy := func(from, to int) {
				sent, slow := send(from, to)
				require.Len(t, sent, n)
				require.Zero(t, slow)
			}
			require.NoError(t, w.SetLink(bg, there, c.Impairment, time.Minute))
			sent, slow := send(0, 1)
			require.InDelta(t, c.arrivals, len(sent), n/20)
			require.Equal(t, c.ordered, slices.IsSorted(sent))
			carried, err := w.Carried(bg, there)
			require.NoError(t, err)
			require.EqualValues(t, len(sent), n-carried.Lost+carried.Copies)
			require.EqualValues(t, slow, carried.Late+carried.Copies)
			require.Equal(t, c.Delay > 0, slow > 0)
			healthy(1, 0)
			pass(t, w, time.Minute)
			healthy(0, 1)
		})
	}
}

func TestBadLinksThatAreRefused(t *testing.T) {
	w := newWorld(t, still())
	for want, i := range map[string]harness.Impairment{
		"no connections": {Effect: harness.LinkReset, Share: 1},
		"MayDuplicate":   {Effect: harness.LinkDuplicate, Share: 1, Delay: time.Second},
		"needs a Delay":  {Effect: harness.LinkDelay, Share: 1},
		"Share":          {Effect: harness.LinkLoss},
	} {
		require.ErrorContains(t, w.SetLink(bg, harness.Link{From: 0, To: 1}, i, time.Second), want)
	}
}

// A narrow link spaces a burst out, and drops what would wait for more than a second.
func TestNarrowLink(t *testing.T) {
	var got []arrival
	cfg := still()
	cfg.System = recording(&got)
	w := newWorld(t, cfg)
	narrow := harness.Impairment{Effect: harness.LinkRate, Share: 1, Rate: 100 * 8 * messageBytes}
	require.NoError(t, w.SetLink(bg, harness.Link{From: 0, To: 1}, narrow, time.Minute))
	for i := range 200 {
		w.send(0, 1, i)
	}
	pass(t, w, 5*time.Second)
	require.Len(t, got, 101)
	require.Equal(t, time.Second, got[100].at-got[0].at)
}
