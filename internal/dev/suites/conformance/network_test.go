package conformance

import (
	"context"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/suites/conformance/witness"
	"github.com/assay-chaos/assay/nemesis"
)

// Links are made to strike half of all datagrams. That a burst has fewer than these, struck or
// spared, happens less often than once in 10⁹ times.
const (
	share = 0.5
	few   = witness.BurstLength / 8
)

// links returns all that are between members.
func (s *scene) links() (all []harness.Link) {
	for _, from := range s.members {
		for _, to := range without(s.members, []int{from}) {
			all = append(all, harness.Link{From: from, To: to})
		}
	}
	return all
}

// burst has each member send a burst to each other one.
func (s *scene) burst() {
	s.bursts++
	for _, node := range s.members {
		s.tell(node, witness.Request{Op: witness.Burst, N: s.bursts})
	}
}

// arrivals are those of one burst over one link.
type arrivals []witness.Arrival

// arrived waits until at least so much of the latest burst has come over a link.
func (s *scene) arrived(l harness.Link, least int) (got arrivals) {
	s.eventually(func() error {
		all := s.tell(l.To, witness.Request{Op: witness.Arrivals, N: s.bursts}).Arrivals
		got = slices.DeleteFunc(all, func(a witness.Arrival) bool { return a.From != l.From })
		return unless(len(got) >= least, "%v: %d datagrams have come, and not %d", l, len(got), least)
	})
	return got
}

// whole waits for all of the latest burst, and requires that nothing has come twice.
func (s *scene) whole(l harness.Link) arrivals {
	got := s.arrived(l, witness.BurstLength)
	require.Equal(s, upTo(witness.BurstLength), slices.Sorted(slices.Values(got.numbers())), "%v", l)
	return got
}

func (as arrivals) numbers() (all []int) {
	for _, a := range as {
		all = append(all, a.Seq)
	}
	return all
}

// transits returns how long they took, ascending.
func (as arrivals) transits() (all []time.Duration) {
	for _, a := range as {
		all = append(all, a.Transit)
	}
	slices.Sort(all)
	return all
}

// requireGoodLinks requires that links carry every datagram once, and can do so promptly.
func (s *scene) requireGoodLinks(links []harness.Link) {
	slow := slices.Clone(links)
	s.eventually(func() error {
		s.burst()
		slow = slices.DeleteFunc(slow, func(l harness.Link) bool { return s.whole(l).transits()[witness.BurstLength-few] < prompt })
		return unless(len(slow) == 0, "%v are slow", slow)
	})
	for _, l := range links {
		if slices.Contains(links, harness.Link{From: l.To, To: l.From}) {
			s.tell(l.From, witness.Request{Op: witness.Call, N: l.To})
		}
	}
}

// partition: nothing comes over the links that are cut, not even afterwards; all comes over the others.
func partition(s *scene, f *nemesis.Partition) {
	s.under(f, func() {
		s.requireGoodLinks(without(s.links(), f.Links))
		s.pass(quiet)
	})
	s.pass(quiet)
	for _, l := range f.Links {
		require.Empty(s, s.arrived(l, 0), "%v", l)
	}
}

// onBadLinks sends a burst, and calls feel for each bad link. The others must be good.
func (s *scene) onBadLinks(f *nemesis.Link, feel func(harness.Link)) {
	if f.Share < 1 {
		f.Share = share
	}
	s.under(f, func() {
		s.burst()
		s.pass(f.Delay + f.Jitter + quiet)
		for _, l := range f.Links {
			feel(l)
		}
		s.requireGoodLinks(without(s.links(), f.Links))
	})
}

// delay: every datagram comes, late by Delay and up to Jitter more.
func delay(s *scene, f *nemesis.Link) {
	s.onBadLinks(f, func(l harness.Link) {
		took := s.whole(l).transits()
		s.between(f.Delay, took[0], f.Delay+f.Jitter+prompt)
		s.between(f.Delay+f.Jitter/2, took[len(took)-few], f.Delay+f.Jitter+prompt)
	})
}

