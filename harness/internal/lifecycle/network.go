package lifecycle

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/refuse"
	"github.com/assay-chaos/assay/harness/internal/virtual"
)

// A Network applies link faults. It counts the cuts of each link: a link passes messages again
// when every Cut has been matched by a Restore.
type Network interface {
	Cut(id string, links []harness.Link)
	Restore(id string, links []harness.Link)
	SetLink(harness.Link, harness.Impairment)
	Traffic(harness.Link) harness.Traffic
	Carried(harness.Link) harness.Carried
}

type cut struct {
	links []harness.Link
	lease virtual.Timer
}

// checkLinks returns an error if the world is closed or one of the links does not exist.
func (c *Cluster) checkLinks(links ...harness.Link) error {
	err := c.loop.Closed()
	for _, l := range links {
		err = cmp.Or(err, c.wrap(refuse.Link(l, len(c.nodes))))
	}
	return err
}

// Cut cuts links until the lease expires. It replaces an earlier cut with the same id.
func (c *Cluster) Cut(_ context.Context, id string, links []harness.Link, lease time.Duration) error {
	if err := cmp.Or(c.checkLinks(links...), c.wrap(refuse.Lease(lease))); err != nil {
		return err
	}
	c.restore(id)
	c.network.Cut(id, links)
	c.cuts[id] = cut{slices.Clone(links), c.loop.At(c.loop.After(lease), func() { c.restore(id) })}
	return nil
}

// Restore ends the cut with the given id, if there is one.
func (c *Cluster) Restore(_ context.Context, id string) error {
	err := c.loop.Closed()
	if err == nil {
		c.restore(id)
	}
	return err
}

func (c *Cluster) restore(id string) {
	if cut, ok := c.cuts[id]; ok {
		delete(c.cuts, id)
		c.loop.Cancel(cut.lease)
		c.network.Restore(id, cut.links)
	}
}

// SetLink impairs a link, or ends its impairment if fault is zero.
func (c *Cluster) SetLink(_ context.Context, l harness.Link, fault harness.Impairment, lease time.Duration) error {
	if err := cmp.Or(c.checkLinks(l), c.wrap(refuse.Impairment(l, fault, lease))); err != nil {
		return err
	}
	timer := c.linkLeases[l]
	err := setFault(c, &timer, fault, lease, func(fault harness.Impairment) { c.network.SetLink(l, fault) })
	c.linkLeases[l] = timer
	return err
}

// Traffic returns the message counts of each link.
func (c *Cluster) Traffic(_ context.Context, links []harness.Link) ([]harness.Traffic, error) {
	if err := c.checkLinks(links...); err != nil {
		return nil, err
	}
	traffic := make([]harness.Traffic, len(links))
	for i, l := range links {
		traffic[i] = c.network.Traffic(l)
	}
	return traffic, nil
}

// Carried returns what happened to a link's messages since SetLink.
func (c *Cluster) Carried(_ context.Context, l harness.Link) (harness.Carried, error) {
	if err := c.checkLinks(l); err != nil {
		return harness.Carried{}, err
	}
	return c.network.Carried(l), nil
}
