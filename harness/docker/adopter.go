//go:build !wasip1

package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/docker/docker/api/types/network"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

// adopter implements [backend.Adopter].
type adopter struct {
	*engine
	of *linked.Adopted

	adopted chan struct{} // closed when run and since are set
	run     string
	since   int64 // the time of the adoption, on the engine's clock

	logs     map[string]*followedLog // by container
	unfollow context.CancelFunc

	// mu serializes the changes of the containers. Docker 20.10 can deadlock if several leave a network at once.
	mu       sync.Mutex
	keeper   addressKeeper
	released bool // the containers must not be changed any more
}

var _ backend.Adopter = (*adopter)(nil)

func newAdopter(e *engine, of *linked.Adopted) *adopter {
	return &adopter{engine: e, of: of, adopted: make(chan struct{}), logs: map[string]*followedLog{}, unfollow: func() {}}
}

// checkAdopted rejects the options that apply only to containers that assay creates.
func (c Config) checkAdopted(of *linked.Adopted) error {
	switch {
	case c.Nodes != len(of.Containers) || c.Spares > 0:
		return fmt.Errorf("the cluster consists of %d adopted containers: its size is fixed", len(of.Containers))
	case len(c.Override.Args)+len(c.Override.Env) > 0:
		return errors.New("the arguments and the environment of adopted containers cannot be changed")
	case c.FaultyDisks:
		return of.Supports(harness.CanLosePower)
	}
	return nil
}

func (a *adopter) Supports(c harness.Capability) error { return a.of.Supports(c) }

func (a *adopter) Adopt(ctx context.Context, run string, logf backend.Logf) (result backend.Adoption, err error) {
	a.keeper = addressKeeper{
		engine: a.engine, run: run,
		addrs: map[string]map[string]netip.Addr{}, placeholders: map[string]backend.Input{},
	}
	result.Nodes = make([]backend.AdoptedNode, len(a.of.Containers))
	// All runs reserve in the same order, so none can deadlock.
	byID := func(x, y linked.AdoptedContainer) int { return cmp.Compare(x.ID, y.ID) }
	for _, c := range slices.SortedFunc(slices.Values(a.of.Containers), byID) {
		state, err := a.reserve(ctx, run, c, logf)
		if err != nil {
			return result, fmt.Errorf("adopt container %s: %w", c.Name, err)
		}
		result.Nodes[a.numberOf(c.ID)] = a.adoptNode(state)
	}
	if a.of.Network != "" {
		if result.Network, err = a.describeNetwork(ctx); err != nil {
			return result, fmt.Errorf("the containers' network: %w", err)
		}
	}
	now, err := a.now(ctx)
	if err != nil {
		return result, err
	}
	a.run, a.since = run, now.UnixNano()
	close(a.adopted)

	ctx, a.unfollow = context.WithCancel(context.WithoutCancel(ctx))
	for _, n := range result.Nodes {
		a.logs[n.ID] = &followedLog{engine: a.engine, id: n.ID, next: a.since}
		go a.logs[n.ID].follow(ctx)
	}
	return result, nil
}

func (a *adopter) adoptNode(state backend.State) backend.AdoptedNode {
	n := backend.AdoptedNode{Addr: lowestAddr(state)}
	a.keeper.addrs[state.ID] = map[string]netip.Addr{}
	for _, name := range a.of.Shared {
		if addr, joined := state.Addrs[name]; joined {
			a.keeper.addrs[state.ID][name] = addr
			n.Addr = addr
		}
	}
	n.ID = state.ID
	n.Start = func(ctx context.Context) error {
		return a.change(func() error { return a.keeper.start(ctx, state.ID) })
	}
	return n
}

// lowestAddr returns the lowest address of a container, which is invalid if it has none.
func lowestAddr(state backend.State) (lowest netip.Addr) {
	for _, addr := range state.Addrs {
		if !lowest.IsValid() || addr.Less(lowest) {
			lowest = addr
		}
	}
	return lowest
}

func (a *adopter) describeNetwork(ctx context.Context) (backend.Network, error) {
	n, err := a.NetworkInspect(ctx, a.of.Network, network.InspectOptions{})
	if err != nil {
		return backend.Network{}, err
	}
	if err := checkNetwork(n); err != nil {
		return backend.Network{}, err
	}
	subnet, err := netip.ParsePrefix(n.IPAM.Config[0].Subnet)
	return backend.Network{Name: a.of.Network, Subnet: subnet.Masked()}, err
}

// numberOf returns the node that a container is, or -1.
func (a *adopter) numberOf(id string) int {
	return slices.IndexFunc(a.of.Containers, func(c linked.AdoptedContainer) bool { return c.ID == id })
}

func (a *adopter) change(do func() error) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.released {
		return harness.ErrClosed
	}
	return do()
}

// exitWait is how long a container that was signalled delays the changes of the others.
const exitWait = 500 * time.Millisecond

func (a *adopter) Signal(ctx context.Context, id string, s linuxsig.Signal) error {
	if err := a.Supports(harness.CanKill); err != nil {
		return err
	}
	return a.change(func() error {
		if err := a.engine.Signal(ctx, id, s); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, exitWait)
		defer cancel()
		_, _ = a.Wait(ctx, id) // the caller waits for the result
		return nil
	})
}

func (a *adopter) Pause(ctx context.Context, id string) error {
	return a.change(func() error { return a.engine.Pause(ctx, id) })
}

func (a *adopter) Inspect(ctx context.Context, id string) (backend.State, error) {
	state, err := a.engine.Inspect(ctx, id)
	if number := a.numberOf(id); err == nil && number >= 0 && a.of.Containers[number].HostNetwork {
		for _, port := range a.of.Containers[number].Ports {
			state.Published[port] = net.JoinHostPort(a.publishedRoute().host, strconv.Itoa(port))
		}
	}
	return state, err
}

func (a *adopter) ReadLog(ctx context.Context, id string, part backend.LogPart) ([]byte, error) {
	if log := a.logs[id]; log != nil && part == (backend.LogPart{}) {
		return log.read(ctx)
	}
	part.Since = max(part.Since, a.since)
	return a.engine.ReadLog(ctx, id, part)
}

func (a *adopter) Watch(ctx context.Context, report func(backend.Event)) error {
	select {
	case <-a.adopted:
	case <-ctx.Done():
		return ctx.Err()
	}
	return a.engine.Watch(ctx, func(e backend.Event) {
		if number := a.numberOf(e.ID); number >= 0 && e.At >= a.since {
			e.Labels = map[string]string{
				agent.LabelRun: a.run, agent.LabelRole: backend.RoleNode, agent.LabelNode: strconv.Itoa(number),
			}
		}
		report(e)
	})
}

// Sweep first restarts the stopped containers, because the engine's Sweep may not preserve their addresses.
func (a *adopter) Sweep(ctx context.Context, run, keep string) error {
	return errors.Join(a.release(ctx), a.engine.Sweep(ctx, run, keep))
}

func (a *adopter) release(ctx context.Context) (failed error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.released {
		return nil
	}
	a.released = true
	for _, c := range a.of.Containers {
		if _, reserved := a.keeper.addrs[c.ID]; !reserved {
			continue
		}
		if err := a.keeper.start(ctx, c.ID); err != nil && !errors.Is(err, backend.ErrNotFound) {
			failed = errors.Join(failed, fmt.Errorf("restart container %s: %w", c.Name, err))
		}
	}
	return failed
}

func (a *adopter) Close() error {
	a.unfollow()
	a.keeper.close()
	return a.engine.Close()
}
