package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/internal/clientnet"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// system implements the harness's interfaces for a valid [Spec].
type system struct {
	spec Spec
	info driver.Info
	// validSizes has the cluster sizes at which every node could be configured.
	validSizes sync.Map
	// fromFile and invariants are set by [programs.FromSubjectFile].
	fromFile   bool
	invariants []harness.Invariant
}

var _ interface {
	docker.ImageSet
	docker.JobSystem
	docker.HealthChecker
	harness.FailoverSystem
	harness.RoleSystem
	harness.StateSystem
	harness.NodeReadier
	harness.Preparer
	harness.Operable
	harness.Reconfigurable
	harness.Versioned
} = (*system)(nil)

// Name implements [harness.System].
func (s *system) Name() string {
	if s.spec.Name == "" {
		return s.info.Name
	}
	return fmt.Sprintf("%s (%s)", s.spec.Name, s.info.Name)
}

// Open implements [harness.System].
func (s *system) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	t, err := s.target(w, node)
	if err != nil {
		return nil, err
	}
	return s.spec.Driver.Open(ctx, t.Nodes, node)
}

// ClientsFailOver implements [harness.FailoverSystem].
func (s *system) ClientsFailOver() bool { return s.info.ClientsFailOver }

// WholeContexts returns [driver.Info.WholeContexts], which the checkers need.
func (s *system) WholeContexts() bool { return s.info.WholeContexts }

// SessionTokens implements [harness.SessionSystem].
func (s *system) SessionTokens() bool { return s.info.SessionTokens }

// ClientWarning returns [driver.Info.Warning], which the runner reports.
func (s *system) ClientWarning() string { return s.info.Warning }

// Inspect implements [harness.System].
func (s *system) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	t, err := s.target(w, node)
	if err != nil {
		return nil, err
	}
	return s.spec.Driver.Inspect(ctx, t.Nodes, node, keys)
}

// Ready implements [docker.System]. The worlds call NodeReady instead.
func (s *system) Ready(ctx context.Context, addr string) error {
	return clientnet.Network{}.Accepts(ctx, addr)
}

// NodeReady implements [harness.NodeReadier].
func (s *system) NodeReady(ctx context.Context, w harness.World, node int) error {
	t, err := s.target(w, node)
	if err != nil {
		return err
	}
	r := s.role(t.Nodes[node].Role)
	switch {
	case r.Ready != nil:
		_, err = r.Ready(ctx, t)
	case r.NoClients && len(r.Container.Ports) > 0:
		err = t.Connect(ctx, 0)
	}
	if err != nil || r.NoClients {
		return err
	}
	// Waiting does not help a driver that can never work. Setup or Open reports the same error at once.
	if err = s.spec.Driver.Ready(ctx, t.Nodes, node); errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	if err != nil && (r.Sequential || r.Bootstrap) {
		s.adviseOnOrder(ctx, t)
	}
	if err == nil && r.Bootstrap {
		return s.checkBootstrapped(ctx, t)
	}
	return err
}

// NodeHealthy implements [docker.HealthChecker].
func (s *system) NodeHealthy(ctx context.Context, w harness.World, node int) error {
	t, err := s.target(w, node)
	if err != nil {
		return err
	}
	if check := s.role(t.Nodes[node].Role).Ready; check != nil {
		_, err = check(ctx, t)
		return err
	}
	return s.NodeReady(ctx, w, node)
}

// Setup implements [harness.Preparer].
func (s *system) Setup(ctx context.Context, w harness.World) error {
	t, err := s.target(w, 0)
	if err != nil {
		return err
	}
	if s.spec.Setup != nil {
		if _, err := s.spec.Setup(ctx, t.At(t.Nodes.Serving()[0])); err != nil {
			return err
		}
	}
	if err := s.awaitFormed(ctx, t); err != nil {
		return err
	}
	return s.spec.Driver.Setup(ctx, t.Nodes)
}

// Actions implements [harness.Operable].
func (s *system) Actions() (actions []harness.Action) {
	for _, a := range s.spec.Actions {
		actions = append(actions, a.Action)
	}
	return actions
}

// Act implements [harness.Operable].
func (s *system) Act(ctx context.Context, w harness.World, name string, node int) (string, error) {
	t, err := s.target(w, node)
	if err != nil {
		return "", err
	}
	var names []string
	for _, a := range s.spec.Actions {
		if a.Name == name {
			return a.Do(ctx, t)
		}
		names = append(names, a.Name)
	}
	return "", textfmt.Unknown("action", name, names)
}

// States implements [harness.StateSystem].
func (s *system) States() (names []string) {
	for _, state := range s.spec.States {
		names = append(names, state.Name)
	}
	return names
}

// InState implements [harness.StateSystem].
func (s *system) InState(ctx context.Context, w harness.World, node int, name string) (bool, error) {
	t, err := s.target(w, node)
	if err != nil {
		return false, err
	}
	for _, state := range s.spec.States {
		if state.Name == name {
			return state.Is(ctx, t)
		}
	}
	return false, textfmt.Unknown("state", name, s.States())
}

// Version implements [harness.Versioned].
func (s *system) Version(ctx context.Context, w harness.World, node int) (string, error) {
	t, err := s.target(w, node)
	if err != nil {
		return "", err
	}
	if d, ok := s.spec.Driver.(driver.Versioned); ok {
		version, err := d.Version(ctx, t.Nodes, node)
		if err == nil || t.Nodes[node].Serves && !errors.Is(err, errors.ErrUnsupported) {
			return version, err
		}
	}
	r := s.role(t.Nodes[node].Role)
	if r.Upgrade != nil {
		return fmt.Sprintf("%s; after an upgrade, %s", &r.Software, r.Upgrade), nil
	}
	return r.Software.String(), nil
}

func (s *system) leader(ctx context.Context, w harness.World, node int) (int, error) {
	t, err := s.target(w, node)
	if err != nil {
		return -1, err
	}
	if s.spec.Leader != nil {
		return s.spec.Leader(ctx, t)
	}
	return s.spec.Driver.(driver.Leader).Leader(ctx, t.Nodes, node)
}

// led and ledPrograms are the systems that can find the leader.
type (
	led         struct{ *system }
	ledPrograms struct{ programs }
)

// Leader implements [harness.Led].
func (s led) Leader(ctx context.Context, w harness.World, node int) (int, error) {
	return s.leader(ctx, w, node)
}

// Leader implements [harness.Led].
func (s ledPrograms) Leader(ctx context.Context, w harness.World, node int) (int, error) {
	return s.leader(ctx, w, node)
}
