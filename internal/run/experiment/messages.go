package experiment

import (
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/results"
)

// reportMessages returns a tracer of a simulated world that passes each message to take.
func reportMessages(take func(results.TraceEvent), describe func(msg any) (key, label, version string)) func(sim.Event) {
	return func(e sim.Event) {
		switch e.Kind {
		case sim.EventDeliver, sim.EventDrop, sim.EventRequest, sim.EventReply:
			t := results.TraceEvent{At: e.At, Kind: e.Kind.String(), Node: e.Node, Peer: e.Peer, ID: e.ID, Note: e.Note}
			if e.Msg != nil {
				_, t.Label, t.Version = describe(e.Msg)
			}
			take(t)
		}
	}
}

// simMessages returns the tracer for Options.Messages in the world sim.
func simMessages(take func(results.TraceEvent), system sim.System) func(sim.Event) {
	if d, ok := system.(sim.Describer); ok {
		return reportMessages(take, d.Describe)
	}
	return reportMessages(take, nameOf)
}

// programTrace returns the tracer that the options need in the world program, or nil.
func (o *startOptions) programTrace() *instrument.Trace {
	if o.Messages == nil || o.messages != nil {
		return o.messages.ofPrograms()
	}
	report := reportMessages(o.Messages, func(msg any) (key, label, version string) {
		label, _ = msg.(string)
		return "", label, ""
	})
	return &instrument.Trace{All: true, Op: func(int, int64) int { return -1 }, Take: func(e sim.Event, _ []int) { report(e) }}
}
