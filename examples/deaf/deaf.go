// Package deaf adds a kind of fault, a simple form of partition:deaf: one node hears none of the
// others, and they hear it. A program or a test that imports it can name it in --nemesis,
// draw it from a seed, store it and replay it. This file is all that it takes.
// This package is outside assay's supported API.
package deaf

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/nemesis"
)

func init() {
	nemesis.Register(nemesis.Kind{
		Name:    "deaf",
		Doc:     "let one node hear none of the others",
		Options: []nemesis.Option{nemesis.OneTarget},
		Needs:   harness.CanCut,
		Traits:  harness.Partitions,
		On:      nemesis.Network,
		Draw: func(d nemesis.Draw) harness.Fault {
			if node := d.Pick(1); node != nil && len(d.Members) > 1 {
				return &Deaf{ID: d.ID, Node: node[0], Among: d.Members}
			}
			return nil
		},
		New: func() harness.Fault { return &Deaf{} },
	})
}

// Deaf cuts the links to one node. Its exported fields are what is stored of it.
type Deaf struct {
	ID    string
	Node  int
	Among []int // the nodes of the cluster

	before []harness.Traffic // the nodes' own messages on the links when they were cut
}

// Kind implements harness.Fault.
func (d *Deaf) Kind() string { return "deaf" }

func (d *Deaf) String() string { return fmt.Sprintf("n%d", d.Node) }

// Nodes implements harness.Fault.
func (d *Deaf) Nodes() []int { return d.Among }

// Partition has the history keep which links were cut.
func (d *Deaf) Partition() *history.Partition {
	p := &history.Partition{Among: d.Among}
	for _, n := range d.Among {
		if n != d.Node {
			p.Links = append(p.Links, harness.Link{From: n, To: d.Node})
		}
	}
	return p
}

// Apply implements harness.Fault.
func (d *Deaf) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	links := d.Partition().Links
	if err := w.Cut(ctx, d.ID, links, lease); err != nil {
		return err
	}
	var err error
	d.before, err = w.Traffic(ctx, links)
	return err
}

// ProveApplied sees that probes are lost.
func (d *Deaf) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	arrived, err := w.Probe(ctx, d.Partition().Links)
	if err == nil && slices.Contains(arrived, true) {
		err = fmt.Errorf("n%d still hears the others", d.Node)
	}
	return fmt.Sprintf("no probe arrived at n%d", d.Node), err
}

// ProveInForce sees that the nodes' own messages were lost too, all of them.
func (d *Deaf) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	now, err := w.Traffic(ctx, d.Partition().Links)
	if err != nil {
		return "", err
	}
	sent := uint64(0)
	for i, t := range now {
		if t.Delivered > d.before[i].Delivered {
			return "", fmt.Errorf("n%d has heard another node meanwhile", d.Node)
		}
		sent += t.Sent - d.before[i].Sent
	}
	if sent == 0 {
		return "", errors.New("nobody had anything to say to it")
	}
	return fmt.Sprintf("n%d missed %d messages", d.Node, sent), nil
}

// Heal implements harness.Fault.
func (d *Deaf) Heal(ctx context.Context, w harness.World) error { return w.Restore(ctx, d.ID) }

// ProveHealed sees that probes arrive.
func (d *Deaf) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	arrived, err := w.Probe(ctx, d.Partition().Links)
	if err == nil && slices.Contains(arrived, false) {
		err = fmt.Errorf("n%d is still deaf", d.Node)
	}
	return fmt.Sprintf("n%d hears every other node", d.Node), err
}
