package sim

import (
	"context"
	"errors"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/impair"
	"github.com/assay-chaos/assay/harness/internal/random"
)

var (
	errNoConnections = errors.New("sim: nodes exchange messages and have no connections to reset: use the program or docker world")
	errUnshared      = errors.New("sim: the nodes assume that no message is duplicated: set Config.Net.MayDuplicate")
)

// messageBytes is what a message counts as on a narrow link. It is a Go value, and has no size of its own.
const messageBytes = 128

// SetLink implements [harness.World].
func (w *World) SetLink(ctx context.Context, k harness.Link, i harness.Impairment, lease time.Duration) error {
	switch {
	case i.Effect == harness.LinkReset:
		return errNoConnections
	case i.Effect == harness.LinkDuplicate && !w.cfg.Net.duplicates():
		return errUnshared
	}
	return w.life.SetLink(ctx, k, i, lease)
}

func (w network) SetLink(k harness.Link, i harness.Impairment) {
	r := random.Stream(w.cfg.Seed, forImpair, uint64(k.From)<<16|uint64(k.To), uint64(w.Now()))
	w.links[w.indexOf(k)].bad = impair.New(w.Now(), i, r)
}

func (w network) Carried(k harness.Link) harness.Carried { return w.links[w.indexOf(k)].bad.Report() }

// sendImpaired takes a message over a link that has been set. It is counted by an event of its
// own as it arrives, so that messages on other links pay nothing for that.
func (w *World) sendImpaired(at int64, inOrder bool, from, to int, id uint64, msg any) {
	l := &w.links[w.linkIndex(from, to)]
	bad := l.bad
	fate := bad.Send(w.Now(), messageBytes)
	fate.Distance = l.distance.Delay()
	if fate.Lost {
		bad.Lose()
		w.dropped(&w.stats.Lost, "lost", from, to, id, msg)
		return
	}
	deliver := func(at int64, count func()) {
		l.distance.Record(w.Now(), at)
		w.loop.At(at, func() {
			if l.cuts == 0 {
				count()
			}
			w.arrive(at, from, to, id, msg)
		})
	}
	heldBack := fate.Late > 0 && bad.Effect == harness.LinkReorder
	at = l.queue(at+fate.Late, inOrder && !heldBack)
	deliver(at, func() { bad.Arrive(fate, w.Now()) })
	if bad.Strikes(harness.LinkDuplicate) {
		w.stats.Duplicated++
		deliver(at+bad.Lateness(), func() { bad.Copies++ })
	}
}
