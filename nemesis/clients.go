package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// ofClients is the partition shape and the link option that select the links between clients and nodes.
// Probes do not use those links, so the clients' traffic is the only evidence.
const ofClients = "clients"

// ofReplies selects only the links from nodes to the clients, so that requests still arrive.
const ofReplies = "replies"

// namesClients reports whether an entry or a draw selects links of the clients.
func namesClients(s interface{ Has(string) bool }) bool { return s.Has(ofClients) || s.Has(ofReplies) }

func (p *Partition) cutsClients() bool { return p.Shape == ofClients || p.Shape == ofReplies }

// StrikesClients reports whether the entry affects links between clients and nodes, rather than
// links among nodes.
func (s Spec) StrikesClients() bool {
	return namesClients(s) && s.Traits().Any(harness.Partitions|harness.ImpairsLinks)
}

// NewClientPartition cuts all clients from some of the members, in both directions.
func NewClientPartition(id string, from, members []int) *Partition {
	from = sorted(from)
	return &Partition{
		ID: id, Shape: ofClients, Text: "cut from " + nodeList(from), Among: sorted(members), Links: clientLinks(from),
	}
}

func drawClientPartition(d Draw) harness.Fault {
	from := d.Targets("one", "minority", "majority")
	if from == nil || len(d.Free) < len(d.Members) {
		return nil
	}
	p := NewClientPartition(d.ID, from, d.Members)
	if d.Variant == ofReplies {
		p.Shape, p.Text = ofReplies, "clients do not hear "+nodeList(sorted(from))
		p.Links = slices.DeleteFunc(p.Links, func(l harness.Link) bool { return l.From == harness.Clients })
	}
	return p
}

func clientLinks(nodes []int) []harness.Link {
	return linksBetween([]int{harness.Clients}, nodes)
}

// hinders reports whether an episode would obstruct one that changes the membership, looks for the leader or
// performs an action. Their requests use the clients' links, and would also be counted as client traffic.
func (p *planned) hinders(q *planned) bool {
	_, changes := q.fault.(harness.Reconfiguration)
	return p.name != q.name && (changes || q.aim != nil || q.kind.open) && harness.StrikesClients(p.fault)
}

// whose names the senders of the messages that verify a fault.
func whose(f harness.Fault) string {
	if harness.StrikesClients(f) {
		return "the clients'"
	}
	return "the system's"
}

// Variant returns "clients" or "replies" for a client partition, and "" for a partition among nodes.
func (p *Partition) Variant() string {
	if p.cutsClients() || p.Shape == shapeDeaf {
		return p.Shape
	}
	return ""
}

// clientsStopped waits until the partition blocks a request or a response. If due is set, it is an error if
// none is blocked.
func (p *Partition) clientsStopped(
	ctx context.Context, w harness.World, patience time.Duration, due bool,
) (string, error) {
	stopped, arrived, err := p.watchClients(ctx, w, patience, p.cut, p.Links, func(t harness.Traffic) uint64 {
		return t.Sent
	})
	if err == nil && stopped == 0 && due {
		err = errors.New("the clients have sent nothing over the links that are cut: they did not notice")
		if routesClients(w) {
			err = fmt.Errorf("the clients have sent nothing over the links that are cut: %w", harness.ErrIdle)
		}
	}
	return proved(err, fmt.Sprintf("of the clients' own messages and the answers %d were stopped there, "+
		"and %d arrived elsewhere", stopped, arrived))
}

// clientsBack waits for a message to arrive over a link that was cut.
func (p *Partition) clientsBack(ctx context.Context, w harness.World) (string, error) {
	await := func(patience time.Duration) (uint64, error) {
		delivered := func(t harness.Traffic) uint64 { return t.Delivered }
		back, _, err := p.watchClients(ctx, w, patience, p.restored, nil, delivered)
		return back, err
	}

	patience := feltPatience
	if p.ownClients { // they may be waiting for the healing
		patience = 0
	}
	back, err := await(patience)
	if err == nil && back == 0 && (routesClients(w) || p.ownClients) {
		if sent, err := p.sentSinceHealing(ctx, w); err != nil || sent == 0 {
			return proved(err, "the links are restored, and no client has used them since")
		}

		// The first message, such as a retransmission, may have been sent after the last sample.
		back, err = await(feltPatience)
	}

	if err == nil && back == 0 {
		err = errors.New("none of the clients' own messages has arrived over the links that were cut")
	}
	return proved(err, fmt.Sprintf("of the clients' own messages and the answers %d arrived over the links "+
		"that were cut", back))
}

// routesClients reports whether the system has roles. Its clients may then all talk to one node,
// such as the primary, and never to their own.
func routesClients(w harness.World) bool { return ClusterOf(w.System(), w.Nodes()).Roles != nil }

func (p *Partition) sentSinceHealing(ctx context.Context, w harness.World) (sent uint64, err error) {
	now, err := p.traffic(ctx, w)
	for i, t := range delta(now, p.restored) {
		if slices.Contains(p.Links, p.all()[i]) {
			sent += t.Sent
		}
	}
	return sent, err
}

// watchClients waits until count is positive for the partition's links. It returns the total, and the number
// of messages delivered on open links. The traffic must be consistent with cut. It samples at least twice,
// because a message that was just sent does not yet count as blocked.
func (p *Partition) watchClients(
	ctx context.Context, w harness.World, patience time.Duration, since []harness.Traffic, cut []harness.Link,
	count func(harness.Traffic) uint64,
) (sum, arrived uint64, err error) {
	earlier, all, wrong := since, p.all(), error(nil)
	err = watch(ctx, w, patience, func() (bool, error) {
		now, err := p.traffic(ctx, w)
		if err != nil {
			return false, err
		}
		sum = 0
		for i, t := range delta(earlier, since) {
			// In a real world, a node repeats an old reply if its acknowledgement is cut off.
			leftover := cut != nil && p.Shape == ofClients && all[i].To == harness.Clients && !w.Cooperative()
			if slices.Contains(p.Links, all[i]) && !leftover {
				sum += count(t)
			}
		}
		_, arrived, wrong = p.own(ctx, w, now, earlier, since, cut)
		earlier = now
		return sum > 0, nil
	})
	return sum, arrived, errors.Join(err, wrong)
}
