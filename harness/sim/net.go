package sim

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/distance"
	"github.com/assay-chaos/assay/harness/internal/impair"
	"github.com/assay-chaos/assay/harness/internal/latency"
	"github.com/assay-chaos/assay/harness/internal/random"
	"github.com/assay-chaos/assay/harness/internal/refuse"
)

// link is one direction between two nodes.
type link struct {
	rand  rand.PCG
	delay *latency.Sampler
	cuts  int   // how many ids cut it
	last  int64 // the latest arrival so far, for InOrder

	traffic harness.Traffic

	bad      *impair.Link   // nil: it was never set
	distance *distance.Link // nil: its ends are in one zone
}

func (w *World) linkIndex(from, to int) int { return from*len(w.machines) + to }

// send puts a message on its way. The number of draws does not depend on what
// becomes of the message, so that a cut does not change the fate of those
// after it.
func (w *World) send(from, to int, msg any) {
	net := &w.cfg.Net
	index := w.linkIndex(from, to)
	l := &w.links[index]
	at := w.Now() + l.distance.Delay() + w.drawDelay(l.delay, l.rand.Uint64())
	lost := net.Loss > 0 && random.Chance(&l.rand, net.Loss)
	twin := int64(-1)
	if net.Duplicate > 0 {
		d := l.delay.Draw(l.rand.Uint64())
		if random.Chance(&l.rand, net.Duplicate) {
			twin = w.Now() + l.distance.Delay() + d
		}
	}
	free := net.Reorder > 0 && random.Chance(&l.rand, net.Reorder)

	w.messages++
	id := w.messages
	w.stats.Sent++
	l.traffic.Sent++
	if w.cfg.Trace != nil {
		w.trace(Event{Kind: EventSend, Node: from, Peer: to, ID: id, Msg: msg})
	}
	if l.cuts > 0 {
		w.dropped(&w.stats.Cut, "cut", from, to, id, msg)
		return
	}
	if lost {
		w.dropped(&w.stats.Lost, "lost", from, to, id, msg)
		return
	}
	if inOrder := net.InOrder && !free; l.bad == nil {
		at = l.queue(at, inOrder)
		l.distance.Record(w.Now(), at)
		w.arrive(at, from, to, id, msg)
	} else {
		w.sendImpaired(at, inOrder, from, to, id, msg)
	}
	if twin >= 0 {
		w.stats.Duplicated++
		l.distance.Record(w.Now(), twin)
		w.arrive(twin, from, to, id, msg)
	}
}

// queue returns when a message arrives that on its own would at the given time.
func (l *link) queue(at int64, inOrder bool) int64 {
	if inOrder {
		at = max(at, l.last)
		l.last = at
	}
	return at
}

func (w *World) arrive(at int64, from, to int, id uint64, msg any) {
	it, _ := w.loop.Push(at, kindMessage)
	it.Node, it.From, it.ID, it.Msg, it.Aux = int32(to), int32(from), id, msg, 0
}

func (w *World) dropped(count *uint64, why string, from, to int, id uint64, msg any) {
	*count++
	if w.cfg.Trace != nil {
		w.trace(Event{Kind: EventDrop, Node: to, Peer: from, ID: id, Msg: msg, Note: why})
	}
}

// WideArea implements [harness.ZoneWorld].
func (w *World) WideArea() harness.WideArea { return w.wideArea }

// network implements [lifecycle.Network].
type network struct{ *World }

func (w network) Traffic(l harness.Link) harness.Traffic { return w.links[w.indexOf(l)].traffic }

func (w network) setDistance(l harness.Link, d *distance.Link) { w.links[w.indexOf(l)].distance = d }

func (w network) Cut(id string, links []harness.Link) {
	for _, l := range links {
		w.links[w.indexOf(l)].cuts++
	}
	if w.cfg.Trace != nil {
		note := id + ":"
		for _, l := range links {
			note += fmt.Sprintf(" %d→%d", l.From, l.To)
		}
		w.trace(Event{Kind: EventCut, Node: -1, Peer: -1, Note: note})
	}
}

func (w network) Restore(id string, links []harness.Link) {
	for _, l := range links {
		w.links[w.indexOf(l)].cuts--
	}
	w.trace(Event{Kind: EventRestore, Node: -1, Peer: -1, Note: id})
}

const (
	probes        = 5
	probeInterval = 20 * time.Millisecond
)

// Probe implements [harness.World]. It sends up to five probes over each link, 20 ms apart, until
// one arrives. The network treats probes like messages.
func (w *World) Probe(ctx context.Context, links []harness.Link) ([]bool, error) {
	for _, l := range links {
		if err := refuse.Probe(l, len(w.machines)); err != nil {
			return nil, fmt.Errorf("sim: probe: %w", err)
		}
	}
	reached := make([]bool, len(links))
	err := w.Await(ctx, func(ctx context.Context) error {
		for range probes {
			if err := w.probe(ctx, links, reached); err != nil {
				return err
			}
			if !slices.Contains(reached, false) {
				return nil
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return reached, nil
}

// probe sends one probe over each link that is not yet reached, and waits until
// all have arrived or it is time for the next round.
func (w *World) probe(ctx context.Context, links []harness.Link, reached []bool) error {
	type flight struct {
		at    int64
		index int // in links
	}
	var flights []flight
	for i, l := range links {
		path := &w.links[w.linkIndex(l.From, l.To)]
		d := path.delay.Draw(w.probeRand.Uint64())
		lost := random.Chance(&w.probeRand, w.cfg.Net.Loss)
		if !reached[i] && !lost && path.cuts == 0 && d <= int64(probeInterval) {
			flights = append(flights, flight{w.Now() + d, i})
		}
	}
	slices.SortStableFunc(flights, func(a, b flight) int { return cmp.Compare(a.at, b.at) })
	next := w.loop.After(probeInterval)
	for _, f := range flights {
		if err := w.Sleep(ctx, time.Duration(f.at-w.Now())); err != nil {
			return err
		}
		l := links[f.index]
		reached[f.index] = w.links[w.linkIndex(l.From, l.To)].cuts == 0
	}
	if !slices.Contains(reached, false) {
		return nil
	}
	return w.Sleep(ctx, time.Duration(next-w.Now()))
}
