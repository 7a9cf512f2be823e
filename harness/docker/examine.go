//go:build !wasip1

package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/mount"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/go-connections/nat"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

// examine determines from the configuration of the user's containers which faults they permit. It does not depend
// on their state, which another run may be changing.
func (e *engine) examine(ctx context.Context, ids []string, port int) (*linked.Adopted, error) {
	var found obstacles
	adopted := &linked.Adopted{Supports: found.supports}
	members := map[string]int{} // by network
	var inspected []container.InspectResponse
	for i, id := range ids {
		c, err := e.ContainerInspect(ctx, id)
		if err != nil {
			return nil, fmt.Errorf("container %d: %w", i, err)
		}
		if c.Config.Tty || c.HostConfig.LogConfig.Type == "none" {
			return nil, fmt.Errorf("container %d (%s) has a log that assay cannot read: "+
				"start it without a TTY, and with a log driver", i, nameOf(c))
		}
		found.addContainer(c)
		inspected = append(inspected, c)
		aliases := []string{c.Config.Hostname}
		for name, endpoint := range c.NetworkSettings.Networks {
			members[name]++
			aliases = append(aliases, endpoint.Aliases...)
		}
		adopted.Containers = append(adopted.Containers, linked.AdoptedContainer{
			ID: c.ID, Name: nameOf(c), Aliases: aliases, HostNetwork: c.HostConfig.NetworkMode.IsHost(),
			Ports: publishedPorts(c, port),
		})
	}

	for _, name := range slices.Sorted(maps.Keys(members)) {
		if members[name] >= min(2, len(ids)) && name != network.NetworkHost {
			adopted.Shared = append(adopted.Shared, name)
		}
	}
	if len(adopted.Shared) == 1 && members[adopted.Shared[0]] == len(ids) {
		n, err := e.NetworkInspect(ctx, adopted.Shared[0], network.InspectOptions{})
		if err != nil {
			return nil, fmt.Errorf("the containers' network: %w", err)
		}
		found.links = cmp.Or(found.links, checkNetwork(n))
	} else if found.links == nil {
		found.links = fmt.Errorf("the containers are connected by the networks %q: put all of them on exactly one",
			adopted.Shared)
	}
	switch {
	case found.links == nil:
		adopted.Network = adopted.Shared[0]
	case len(ids) == 1: // neither a peer nor a fault depends on its address
		adopted.Shared = nil
	}
	if e.podman {
		found.restarts = cmp.Or(found.restarts, checkStatic(inspected, adopted.Shared))
	}
	return adopted, nil
}

// checkStatic returns an error unless containers have static addresses on some networks. Podman does not assign the
// lowest free address, so an [addressKeeper] cannot keep any other. Its inspection omits IPAMConfig even for a static
// address, so the error does not advise one.
func checkStatic(containers []container.InspectResponse, networks []string) error {
	for _, c := range containers {
		for _, name := range networks {
			if endpoint := c.NetworkSettings.Networks[name]; endpoint != nil && !isStatic(endpoint) {
				return fmt.Errorf("on Podman, a restart may change the address of container %s: "+
					"let assay start the nodes, for example from a subject file, or use Docker", nameOf(c))
			}
		}
	}
	return nil
}

func isStatic(e *network.EndpointSettings) bool {
	return e != nil && e.IPAMConfig != nil && e.IPAMConfig.IPv4Address != ""
}

// publishedPorts returns the TCP ports at which clients can reach a container: first, if it is one of them, and then
// the others in ascending order.
func publishedPorts(c container.InspectResponse, first int) (ports []int) {
	for exposed := range c.Config.ExposedPorts {
		if exposed.Proto() == "tcp" && exposed.Int() != first {
			ports = append(ports, exposed.Int())
		}
	}
	slices.Sort(ports)
	ports = slices.Insert(ports, 0, first)
	return slices.DeleteFunc(ports, func(port int) bool { return !publishes(c, port) })
}

