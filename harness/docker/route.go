//go:build !wasip1

package docker

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/api/types/versions"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// envHostOverride names the host under which the engine's published ports are reached.
const envHostOverride = "TESTCONTAINERS_HOST_OVERRIDE"

// A route says how clients in this process reach published ports.
type route struct {
	host string     // under which published ports are dialed
	bind netip.Addr // on which the engine publishes them
}

var loopbackRoute = route{host: "127.0.0.1", bind: netip.AddrFrom4([4]byte{127, 0, 0, 1})}

// publishedRoute returns the route through published ports. They are published on all of the
// engine's addresses only if no narrower one is known to work.
func (e *engine) publishedRoute() route {
	name := os.Getenv(envHostOverride)
	if name == "" && slices.Contains([]string{"tcp", "http", "https"}, e.host.Scheme) {
		name = e.host.Hostname()
	}
	addr, _ := netip.ParseAddr(name)
	switch {
	case name != "" && name != "localhost" && !addr.IsLoopback():
		return route{host: name, bind: netip.IPv4Unspecified()}
	case os.Getenv(envHostOverride) == "" && e.self.gateway.IsValid():
		return route{host: e.self.gateway.String(), bind: e.self.gateway}
	}
	return loopbackRoute
}

// ownContainer is the engine's container in which this process runs, as in a CI job or a dev
// container that has the engine's socket. It is zero if there is none.
type ownContainer struct {
	id      string
	gateway netip.Addr // of one of its networks; invalid if it has no network of its own
	mounts  []container.MountPoint
}

// findSelf looks for this process among the engine's containers. A candidate must have an
// address of this network namespace, or share the namespace of the engine's machine.
func (e *engine) findSelf(ctx context.Context, candidates []string) ownContainer {
	for _, id := range candidates {
		c, err := e.ContainerInspect(ctx, id)
		if err != nil || c.ContainerJSONBase == nil || c.NetworkSettings == nil {
			continue
		}
		if c.ID == id && c.HostConfig != nil && c.HostConfig.NetworkMode.IsHost() {
			return ownContainer{mounts: c.Mounts}
		}
		for _, name := range slices.Sorted(maps.Keys(c.NetworkSettings.Networks)) {
			n := c.NetworkSettings.Networks[name]
			if addr, err := netip.ParseAddr(n.IPAddress); err == nil && isLocal(addr) {
				gateway, _ := netip.ParseAddr(n.Gateway)
				return ownContainer{id: c.ID, gateway: gateway, mounts: c.Mounts}
			}
		}
	}
	return ownContainer{}
}

// selfCandidates returns what may name the container of this process; nothing outside of Linux.
func selfCandidates() []string {
	mountinfo, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		return nil
	}
	candidates := containerIDs(string(mountinfo))
	if name, err := os.Hostname(); err == nil {
		candidates = append(candidates, name) // by default the beginning of the ID
	}
	return candidates
}

// Docker and Podman mount these files from a directory that is named after the container.
var networkFile = regexp.MustCompile(`/([0-9a-f]{64})/\S+ /etc/(?:hostname|hosts|resolv\.conf) `)

// containerIDs returns the IDs of containers that a mountinfo file mentions.
func containerIDs(mountinfo string) (ids []string) {
	for _, m := range networkFile.FindAllStringSubmatch(mountinfo, -1) {
		if !slices.Contains(ids, m[1]) {
			ids = append(ids, m[1])
		}
	}
	return ids
}

// outside returns the path that a file of this process has on the engine's machine.
func (c ownContainer) outside(file string) string {
	// /var/run is usually a link to /run, and the engine reports the path that it was given.
	resolve := func(p string) string {
		if rest, ok := strings.CutPrefix(p, "/var/run/"); ok {
			return "/run/" + rest
		}
		return p
	}
	found, longest := file, 0
	for _, m := range c.mounts {
		target := resolve(m.Destination + "/")
		if rest, ok := strings.CutPrefix(resolve(file+"/"), target); ok && len(target) > longest {
			found, longest = path.Join(m.Source, rest), len(target)
		}
	}
	return found
}

// guestPrefix begins the name of a network that this process's container joins. Docker gives a
// container the default route of the network whose name sorts first, and that route must not change.
const guestPrefix = "zz-"

// CreateNetwork creates the run's network, and determines how the clients reach it.
func (e *engine) CreateNetwork(ctx context.Context, name string, labels map[string]string) (backend.Network, error) {
	if e.self.id != "" && !e.publish && os.Getenv(envHostOverride) == "" {
		return e.createAndJoin(ctx, guestPrefix+name, labels)
	}
	subnet, err := e.createBridge(ctx, name, labels, backend.ClientsHost)
	if err != nil {
		return backend.Network{}, err
	}
	return backend.Network{
		Name: name, Subnet: subnet, Direct: !e.publish && isLocal(agent.ClientsAddr(subnet)),
		Remedy: "if the engine's ports are reachable at a different host name, set " +
			envHostOverride + " to that name",
	}, nil
}

// createAndJoin creates a network, and connects the container of this process to it. That container
// gets the address that the agents attribute to the clients, so the gateway needs another.
func (e *engine) createAndJoin(ctx context.Context, name string, labels map[string]string) (backend.Network, error) {
	labels = maps.Clone(labels)
	labels[agent.LabelGuest] = e.self.id
	subnet, err := e.createBridge(ctx, name, labels, backend.LastHost)
	if err != nil {
		return backend.Network{}, err
	}
	endpoint := &network.EndpointSettings{
		IPAMConfig: &network.EndpointIPAMConfig{IPv4Address: agent.ClientsAddr(subnet).String()},
	}
	if !versions.LessThan(e.ClientVersion(), "1.48") {
		endpoint.GwPriority = -1
	}
	if err := e.NetworkConnect(ctx, name, e.self.id, endpoint); err != nil {
		return backend.Network{}, fmt.Errorf(
			"docker: this process runs in container %.12s, which cannot join the nodes' network: %w; "+
				"set %s to a host name at which the engine's published ports are reachable",
			e.self.id, err, envHostOverride)
	}
	return backend.Network{Name: name, Subnet: subnet, Direct: true}, nil
}