// loss: a share of the datagrams does not come, and none comes garbled.
func loss(s *scene, f *nemesis.Link) {
	s.onBadLinks(f, func(l harness.Link) {
		require.LessOrEqual(s, len(s.arrived(l, few)), witness.BurstLength-few, "%v", l)
		require.Zero(s, s.tell(l.To, look).Garbled)
	})
}

// duplicate: a share of the datagrams comes again, late.
func duplicate(s *scene, f *nemesis.Link) {
	s.onBadLinks(f, func(l harness.Link) {
		took := s.arrived(l, witness.BurstLength+few).transits()
		require.LessOrEqual(s, len(took), 2*witness.BurstLength-few, "%v", l)
		s.between(f.Delay, took[witness.BurstLength], f.Delay+f.Jitter+prompt)
	})
}

// reorder: every datagram comes; a share of them is late, and the others do not wait for these.
func reorder(s *scene, f *nemesis.Link) {
	s.onBadLinks(f, func(l harness.Link) {
		got := s.whole(l)
		require.False(s, slices.IsSorted(got.numbers()), "%v", l)
		s.between(0, got.transits()[few-1], prompt)
		s.between(f.Delay, got.transits()[len(got)-few], f.Delay+f.Jitter+prompt)
	})
}

// hold: every datagram comes, some are late, and none by more than Delay.
func hold(s *scene, f *nemesis.Link) {
	s.onBadLinks(f, func(l harness.Link) {
		s.between(f.Delay/4, slices.Max(s.whole(l).transits()), f.Delay+prompt)
	})
}

// reset: connections end with ECONNRESET, and datagrams are left alone.
func reset(s *scene, f *nemesis.Link) {
	s.onBadLinks(f, func(l harness.Link) {
		s.whole(l)
		s.eventually(func() error {
			r, err := s.try(time.Second, l.From, witness.Request{Op: witness.Call, N: l.To})
			return unless(r.Err == "ECONNRESET", "%v: a call has ended with %q (%v)", l, r.Err, err)
		})
	})
}

// rate: a burst comes whole, and takes as long as its bytes need, with up to half as much again for
// headers and other traffic.
func rate(s *scene, f *nemesis.Link) {
	needs := time.Duration((witness.BurstLength - few) * witness.DatagramSize * 8 * int64(time.Second) / f.Rate)
	s.under(f, func() {
		began := s.now()
		s.burst()
		sending := s.now().Sub(began)
		for _, l := range f.Links {
			s.between(needs-sending, slices.Max(s.whole(l).transits()), needs*3/2+prompt)
		}
		s.requireGoodLinks(without(s.links(), f.Links))
	})
}

// keepAsking gives nodes clients of their own, for proofs that rest on what clients send.
func (s *scene) keepAsking(nodes []int) {
	w := s.world
	for _, node := range nodes {
		w.Go(s.ctx, func(ctx context.Context) {
			for w.Sleep(ctx, witness.Period) == nil {
				ctx, cancel := w.Timeout(ctx, quiet)
				_, _ = ask(ctx, w, node, look)
				cancel()
			}
		})
	}
}

// clientsCut: clients get no answer from some nodes, which live on and hear their peers.
func clientsCut(s *scene, f *nemesis.Partition) {
	s.keepAsking(f.Nodes())
	before, peer := s.lookAtAll(), without(s.members, f.Nodes())[0]
	s.under(f, func() {
		s.bursts++
		s.tell(peer, witness.Request{Op: witness.Burst, N: s.bursts})
		s.requireSilent(f.Nodes())
	})
	s.requireRestarted(nil, before)
	s.whole(harness.Link{From: peer, To: f.Nodes()[0]})

	for _, l := range f.Links { // either direction is enough, and would hide that the other is not cut
		half := *f
		half.Links = []harness.Link{l}
		require.NoError(s, s.apply(&half, forever))
		s.requireSilent(f.Nodes())
		s.heal(&half)
	}
}

// clientsLate: a request is late by Delay, and once more if it has to connect. Peers are not.
func clientsLate(s *scene, f *nemesis.Link) {
	s.under(f, func() {
		began := s.now()
		s.tell(f.Nodes()[0], look)
		s.between(f.Delay, s.now().Sub(began), 2*f.Delay+prompt)
		s.requireGoodLinks(s.links())
	})
}