func nameOf(c container.InspectResponse) string { return strings.TrimPrefix(c.Name, "/") }

func publishes(c container.InspectResponse, port int) bool {
	h, tcp := c.HostConfig, nat.Port(strconv.Itoa(port)+"/tcp")
	_, bound := h.PortBindings[tcp]
	_, exposed := c.Config.ExposedPorts[tcp]
	return bound || (exposed && h.PublishAllPorts) || h.NetworkMode.IsHost()
}

// checkNetwork returns an error unless the agents can filter all traffic of a network.
func checkNetwork(n network.Inspect) error {
	switch {
	case n.Name == network.NetworkBridge:
		return errors.New("the containers share the default network with unrelated ones: " +
			"give them a network of their own (network.New)")
	case n.Driver != "bridge":
		return fmt.Errorf("the network %s has the driver %s: use a bridge", n.Name, n.Driver)
	case n.EnableIPv6 || len(n.IPAM.Config) != 1:
		return fmt.Errorf("the network %s has IPv6 or several subnets: use one IPv4 subnet", n.Name)
	}
	subnet, err := netip.ParsePrefix(n.IPAM.Config[0].Subnet)
	if err != nil {
		return fmt.Errorf("the network %s: %w", n.Name, err)
	}
	if gateway, want := gatewayOf(n.IPAM.Config[0]), agent.ClientsAddr(subnet); gateway != want {
		return fmt.Errorf("the network %s has the gateway %s: use %s", n.Name, gateway, want)
	}
	return nil
}

// obstacles has the first reason, if any, that rules out each group of faults.
type obstacles struct{ links, clientLinks, restarts, limits, clocks error }

// scratchDirs are the places at which a tmpfs is assumed to hold no data.
var scratchDirs = []string{"/tmp", "/var/tmp", "/run", "/var/run", "/dev/shm"}

func (o *obstacles) addContainer(c container.InspectResponse) {
	add := func(to *error, applies bool, reason string) {
		if applies && *to == nil {
			*to = fmt.Errorf("container %s %s", nameOf(c), reason)
		}
	}
	h := c.HostConfig
	add(&o.links, h.NetworkMode.IsHost(), "uses the host's network: give it a network of its own (network.New)")
	add(&o.clientLinks, len(c.NetworkSettings.Networks) > 1, "has several networks, and clients may use any of them")
	add(&o.clocks, !h.PidMode.IsPrivate(), "shares a process namespace, so other processes would get its clock")
	add(&o.limits, !h.RestartPolicy.IsNone(), "has a restart policy, which would end the fault")
	add(&o.restarts, h.AutoRemove, "would be removed when it exits: start it without AutoRemove")

	inMemory := slices.Sorted(maps.Keys(h.Tmpfs))
	for _, m := range h.Mounts {
		if m.Type == mount.TypeTmpfs {
			inMemory = append(inMemory, m.Target)
		}
	}
	for _, dir := range inMemory {
		mayHoldData := !slices.Contains(scratchDirs, path.Clean(dir))
		add(&o.restarts, mayHoldData, "would lose the tmpfs "+dir+" when it exits: use a volume")
	}
}

func (o *obstacles) supports(c harness.Capability) error {
	if node.NeedsFaultyDisks(c) {
		return errors.New("a faulty disk cannot be mounted into a running container: " +
			"let assay start the nodes, for example from a subject file")
	}
	switch c {
	case harness.CanCut, harness.CanImpair, harness.CanDuplicate, harness.CanReset:
		return o.links
	case harness.CanCutClients:
		return cmp.Or(o.links, o.clientLinks)
	case harness.CanKill, harness.CanTerminate:
		return o.restarts
	case harness.CanLimitMemory, harness.CanLimitDescriptors: // the node may exit
		return cmp.Or(o.restarts, o.limits)
	case harness.CanClock:
		return o.clocks
	case harness.CanReconfigure:
		return errors.New("adopted containers cannot be added, removed or erased")
	}
	return nil
}
