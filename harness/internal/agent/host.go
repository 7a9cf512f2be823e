package agent

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/netip"
	"slices"

	"github.com/assay-chaos/assay/harness/internal/realworld/proctree"
)

// host is the agent in the namespaces of the runtime's host. It starts even if it cannot cut links or
// count packets, because its other operations still work.
type host struct {
	fabric fabric
	usable bool
}

func (h *host) hello() (any, error) { return h.greeting(), nil }

// greeting installs the rules, and reports unsupported features.
func (h *host) greeting() HostHello {
	owner, err := h.fabric.start()
	if err != nil {
		return HostHello{CutError: err.Error()}
	}
	h.usable = true
	hello := HostHello{Owner: owner}
	if err := h.fabric.count(); err != nil {
		hello.CountError = err.Error()
	}
	return hello
}

func (h *host) handle(_ context.Context, op string, raw json.RawMessage) (any, error) {
	switch op {
	case OpCut:
		a, err := args[CutArgs](op, raw)
		if err != nil {
			return nil, err
		}
		return nil, h.fabric.cut(a.Links)
	case OpSilence:
		a, err := args[SilenceArgs](op, raw)
		if err != nil {
			return nil, err
		}
		return nil, h.fabric.silence(a)
	case OpCount:
		a, err := args[TrafficArgs](op, raw)
		if err != nil {
			return nil, err
		}
		links, err := h.fabric.traffic(a.Links)
		return TrafficResult{Links: links}, err
	case OpHeeds:
		a, err := args[HeedsArgs](op, raw)
		if err != nil {
			return nil, err
		}
		return heeds(a)
	case OpOnBridge:
		return hasAddressIn(h.fabric.network)
	case OpWork:
		a, err := args[WorkArgs](op, raw)
		if err != nil {
			return nil, err
		}
		main, err := proctree.Find(a.PID)
		if err != nil {
			return nil, err
		}
		tree := main.Tree()
		ns, err := processorTime("/proc", tree)
		return WorkResult{NS: ns, User: proctree.UserWork(tree)}, err
	}
	return nil, unknownOp(op)
}

// hasAddressIn reports whether an interface of this namespace has an address in a network.
func hasAddressIn(network string) (bool, error) {
	prefix, err := netip.ParsePrefix(network)
	if err != nil {
		return false, err
	}
	addrs, err := net.InterfaceAddrs()
	return slices.ContainsFunc(addrs, func(a net.Addr) bool {
		own, err := netip.ParsePrefix(a.String())
		return err == nil && own.Masked() == prefix
	}), err
}

// filter plays [RoleFilter]. It has the host's operations on links, and no purpose without them.
type filter struct{ host }

func (f *filter) hello() (any, error) {
	hello := f.greeting()
	if hello.CutError != "" {
		return nil, errors.New(hello.CutError)
	}
	return hello, nil
}

func (h *host) done() <-chan struct{} { return nil }

func (h *host) close() error {
	if !h.usable {
		return nil
	}
	return h.fabric.close()
}
