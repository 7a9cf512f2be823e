//go:build !wasip1

package docker

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"strconv"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/network"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// addressKeeper restarts adopted containers at their previous IP addresses, on which their peers and the cuts
// depend. A static address would change the user's configuration, and most networks do not allow one. Docker assigns
// the lowest free address, so placeholder containers occupy the lower ones instead.
//
// It is not safe for concurrent use.
type addressKeeper struct {
	engine       *engine
	run          string
	addrs        map[string]map[string]netip.Addr // by container and network
	placeholders map[string]backend.Input         // by ID; each exits when its input is closed
	created      int
}

// mostPlaceholders bounds the time of one restart.
const mostPlaceholders = 16

// start starts a container, unless it is running.
func (k *addressKeeper) start(ctx context.Context, id string) error {
	c, err := k.engine.ContainerInspect(ctx, id)
	if err != nil || c.State.Running {
		return translate(id, err)
	}
	for name, addr := range k.addrs[id] {
		if err := k.prepare(ctx, name, addr, isStatic(c.NetworkSettings.Networks[name])); err != nil {
			return fmt.Errorf("keep the address %s: %w", addr, err)
		}
	}
	if err := k.engine.ContainerStart(ctx, id, container.StartOptions{}); err != nil {
		return err
	}
	state, err := k.engine.Inspect(ctx, id)
	if err != nil {
		return err
	}
	for name, addr := range k.addrs[id] {
		if now := state.Addrs[name]; now.IsValid() && now != addr {
			return fmt.Errorf("its address changed from %s to %s: "+
				"give the containers static addresses, or a network that no other container joins", addr, now)
		}
	}
	return nil
}

// prepare frees an address of a network. Unless the address is static, it also makes it the lowest free one.
func (k *addressKeeper) prepare(ctx context.Context, name string, addr netip.Addr, static bool) error {
	for range mostPlaceholders {
		n, err := k.engine.NetworkInspect(ctx, name, network.InspectOptions{})
		if err != nil {
			return err
		}
		owners := addressOwners(n)
		if static || !hasFreeBelow(n, owners, addr) {
			return k.removePlaceholder(ctx, owners[addr])
		}
		if err := k.addPlaceholder(ctx, name); err != nil {
			return err
		}
	}
	return fmt.Errorf("the network %s has too many free addresses below it: use a new network", name)
}

func (k *addressKeeper) addPlaceholder(ctx context.Context, bridge string) error {
	number := strconv.Itoa(len(k.addrs) + k.created) // holders leave the network in the order of their numbers
	k.created++
	c, err := k.engine.Create(ctx, backend.Spec{
		Name: "assay-" + k.run + "-placeholder" + number, Image: k.engine.agentImage, Bridge: bridge, Agent: true,
		Labels: map[string]string{agent.LabelRun: k.run, agent.LabelRole: agent.RoleHolder, agent.LabelNode: number},
		Env:    map[string]string{agent.EnvRole: agent.RoleHolder, agent.EnvNode: number},
	})
	if err != nil {
		return err
	}
	input, _, err := k.engine.Attach(ctx, c.ID)
	if err != nil {
		return err
	}
	k.placeholders[c.ID] = input
	return c.Start(ctx)
}

// removePlaceholder ignores any other container.
func (k *addressKeeper) removePlaceholder(ctx context.Context, id string) error {
	input, ok := k.placeholders[id]
	if !ok {
		return nil
	}
	defer input.Close()
	delete(k.placeholders, id)
	return k.engine.Remove(ctx, id)
}

func (k *addressKeeper) close() {
	for _, input := range k.placeholders {
		input.Close()
	}
}

// addressOwners returns the addresses in use on a network, with the ID of the container, if any, that has each.
func addressOwners(n network.Inspect) map[netip.Addr]string {
	owners := map[netip.Addr]string{}
	for _, c := range n.IPAM.Config {
		owners[gatewayOf(c)] = ""
		for _, reserved := range c.AuxAddress {
			if addr, err := netip.ParseAddr(reserved); err == nil {
				owners[addr] = ""
			}
		}
	}
	for id, endpoint := range n.Containers {
		if prefix, err := netip.ParsePrefix(endpoint.IPv4Address); err == nil {
			owners[prefix.Addr()] = id
		}
	}
	return owners
}

func hasFreeBelow(n network.Inspect, owners map[netip.Addr]string, addr netip.Addr) bool {
	for _, c := range n.IPAM.Config {
		pool, first := poolOf(c)
		for lower := first; pool.Contains(addr) && lower.Less(addr); lower = lower.Next() {
			if _, used := owners[lower]; !used {
				return true
			}
		}
	}
	return false
}

// poolOf returns the addresses that the engine assigns, and the first of them. Both are invalid if there are none.
func poolOf(c network.IPAMConfig) (pool netip.Prefix, first netip.Addr) {
	subnet, _ := netip.ParsePrefix(c.Subnet)
	pool, _ = netip.ParsePrefix(cmp.Or(c.IPRange, c.Subnet))
	first = pool.Masked().Addr()
	if first == subnet.Masked().Addr() {
		first = first.Next()
	}
	return pool, first
}

// gatewayOf returns the gateway of a subnet. Docker may omit one that it has assigned itself.
func gatewayOf(c network.IPAMConfig) netip.Addr {
	if gateway, err := netip.ParseAddr(c.Gateway); err == nil {
		return gateway
	}
	_, first := poolOf(c)
	return first
}
