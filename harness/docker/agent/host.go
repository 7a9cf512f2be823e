package agent

import (
	"context"
	"encoding/json"

	"github.com/assay-chaos/assay/harness/docker/internal/proctree"
)

// host is the agent in the namespaces of the engine's machine. That it cannot
// cut links, or count packets, is no reason not to start: the rest still works.
type host struct {
	fabric fabric
	usable bool
}

func (h *host) hello() (any, error) {
	owner, err := h.fabric.start()
	if err != nil {
		return HostHello{CutError: err.Error()}, nil
	}
	h.usable = true
	hello := HostHello{Owner: owner}
	if err := h.fabric.count(); err != nil {
		hello.CountError = err.Error()
	}
	return hello, nil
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
		pid, err := args[int](op, raw)
		if err != nil {
			return nil, err
		}
		return heedsTerm("/proc", pid)
	case OpWork:
		a, err := args[WorkArgs](op, raw)
		if err != nil {
			return nil, err
		}
		main, err := proctree.Find(a.PID)
		if err != nil {
			return nil, err
		}
		ns, err := processorTime("/proc", main.Tree())
		return WorkResult{NS: ns}, err
	}
	return nil, unknownOp(op)
}

func (h *host) done() <-chan struct{} { return nil }

func (h *host) close() error {
	if !h.usable {
		return nil
	}
	return h.fabric.close()
}
