package adopt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	_ "github.com/assay-chaos/assay/harness/docker" // sets linked.Docker
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// A Container is a running container, such as a testcontainers.Container or that of a testcontainers module.
type Container interface {
	GetContainerID() string
}

// Config describes the clients and the promises of a store. A script that uses only the test's own clients needs
// just Port. Anything else needs either Driver or Connect.
type Config struct {
	// Name is one word for reports. The default is "containers".
	Name string
	// Port is the TCP port inside the containers that clients use. It must be exposed. The default is the driver's.
	// Without Driver and Connect, some containers may be other servers, for which their lowest exposed port is used.
	Port int

	// Driver is one of the drivers in harness/driver, or your own.
	Driver driver.Driver
	// Connect returns a client of the node at addr, its current host:port. The client must not retry a change. It is
	// closed if it is an [io.Closer], and times leases if it is a [workloads.Clock]. A node is ready when it answers
	// a Get.
	Connect func(ctx context.Context, addr string) (workloads.KV, error)
	// CAS means that the clients of Connect support compare-and-set.
	CAS bool
	// Deletes means that the clients of Connect have the method Delete(ctx context.Context, key string) error.
	Deletes bool

	// Promises are as in [subject.Setting]. The claim converges needs a Driver that can read a node's own state.
	// Without one, or with a single container, the default omits that claim.
	Promises []subject.Promise
}

// Subject returns a subject whose nodes are the containers, in order. Its one setting can be changed before use, for
// example in its Duration. Subject fails the test if the containers cannot be adopted.
func Subject[C Container](t testing.TB, cfg Config, containers ...C) *subject.Subject {
	t.Helper()
	s, err := New(t.Context(), cfg, containers...)
	if err != nil {
		t.Fatalf("adopt: %v", err)
	}
	return s
}

// New is like [Subject], but returns an error. It only inspects the containers.
func New[C Container](ctx context.Context, cfg Config, containers ...C) (*subject.Subject, error) {
	d, err := cfg.driver()
	if err != nil {
		return nil, err
	}
	info, err := d.Describe()
	if err != nil {
		return nil, err
	}
	port := cmp.Or(cfg.Port, info.Port)
	if port < 1 || port > 65535 {
		return nil, fmt.Errorf("the port is %d: set Config.Port to the containers' port for clients", port)
	}
	ids, err := idsOf(containers)
	if err != nil {
		return nil, err
	}
	promises, err := cfg.promises(info, len(ids))
	if err != nil {
		return nil, err
	}
	if linked.Docker == nil {
		return nil, errors.New("containers cannot be adopted in the simulator")
	}
	adopted, err := linked.Docker.Examine(ctx, ids, port)
	if err != nil {
		return nil, err
	}

	_, adopted.NoClients = d.(noDriver)
	if err := checkPorts(adopted, port); err != nil {
		return nil, err
	}

	name := cmp.Or(cfg.Name, "containers")
	plain := &system{name: name, driver: d, info: info, adopted: adopted}
	var sys harness.System = plain
	if leader, ok := d.(driver.Leader); ok && info.Leads {
		sys = ledSystem{plain, leader}
	}
	s := &subject.Subject{
		Name: name, Workloads: withoutWatch(info.Workloads), Deletes: info.Deletes, Secrets: info.Secrets,
		OptionalDeletes: info.OptionalDeletes,
		Settings: []subject.Setting{{
			Name: "adopted", System: sys, Nodes: len(ids), Promises: promises,
			CAS: info.CAS, Native: withoutWatch(info.Native), NoFailover: info.NoFailover,
			SetRemovals: info.SetRemovals, Amounts: info.Amounts,
		}},
	}
	return s, s.Validate()
}

// checkPorts returns an error unless clients can reach every container. The test's own clients choose their ports.
func checkPorts(adopted *linked.Adopted, port int) error {
	publishes := func(c linked.AdoptedContainer) bool { return slices.Contains(c.Ports, port) }
	mayDiffer := adopted.NoClients && slices.ContainsFunc(adopted.Containers, publishes)
	for i, c := range adopted.Containers {
		otherServer := mayDiffer && len(c.Ports) > 0
		if !publishes(c) && !otherServer {
			return fmt.Errorf("container %d (%s) does not publish port %d: add it to its exposed ports, or set Port",
				i, c.Name, port)
		}
	}
	return nil
}

func (c Config) driver() (driver.Driver, error) {
	switch {
	case c.Driver != nil && c.Connect != nil:
		return nil, errors.New("set exactly one of Config.Driver and Config.Connect")
	case c.Driver != nil:
		return c.Driver, nil
	case c.Connect == nil && c.Promises != nil:
		return nil, errors.New("promises cannot be checked without a client: set Config.Driver or Config.Connect")
	case c.Connect == nil:
		return noDriver{}, nil
	}
	return connector{connect: c.Connect, cas: c.CAS, deletes: c.Deletes}, nil
}

func (c Config) promises(info driver.Info, nodes int) ([]subject.Promise, error) {
	converges := func(p subject.Promise) bool { return p.Claim == checkers.Converges }
	if !info.Inspects && slices.ContainsFunc(c.Promises, converges) {
		return nil, errors.New("converges cannot be checked, because the clients cannot read a node's own state: " +
			"use a driver that can, or remove the promise")
	}
	if c.Promises != nil || (info.Inspects && nodes > 1) {
		return c.Promises, nil
	}
	defaults := []subject.Promise{
		{Claim: checkers.Linearizable}, {Claim: checkers.NoLostWrites}, {Claim: checkers.Recovers},
		{Claim: checkers.StrictSerializable},
	}
	offered := (&subject.Subject{Workloads: info.Workloads}).Offers()
	return slices.DeleteFunc(defaults, func(p subject.Promise) bool {
		return !slices.ContainsFunc(offered, func(w workloads.Workload) bool { return w.CanJudge(p.Claim) })
	}), nil
}

func idsOf[C Container](containers []C) (ids []string, err error) {
	if len(containers) == 0 {
		return nil, errors.New("there are no containers: pass one for each node")
	}
	for i, c := range containers {
		if v := reflect.ValueOf(c); !v.IsValid() || (v.Kind() == reflect.Pointer && v.IsNil()) {
			return nil, fmt.Errorf("container %d is nil", i)
		}
		id := c.GetContainerID()
		if first := slices.Index(ids, id); first >= 0 {
			return nil, fmt.Errorf("containers %d and %d are the same: pass each once", first, i)
		}
		ids = append(ids, id)
	}
	return ids, nil
}

// withoutWatch omits the workloads that watch keys, because their operations cannot be confined to a prefix.
func withoutWatch(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		w, err := workloads.ByName(name)
		return err == nil && w.NeedsWatch
	})
}
