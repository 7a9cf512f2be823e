//go:build !wasip1

package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/api/types/volume"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/base/parallel"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Leftover describes the resources left on the engine by a run whose harness and reaper were both
// killed.
type Leftover struct {
	Run        string // the value of the label [agent.LabelRun]
	Name       string // the name of one of the objects, for display
	Containers int
	Networks   int
	Volumes    int
	Age        time.Duration // of the youngest object
}

func (l Leftover) String() string {
	var parts []string
	for _, p := range []struct {
		n    int
		what string
	}{{l.Containers, "container"}, {l.Networks, "network"}, {l.Volumes, "volume"}} {
		switch {
		case p.n == 1:
			parts = append(parts, "1 "+p.what)
		case p.n > 1:
			parts = append(parts, fmt.Sprintf("%d %ss", p.n, p.what))
		}
	}
	return fmt.Sprintf("run %s (%s, %s old): %s", l.Run, l.Name, textfmt.Span(l.Age), strings.Join(parts, ", "))
}

// Cleanup finds the leftovers of dead runs and removes them, unless dry is set. It also returns the
// number of live runs, which it does not touch. It considers only objects with the label
// [agent.LabelRun]. [Start] performs the same cleanup.
//
// A run is alive while one of its agents is running. An agent exits when it loses its connection to
// the harness, so this test needs no clock and no registry of runs.
func Cleanup(ctx context.Context, dry bool) (dead []Leftover, alive int, err error) {
	e, err := connect(ctx)
	if err != nil {
		return nil, 0, err
	}
	defer e.Close()
	dead, alive, err = e.leftovers(ctx)
	if err != nil || dry {
		return dead, alive, err
	}
	return dead, alive, e.removeRuns(ctx, dead)
}

func (e *engine) removeRuns(ctx context.Context, dead []Leftover) error {
	http := e.http()
	defer http.CloseIdleConnections()
	errs := parallel.All(len(dead), func(i int) error { return agent.Sweep(ctx, http, dead[i].Run, "") })
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("docker: %w", err)
	}
	return nil
}

// leftoverPatience keeps a leftover that cannot be removed from using up the start timeout of every later run.
const leftoverPatience = 30 * time.Second

func (e *engine) RemoveLeftovers(ctx context.Context, logf backend.Logf) {
	ctx, cancel := context.WithTimeout(ctx, leftoverPatience)
	defer cancel()
	dead, _, err := e.leftovers(ctx)
	if err == nil {
		err = e.removeRuns(ctx, dead)
	}
	if err != nil {
		logf("docker: could not remove the leftovers of earlier runs: %v", err)
		return
	}
	for _, l := range dead {
		logf("docker: removed the leftovers of a killed run: %v", l)
	}
}

// An object is a resource of a run on the engine.
type object struct {
	kind    string // container, network, volume
	name    string
	labels  map[string]string
	state   string // of a container
	created time.Time
}

func (e *engine) leftovers(ctx context.Context) (dead []Leftover, alive int, err error) {
	found, err := e.objects(ctx)
	if err != nil {
		return nil, 0, err
	}
	// Reading the engine's clock is slow, and unnecessary if all runs are alive regardless of the time.
	if dead, alive = sortOut(found, time.Now().AddDate(100, 0, 0)); len(dead) == 0 {
		return nil, alive, nil
	}
	now, err := e.now(ctx)
	if err != nil {
		return nil, 0, err
	}
	dead, alive = sortOut(found, now)
	return dead, alive, nil
}

// objects lists everything of every run.
func (e *engine) objects(ctx context.Context) ([]object, error) {
	f := filters.NewArgs(filters.Arg("label", agent.LabelRun))
	var found []object
	// Containers come last: a run that begins meanwhile has its agent first.
	networks, err := e.NetworkList(ctx, network.ListOptions{Filters: f})
	if err != nil {
		return nil, fmt.Errorf("docker: list networks: %w", err)
	}
	for _, n := range networks {
		found = append(found, object{kind: "network", name: n.Name, labels: n.Labels, created: n.Created})
	}
	volumes, err := e.VolumeList(ctx, volume.ListOptions{Filters: f})
	if err != nil {
		return nil, fmt.Errorf("docker: list volumes: %w", err)
	}
	for _, v := range volumes.Volumes {
		created, _ := time.Parse(time.RFC3339, v.CreatedAt) // a missing time counts as old
		found = append(found, object{kind: "volume", name: v.Name, labels: v.Labels, created: created})
	}
	containers, err := e.ContainerList(ctx, container.ListOptions{All: true, Filters: f})
	if err != nil {
		return nil, fmt.Errorf("docker: list containers: %w", err)
	}
	for _, c := range containers {
		name := strings.TrimPrefix(strings.Join(c.Names, " "), "/")
		found = append(found, object{kind: "container", name: name, labels: c.Labels, state: string(c.State), created: time.Unix(c.Created, 0)})
	}
	return found, nil
}

// starting is how long an agent that is created but not running keeps its run alive.
const starting = time.Minute

// sortOut separates live runs from dead ones. Resources younger than a lease are left to their own reaper.
func sortOut(found []object, now time.Time) (dead []Leftover, alive int) {
	runs := map[string]*Leftover{}
	living := map[string]bool{}
	for _, o := range found {
		run, age := o.labels[agent.LabelRun], now.Sub(o.created)
		l := runs[run]
		if l == nil {
			l = &Leftover{Run: run, Name: o.name, Age: age}
			runs[run] = l
		}
		l.Age = min(l.Age, age)
		switch o.kind {
		case "container":
			l.Containers++
		case "network":
			l.Networks++
		case "volume":
			l.Volumes++
		}
		if o.kind == "container" && o.labels[agent.LabelRole] != backend.RoleNode {
			living[run] = living[run] || o.state == "running" || o.state == "paused" || o.state == "created" && age < starting
		}
	}
	for _, run := range slices.Sorted(maps.Keys(runs)) {
		if living[run] || runs[run].Age < agent.RunLease {
			alive++
			continue
		}
		dead = append(dead, *runs[run])
	}
	slices.SortStableFunc(dead, func(a, b Leftover) int { return cmp.Compare(b.Age, a.Age) })
	return dead, alive
}
