// Package cluster makes a [harness.System] from a description of a real system: its roles, how each
// is started, the driver that its clients use, and what its operators do.
//
// The system runs in the docker and local worlds, and also in the program world if every role is a
// Go program and the driver is http or redis. A subject file is the same description in YAML; see
// package subject/subjectfile.
package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/docker/images"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/base/refusal"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Spec describes a system. It must not be modified after [New].
type Spec struct {
	// Name identifies the system in reports, together with the driver's name.
	Name string
	// Roles are the groups of nodes. Nodes are numbered in this order.
	Roles  []Role
	Driver driver.Driver
	// Jobs run to completion while the cluster starts; see [docker.Job]. Roles and other jobs can name
	// them in After. Configure gets a job as an extra, last node.
	Jobs []Role
	// Setup, if not nil, runs once when all nodes are ready, before the driver creates its schema.
	// Its target is the first node that serves clients.
	Setup   Step
	Actions []Action
	States  []State
	// Leader, if not nil, asks a node for the leader in place of the driver; see [harness.Led].
	Leader func(ctx context.Context, t Target) (int, error)
	// Membership, if not nil, lets nodes join and leave.
	Membership *Membership
	// Clients is the program that runs the clients in the program world, and ClientsEnv is added to
	// its environment. The default is the running program; see [program.WithClients]. A system
	// with the driver http or redis, and without steps, needs no such program.
	Clients    program.Program
	ClientsEnv []string
	// MaxValueSize is the size of the largest value that the system accepts, or 0; see [harness.SizeLimited].
	MaxValueSize int
	// Stored means that the spec is that of a stored run, so New accepts options that are refused only for new runs.
	Stored bool `json:"-"`
}

// A Role is a group of nodes that run the same software in the same way.
type Role struct {
	// Name is one word. It is also the host name of a role's only node; several nodes have the name
	// followed by 0, 1 and so on.
	Name string
	// Count is the number of nodes. Zero means one.
	Count int
	// Scales means that the role grows or shrinks when another cluster size is requested. At most one
	// role can scale.
	Scales bool
	// NoClients means that the role holds no data, such as a monitor or an arbiter.
	NoClients bool

	Software
	// Upgrade is the next version of the software, for the fault upgrade. If its command differs,
	// give the Container a variant named [harness.Upgraded].
	Upgrade *Software

	// Container says how to run each node. Its Image, After and default Hostname are filled in.
	// Without Ports, it gets the driver's default port. In Aliases, {number} is the node's number in
	// the role, from 1.
	Container docker.Container
	// Configure, if not nil, adapts a copy of Container to one node. It must be deterministic, and may
	// replace the slices and maps but not modify them.
	Configure func(c *docker.Container, node int, nodes driver.Cluster) error

	// After names the roles that must be ready before this one first starts.
	After []string
	// Until shortens the wait for some of the roles in After. A node is healthy when the role's Ready
	// step succeeds, whatever the driver's check says.
	Until map[string]docker.Stage
	// Retry repeats a job that fails.
	Retry bool
	// Sequential means that each node first starts when the previous node of the role is ready.
	Sequential bool
	// Bootstrap implies Sequential, and the first node must lead before the second starts.
	Bootstrap bool
	// Ready, if not nil, must succeed for a node to be ready. A node that serves clients must also
	// pass the driver's check. Other nodes must by default accept a connection on their first port.
	Ready Step
}

// Software is what a node runs: either an image or a Go program.
type Software struct {
	Image   images.Source
	Program program.Program
}

// A Step checks or changes a running cluster. It returns what the system reported.
type Step func(ctx context.Context, t Target) (string, error)

// Action is an operator action with its implementation.
type Action struct {
	harness.Action
	Do Step
}

// State is a state that faults can target.
type State struct {
	Name string
	// Is reports whether the target is in the state.
	Is func(ctx context.Context, t Target) (bool, error)
}

// Nodes returns the default size of the cluster.
func (s *Spec) Nodes() (n int) {
	for i := range s.Roles {
		n += s.Roles[i].count()
	}
	return n
}

func (r *Role) count() int { return max(r.Count, 1) }

