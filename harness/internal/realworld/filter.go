//go:build !wasip1

package realworld

import (
	"cmp"
	"context"
	"fmt"
	"strconv"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// Links are cut and counted by filters. Normally the only one is the host's agent, on the bridge.
// Where that cannot work, each holder's network namespace gets a filter of its own.

// startHost starts the agent on the engine's machine.
func (w *World) startHost(ctx context.Context) (hello agent.HostHello, err error) {
	w.host, _, err = w.startAgent(ctx, backend.Spec{
		Name: w.prefix + "-host", Image: w.agentImage, Labels: labels(w.run, agent.RoleHost),
		Env:     map[string]string{agent.EnvTable: "assay_" + w.run, agent.EnvNetwork: w.network.Subnet.String()},
		Network: backend.Host, PID: backend.Host, HostUsers: true, Caps: []string{"NET_ADMIN"},
	}, agent.RoleHost, &hello)
	if err == nil {
		go w.mind(w.host, agent.RoleHost, "")
	}
	return hello, err
}

// chooseFilters decides where links are cut. The holders must be running, since Podman creates
// a bridge only for its first container. A cluster without partitions is still useful, so only
// a test that asks for them gets the error.
func (w *World) chooseFilters(ctx context.Context, hello agent.HostHello) error {
	if hello.CutError == "" {
		var onBridge bool
		if err := w.host.call(ctx, agent.OpOnBridge, nil, &onBridge); err != nil {
			return err
		}
		if !onBridge {
			hello.CutError = "the bridge is not in the network namespace of the engine's host"
		}
	}
	if reason := hello.CutError; reason != "" {
		var err error
		if hello, err = w.startFilters(ctx); err != nil {
			if ctx.Err() != nil {
				return err
			}
			w.cutErr = fmt.Errorf("partitions are not tested because links cannot be cut here: %s; "+
				"cutting them in the nodes' namespaces also failed: %w", reason, err)
			w.cfg.Logf("%v", w.cutErr)
			hello.CountError = reason
		} else {
			w.cfg.Logf("links are cut in each node's network namespace: %s", reason)
		}
	}
	if hello.CountError != "" {
		w.countErr = noCount(hello.CountError)
	}
	return nil
}

// startFilters starts a filter for each node.
func (w *World) startFilters(ctx context.Context) (hello agent.HostHello, err error) {
	w.filters = make([]*channel, len(w.nodes))
	hellos, errs := make([]agent.HostHello, len(w.nodes)), make([]error, len(w.nodes))
	tasks := make([]func() error, len(w.nodes))
	for i, n := range w.nodes {
		tasks[i] = func() error {
			l := w.nodeLabels(agent.RoleFilter, n)
			w.filters[i], _, errs[i] = w.startAgent(ctx, backend.Spec{
				Name: fmt.Sprintf("%s-filter%d", w.prefix, i), Image: w.agentImage, Labels: l,
				Env:     map[string]string{agent.EnvTable: "assay_cuts", agent.EnvNetwork: w.network.Subnet.String()},
				Network: backend.Namespace(w.holderName(n)), Caps: []string{"NET_ADMIN"},
			}, agent.RoleFilter, &hellos[i])
			return nil
		}
	}
	_ = all(tasks...)
	if err := cmp.Or(errs...); err != nil { // one is enough: they share a kernel
		return hello, err
	}
	for i, c := range w.filters {
		go w.mind(c, agent.RoleFilter, strconv.Itoa(i))
		hello.CountError = cmp.Or(hello.CountError, hellos[i].CountError)
	}
	return hello, nil
}

// filterOf returns the agent that filters the packets of a node.
func (w *World) filterOf(node int) *channel {
	if w.filters == nil {
		return w.host
	}
	return w.filters[node]
}

// onFilters calls f for every filter concurrently, with the indices of the links that are its
// own. A link belongs to its receiver, because a sender would see a dropped packet as an error.
// The clients have no filter, so a link to them belongs to its sender.
func (w *World) onFilters(links []harness.Link, f func(filter *channel, own []int) error) error {
	shares := map[*channel][]int{}
	for i := range w.nodes {
		shares[w.filterOf(i)] = nil
	}
	for i, l := range links {
		owner := l.To
		if owner == harness.Clients {
			owner = l.From
		}
		if owner == harness.Clients { // no packet takes this link, so any filter will do
			owner = 0
		}
		filter := w.filterOf(owner)
		shares[filter] = append(shares[filter], i)
	}
	var tasks []func() error
	for filter, own := range shares {
		tasks = append(tasks, func() error { return f(filter, own) })
	}
	return all(tasks...)
}
