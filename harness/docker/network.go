//go:build !wasip1

package docker

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/docker/docker/api/types/network"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// Each run has a bridge network with a /24 of its own, as an engine gives
// static addresses only in networks with a chosen subnet. They come from the
// upper half of 198.18.0.0/15, which RFC 2544 sets aside for testing networks,
// so that they rarely collide with a real one.
const (
	subnetBase  = "198.19.%d.0/24"
	subnetCount = 256
)

// orbStack holds the addresses of OrbStack's Linux machines, which its engine does not refuse.
var orbStack = netip.MustParsePrefix("198.19.249.0/24")

// freeSubnets returns the subnets from number start on that neither OrbStack nor an interface
// of this process uses.
func freeSubnets(start int, interfaces []net.Addr) (free []netip.Prefix) {
	for i := range subnetCount {
		p := subnet((start + i) % subnetCount)
		if p != orbStack && !slices.ContainsFunc(interfaces, func(a net.Addr) bool {
			own, err := netip.ParsePrefix(a.String())
			return err == nil && p.Contains(own.Addr())
		}) {
			free = append(free, p)
		}
	}
	return free
}

func subnet(i int) netip.Prefix {
	return netip.MustParsePrefix(fmt.Sprintf(subnetBase, i))
}

// createBridge makes the run's network in the first subnet that is free,
// starting anywhere, so that concurrent runs seldom try the same.
func (e *engine) createBridge(ctx context.Context, name string, labels map[string]string, gateway int) (used netip.Prefix, err error) {
	interfaces, _ := net.InterfaceAddrs() // without them, the engine's own check remains
	err = errors.New("no subnet is free")
	for _, p := range freeSubnets(rand.IntN(subnetCount), interfaces) {
		_, err = e.NetworkCreate(ctx, name, network.CreateOptions{
			Driver:     "bridge",
			EnableIPv6: new(false), // whatever the engine's default is, because faults match only IPv4
			IPAM: &network.IPAM{
				Driver: "default",
				Config: []network.IPAMConfig{{Subnet: p.String(), Gateway: backend.HostIn(p, gateway).String()}},
			},
			Labels: labels,
		})
		if err == nil {
			return p, nil
		}
		if !isOverlap(err) {
			break
		}
	}
	return netip.Prefix{}, fmt.Errorf("docker: create network %s: %w", name, err)
}

// isOverlap recognizes the engines' messages for a subnet that is in use, which has no error code.
func isOverlap(err error) bool {
	return slices.ContainsFunc([]string{"overlap", "Address already in use", "conflicts with network", "is already used on the host"},
		func(text string) bool { return strings.Contains(err.Error(), text) })
}

// isLocal reports whether an address belongs to this network namespace. If the bridge's does, clients can
// bypass the engine's port proxy, which is slower and accepts connections for a node that is down.
func isLocal(bridge netip.Addr) bool {
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		return false
	}
	for _, a := range addrs {
		if n, ok := a.(*net.IPNet); ok && n.IP.Equal(bridge.AsSlice()) {
			return true
		}
	}
	return false
}
