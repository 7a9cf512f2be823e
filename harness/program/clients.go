package program

import (
	"context"
	"errors"

	"github.com/assay-chaos/assay/harness"
)

// Clients returns the system to use in a test in this world. It forwards all calls to the client
// program. A [Direct] system is returned unchanged.
func Clients(s System) harness.System {
	if _, ok := s.(Direct); ok {
		return s
	}
	c := clients{s}
	if hasLifecycle(s) {
		return withLifecycle(c)
	}
	changes := harness.CheckReconfigurable(s) == nil
	switch _, leads := s.(harness.Led); {
	case changes && leads:
		return struct {
			reconfigurable
			led
		}{reconfigurable: reconfigurable{c}}
	case changes:
		return reconfigurable{c}
	case leads:
		return struct {
			clients
			led
		}{clients: c}
	}
	return c
}

// withLifecycle is [Clients] for a system that has roles, states, actions, a setup step or versions.
func withLifecycle(c clients) harness.System {
	changes := harness.CheckReconfigurable(c.System) == nil
	switch _, leads := c.System.(harness.Led); {
	case changes && leads:
		return struct {
			reconfigurable
			led
			operated
		}{reconfigurable{c}, led{}, operated{c.System}}
	case changes:
		return struct {
			reconfigurable
			operated
		}{reconfigurable{c}, operated{c.System}}
	case leads:
		return struct {
			clients
			led
			operated
		}{c, led{}, operated{c.System}}
	}
	return struct {
		clients
		operated
	}{c, operated{c.System}}
}

type clients struct{ System }

var errWorld = errors.New("program: these clients work only in the simulator (--world program)")

func (clients) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	p, ok := w.(*World)
	if !ok {
		return nil, errWorld
	}
	return p.remote.Open(ctx, w, node)
}

func (clients) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	p, ok := w.(*World)
	if !ok {
		return nil, errWorld
	}
	return p.remote.Inspect(ctx, w, node, keys)
}

// reconfigurable is the clients of a [harness.Reconfigurable] system.
type reconfigurable struct{ clients }

func (reconfigurable) Reconfigure(ctx context.Context, w harness.World, via int, c harness.Change) error {
	return w.(*World).remote.Reconfigure(ctx, w, via, c)
}

func (reconfigurable) Members(ctx context.Context, w harness.World, node int) (harness.Membership, error) {
	return w.(*World).remote.Members(ctx, w, node)
}

// led is added to the clients of a system that is [harness.Led].
type led struct{}

func (led) Leader(ctx context.Context, w harness.World, node int) (int, error) {
	return w.(*World).remote.Leader(ctx, w, node)
}

func hasLifecycle(s System) bool {
	switch s.(type) {
	case harness.RoleSystem, harness.StateSystem, harness.Operable, harness.Preparer, harness.Versioned:
		return true
	}
	return false
}

// operated is added to the clients of a system that has any of its methods. For those that the
// system lacks, it reports no roles, states or actions, sets nothing up, and has no version.
type operated struct{ of System }

func (o operated) Roles(nodes int) ([]harness.Role, error) {
	if s, ok := o.of.(harness.RoleSystem); ok {
		return s.Roles(nodes)
	}
	return nil, nil
}

func (o operated) States() []string {
	if s, ok := o.of.(harness.StateSystem); ok {
		return s.States()
	}
	return nil
}

func (o operated) Actions() []harness.Action {
	if s, ok := o.of.(harness.Operable); ok {
		return s.Actions()
	}
	return nil
}

func (o operated) Setup(ctx context.Context, w harness.World) error {
	if _, ok := o.of.(harness.Preparer); !ok {
		return nil
	}
	return w.(*World).remote.Setup(ctx, w)
}

func (o operated) Version(ctx context.Context, w harness.World, node int) (string, error) {
	if _, ok := o.of.(harness.Versioned); !ok {
		return "", errors.ErrUnsupported
	}
	return w.(*World).remote.Version(ctx, w, node)
}

func (operated) InState(ctx context.Context, w harness.World, node int, state string) (bool, error) {
	return w.(*World).remote.InState(ctx, w, node, state)
}

func (operated) Act(ctx context.Context, w harness.World, name string, node int) (string, error) {
	return w.(*World).remote.Act(ctx, w, name, node)
}

// WithClientsEnv is implemented by a [System] whose client program reads its configuration from
// the environment.
type WithClientsEnv interface {
	// ClientsEnv returns variables as name=value. They follow those of [Config.Env].
	ClientsEnv() []string
}

func clientsEnv(s System) []string {
	if s, ok := s.(WithClientsEnv); ok {
		return s.ClientsEnv()
	}
	return nil
}

// ClientWarning forwards the warning of a system's driver to the runner.
func (c clients) ClientWarning() string {
	if s, ok := c.System.(interface{ ClientWarning() string }); ok {
		return s.ClientWarning()
	}
	return ""
}

// WholeContexts forwards [harness.Account.WholeContexts] to the runner.
func (c clients) WholeContexts() bool {
	s, ok := c.System.(interface{ WholeContexts() bool })
	return ok && s.WholeContexts()
}

// SessionTokens forwards [harness.SessionSystem] to the runner.
func (c clients) SessionTokens() bool { return harness.HasSessionTokens(c.System) }
