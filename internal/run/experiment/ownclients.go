package experiment

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/internal/run/relay"
	"github.com/assay-chaos/assay/nemesis"
)

// ownClients are the clients that a test brings to a script. Their traffic is the only sign of their work.
type ownClients struct {
	relays []*relay.Relay
	direct uint64 // requests that the world counted while only the script was running
	// cutOnlyData is a partition of clients under which relays and mapped ports still accept dials, or "".
	cutOnlyData string
}

func (o *ownClients) noteFault(step *harness.Step, f nemesis.Spec) {
	if !f.StrikesClients() || !f.Traits().Any(harness.Partitions) {
		return
	}
	if f.Has("replies") {
		o.cutOnlyData = "partition:replies"
	} else if step.Client == 0 {
		o.cutOnlyData = "partition:clients"
	}
}

// connect starts the relay of a [harness.StepConnect], and returns its address.
func (o *ownClients) connect(w harness.World, step *harness.Step) (string, error) {
	ports, ok := w.(interface{ PortAddr(node, port int) string })
	switch {
	case !ok || w.Cooperative():
		return "", errors.New("the test's own clients cannot reach a simulated node: use the docker or local world")
	case step.Node < 0 || step.Node >= w.Nodes():
		return "", fmt.Errorf("there is no node %d: the nodes are 0 to %d", step.Node, w.Nodes()-1)
	case step.Port != 0 && ports.PortAddr(step.Node, step.Port) == "":
		return "", fmt.Errorf("node %d does not publish the port %d", step.Node, step.Port)
	}
	node, port := step.Node, step.Port
	r, err := relay.Start(w, node, func() string {
		if port == 0 {
			return harness.Addr(w, node)
		}
		return ports.PortAddr(node, port)
	})
	if err != nil {
		return "", err
	}
	o.relays = append(o.relays, r)
	_, err = r.FollowNode()
	return r.Address(), err
}

// followNodes updates the relays after a fault has begun or ended.
func (p *player) followNodes() error {
	for _, r := range p.own.relays {
		down, err := r.FollowNode()
		if err != nil {
			return err
		}
		if down { // The client may use the fault, but its refused dials cannot be counted.
			p.coverage.unused = nil
		}
	}
	return nil
}

// whyDialsSucceeded names the partitions that did not make the dials of the test's own clients wait, or returns "".
func (p *player) whyDialsSucceeded() string {
	if slices.ContainsFunc(p.own.relays, (*relay.Relay).AdmittedDials) {
		return "under partitions, because this platform cannot make a dial wait"
	}
	// Any script in a real world may use a mapped port, whose traffic cannot be told from that of our clients.
	if !p.run.world.Simulated && p.own.cutOnlyData != "" {
		return "under " + p.own.cutOnlyData + `, where a dial can succeed; Client.Inject("partition") makes it wait`
	}
	return ""
}

// watch counts the requests on the clients' links until the returned function is called.
func (o *ownClients) watch(ctx context.Context, w harness.World) (stop func()) {
	var links []harness.Link
	for node := range w.Nodes() {
		links = append(links, harness.Link{From: harness.Clients, To: node})
	}
	before, err := w.Traffic(ctx, links)
	return func() {
		after, errAfter := w.Traffic(ctx, links)
		if err != nil || errAfter != nil { // Only the relays can count then.
			return
		}
		for i := range links {
			o.direct += after[i].Sent - before[i].Sent
		}
	}
}

// requests returns a number that grows with every request. It counts those through a relay twice.
func (o *ownClients) requests() uint64 {
	sum := o.direct
	for _, r := range o.relays {
		sum += r.Requests()
	}
	return sum
}

func (o *ownClients) close() {
	for _, r := range o.relays {
		r.Stop()
	}
}

// lacksClients reports whether the system consists of adopted containers without a driver.
func (d *deployment) lacksClients() bool {
	system, ok := d.deployed.System.(linked.AdoptedSystem)
	return ok && system.Adopted().NoClients
}

var errNoClients = errors.New("these containers have no client: set Driver or Connect in adopt.Config, " +
	"or use your own client in a Script")

// UsesOwnClients reports whether the spec is that of a finished script without operations in a real world.
func (s *Spec) UsesOwnClients() bool { return s.scripted() && s.Script[len(s.Script)-1].Own != nil }