// New validates a description and returns its system.
func New(spec Spec) (harness.System, error) {
	if spec.Driver == nil {
		return nil, errors.New("there is no driver")
	}
	info, err := spec.Driver.Describe()
	if refusal.Applies(err, spec.Stored) {
		return nil, err
	}
	s := &system{spec: spec, info: info}
	if err := s.validate(); err != nil {
		return nil, err
	}
	simulated := info.Simulated && len(spec.Jobs) == 0 &&
		!slices.ContainsFunc(spec.Roles, func(r Role) bool { return !r.isGo() || r.Upgrade != nil && !r.Upgrade.isGo() })
	return withAbilities(s, simulated), nil
}

// withAbilities adds the methods by which the worlds and the faults recognize what a system can do.
func withAbilities(s *system, simulated bool) harness.System {
	switch leads := s.leads(); {
	case simulated && leads:
		return ledPrograms{programs{s}}
	case simulated:
		return programs{s}
	case leads:
		return led{s}
	}
	return s
}

func (s *system) leads() bool { return s.info.Leads || s.spec.Leader != nil }

// MaxValueSize implements [harness.SizeLimited].
func (s *system) MaxValueSize() int { return s.spec.MaxValueSize }

func (s *system) validate() error {
	roles := s.spec.Roles
	if len(roles) == 0 {
		return errors.New("there is no role")
	}
	scaling := ""
	for i := range roles {
		r := &roles[i]
		if err := s.validateRole(r); err != nil {
			return &RoleError{r.Name, err}
		}
		if r.Scales && scaling != "" {
			return &RoleError{r.Name, fmt.Errorf("role %s scales already, and only one can", scaling)}
		} else if r.Scales {
			scaling = r.Name
		}
	}
	if err := errors.Join(s.validateJobs(), s.validateMembership()); err != nil {
		return err
	}
	acyclic := map[string]bool{}
	for _, name := range s.roleNames() {
		if err := s.checkOrder(s.role(name), nil, acyclic); err != nil {
			return &RoleError{name, err}
		}
	}
	for _, a := range s.spec.Actions {
		if err := textfmt.CheckName("an action", a.Name); err != nil {
			return err
		}
		if a.Do == nil {
			return fmt.Errorf("action %s does nothing: give it a step", a.Name)
		}
	}
	for _, state := range s.spec.States {
		if err := textfmt.CheckName("a state", state.Name); err != nil {
			return err
		}
		if s.role(state.Name) != nil {
			return fmt.Errorf("%s names both a role and a state, so a fault could not target either: rename one", state.Name)
		}
	}
	_, err := harness.RolesOf(s, s.spec.Nodes())
	return err
}

func (s *system) validateRole(r *Role) error {
	if err := r.Software.validate(); err != nil {
		return err
	}
	if r.Upgrade != nil {
		if err := r.Upgrade.validate(); err != nil {
			return fmt.Errorf("upgrade: %w", err)
		}
	}
	if !r.NoClients && len(r.Container.Ports) == 0 && s.info.Port == 0 {
		return errors.New("it serves clients but has no port, and the driver has no default: list its ports")
	}
	for _, port := range r.Container.Ports {
		if port < 1 || port > 65535 {
			return fmt.Errorf("%d is not a TCP port", port)
		}
	}
	if r.Retry {
		return errors.New("retry applies only to a job")
	}
	return nil
}

// maxNodes bounds a cluster, so that a mistyped count fails before anything is allocated for it.
const maxNodes = 200

// checkOrder returns an error if a role waits for an unknown role, or for one in the chain of roles
// that wait for it. acyclic collects the roles that have passed.
func (s *system) checkOrder(r *Role, waiting []string, acyclic map[string]bool) error {
	if acyclic[r.Name] {
		return nil
	}
	if slices.Contains(waiting, r.Name) {
		return fmt.Errorf("the start order has a cycle: %s wait for each other", textfmt.List(waiting))
	}
	for _, name := range r.After {
		earlier := s.role(name)
		if earlier == nil {
			return textfmt.Unknown("role", name, s.roleNames())
		}
		if err := s.checkOrder(earlier, append(waiting, r.Name), acyclic); err != nil {
			return err
		}
	}
	acyclic[r.Name] = true
	return nil
}

// RoleError is an error in the description of one role.
type RoleError struct {
	Role string
	Err  error
}

func (e *RoleError) Error() string { return fmt.Sprintf("role %s: %v", e.Role, e.Err) }

// Unwrap returns the cause.
func (e *RoleError) Unwrap() error { return e.Err }
