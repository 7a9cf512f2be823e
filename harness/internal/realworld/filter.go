//go:build !wasip1

package realworld

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/base/parallel"
)

// Links are cut and counted by filters. Normally the only one is the host's agent, on the bridge.
// Where that cannot work, each holder's network namespace gets a filter of its own.

// chooseFilters decides where links are cut. The holders must be running, since Podman creates
// a bridge only for its first container. A cluster without partitions is still useful, so only
// a test that asks for them gets the error.
func (nw *network) chooseFilters(ctx context.Context, hello agent.HostHello) error {
	if err := nw.refusal(harness.CanCut); err != nil {
		nw.cutErr, nw.countErr = err, noCount(err.Error())
		return nil
	}
	if hello.CutError == "" {
		var onBridge bool
		if err := nw.agents.host.call(ctx, agent.OpOnBridge, nil, &onBridge); err != nil {
			return err
		}
		if !onBridge {
			hello.CutError = "the bridge is not in the network namespace of the engine's host"
		}
	}
	if reason := hello.CutError; reason != "" {
		var err error
		if hello, err = nw.startFilters(ctx); err != nil {
			if ctx.Err() != nil {
				return err
			}
			nw.cutErr = fmt.Errorf("partitions are not tested because links cannot be cut here: %s; "+
				"cutting them in the nodes' namespaces also failed: %w", reason, err)
			nw.cfg.Logf("%v", nw.cutErr)
			hello.CountError = reason
		} else {
			nw.cfg.Logf("links are cut in each node's network namespace: %s", reason)
		}
	}
	if hello.CountError != "" {
		nw.countErr = noCount(hello.CountError)
	}
	return nil
}

// startFilters starts a filter for each node.
func (nw *network) startFilters(ctx context.Context) (hello agent.HostHello, err error) {
	if nw.adopter != nil {
		return hello, errors.New("adopted containers get new namespaces when they restart")
	}
	nw.filters = make([]*channel, len(nw.nodes))
	hellos := make([]agent.HostHello, len(nw.nodes))
	errs := parallel.All(len(nw.nodes), func(i int) (err error) {
		n := nw.nodes[i]
		l := nw.nodeLabels(agent.RoleFilter, n)
		nw.filters[i], _, err = nw.agents.startAgent(ctx, backend.Spec{
			Name: fmt.Sprintf("%s-filter%d", nw.shared, i), Image: nw.agents.image, Labels: l,
			Env:     map[string]string{agent.EnvTable: "assay_cuts", agent.EnvNetwork: nw.bridge.Subnet.String()},
			Network: backend.Namespace(nw.holderName(n)), Caps: []string{"NET_ADMIN"},
		}, agent.RoleFilter, &hellos[i])
		return err
	})
	if err := cmp.Or(errs...); err != nil { // one is enough: they share a kernel
		return hello, err
	}
	for i, c := range nw.filters {
		go nw.agents.mind(c, agent.RoleFilter, strconv.Itoa(i))
		hello.CountError = cmp.Or(hello.CountError, hellos[i].CountError)
	}
	return hello, nil
}

// filterOf returns the agent that filters the packets of a node.
func (nw *network) filterOf(node int) *channel {
	if nw.filters == nil {
		return nw.agents.host
	}
	return nw.filters[node]
}

// onFilters calls f for every filter concurrently, with the indices of the links that are its
// own. A link belongs to its receiver, because a sender would see a dropped packet as an error.
// The clients have no filter, so a link to them belongs to its sender.
func (nw *network) onFilters(links []harness.Link, f func(filter *channel, own []int) error) error {
	shares := map[*channel][]int{}
	for i := range nw.nodes {
		shares[nw.filterOf(i)] = nil
	}
	for i, l := range links {
		owner := l.To
		if owner == harness.Clients {
			owner = l.From
		}
		if owner == harness.Clients { // no packet takes this link, so any filter will do
			owner = 0
		}
		filter := nw.filterOf(owner)
		shares[filter] = append(shares[filter], i)
	}
	var tasks []func() error
	for filter, own := range shares {
		tasks = append(tasks, func() error { return f(filter, own) })
	}
	return all(tasks...)
}
