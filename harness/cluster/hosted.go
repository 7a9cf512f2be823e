package cluster

import (
	"context"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/http"
	"github.com/assay-chaos/assay/harness/driver/redis"
	"github.com/assay-chaos/assay/harness/program"
)

// FromSubjectFile records that the system's steps and the given invariants are assay's own code, which blocks only in
// the methods of [Target]. It must be called before the system is used.
func (s programs) FromSubjectFile(invariants []harness.Invariant) {
	s.fromFile = true
	s.invariants = slices.Clone(invariants)
}

// OnHost returns the system and the invariants for a run in the program world whose clients are in this process, which
// is faster. The system is nil if the run needs a client program, because code that assay has not written may start
// goroutines or use the real network. As in that program, invariants are identified by name.
func (s programs) OnHost(invariants []harness.Invariant) (harness.System, []harness.Invariant) {
	if s.needsClientProgram() {
		return nil, nil
	}
	invariants = slices.Clone(invariants)
	for i, wanted := range invariants {
		own := slices.IndexFunc(s.invariants, func(x harness.Invariant) bool { return x.Name == wanted.Name })
		if own < 0 {
			return nil, nil
		}
		invariants[i].Read = s.invariants[own].Read
	}
	if s.leads() {
		return ledHosted{hosted{s}}, invariants
	}
	return hosted{s}, invariants
}

// usesClientNetwork reports whether a driver follows the rules of package clientnet. It tests the exact type, because
// a driver that embeds one of these may not.
func usesClientNetwork(d driver.Driver) bool {
	switch d := d.(type) {
	case http.Driver:
		return d.Protocol == nil
	case *http.Driver:
		return d.Protocol == nil
	case redis.Driver, *redis.Driver:
		return true
	}
	return false
}

func (s *system) needsClientProgram() bool {
	if !usesClientNetwork(s.spec.Driver) {
		return true
	}
	if s.fromFile {
		return false
	}
	spec := &s.spec
	checksReadiness := slices.ContainsFunc(spec.Roles, func(r Role) bool { return r.Ready != nil })
	hasSteps := spec.Setup != nil || spec.Leader != nil || len(spec.Actions) > 0 || len(spec.States) > 0
	return checksReadiness || hasSteps || spec.Membership != nil || spec.Clients.Package != ""
}

// hosted and ledHosted are the results of OnHost.
type (
	hosted    struct{ programs }
	ledHosted struct{ hosted }
)

// Serves implements [program.Direct].
func (s hosted) Serves(ctx context.Context, w *program.World, node int) error {
	return s.NodeReady(ctx, w, node)
}

// Leader implements [harness.Led].
func (s ledHosted) Leader(ctx context.Context, w harness.World, node int) (int, error) {
	return s.leader(ctx, w, node)
}
