package node

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// ValidateCluster checks the containers of all nodes, alone and together. The spares follow the initial nodes.
func ValidateCluster(nodes []Container, initial int) error {
	return ValidateWithJobs(nodes, initial, nil)
}

// NumberedName returns "n" and a node's number. That name resolves to the node, unless another node
// declares it as its host name or an alias; the result is then empty.
func NumberedName(nodes []Container, node int) string {
	name := "n" + strconv.Itoa(node)
	same := func(declared string) bool { return strings.EqualFold(declared, name) }
	for i := range nodes {
		if i != node && (same(nodes[i].Hostname) || slices.ContainsFunc(nodes[i].Aliases, same)) {
			return ""
		}
	}
	return name
}

// ValidateWithJobs is like [ValidateCluster], for the cluster of a [JobSystem].
func ValidateWithJobs(nodes []Container, initial int, jobs []Job) error {
	ordered := slices.Clone(nodes[:min(initial, len(nodes))])
	for _, job := range jobs {
		if err := errors.Join(job.Container.Validate(), job.Container.checkAfter(initial+len(jobs))); err != nil {
			return fmt.Errorf("job %s: %w", job.Name, err)
		}
		ordered = append(ordered, job.Container)
	}
	owners := map[string]int{}
	for i, c := range nodes {
		if len(c.Ports) == 0 {
			return fmt.Errorf("node %d has no port for clients: set the key ports", i)
		}
		errs := []error{c.Validate(), c.checkAfter(len(ordered))}
		if len(c.Init) > 0 && c.DataDir == "" {
			errs = append(errs, errors.New("init is set without a data directory, "+
				"so all that it writes would be discarded: set the key data"))
		}
		name := strings.ToLower(c.Hostname)
		if owner, used := owners[name]; used {
			errs = append(errs, fmt.Errorf("the hostname %q is already a name of node %d", c.Hostname, owner))
		} else if name != "" {
			owners[name] = i
		}
		if err := errors.Join(errs...); err != nil {
			return fmt.Errorf("node %d: %w", i, err)
		}
	}
	return checkOrder(ordered)
}

// checkAfter validates the start order, given the number of initial nodes and jobs.
func (c Container) checkAfter(count int) error {
	for _, other := range c.After {
		if other < 0 || other >= count {
			return fmt.Errorf("the field After lists node %d: use the initial nodes, 0 to %d", other, count-1)
		}
		if stage := c.Until[other]; stage != "" && stage != Started && stage != Healthy {
			return fmt.Errorf("until is %q: use %s or %s", stage, Started, Healthy)
		}
	}
	return nil
}

// checkOrder returns an error if [Container.After] has a cycle.
func checkOrder(nodes []Container) error {
	acyclic := make([]bool, len(nodes))
	var visit func(trail []int, i int) error
	visit = func(trail []int, i int) error {
		if at := slices.Index(trail, i); at >= 0 {
			var cycle strings.Builder
			for _, n := range trail[at:] {
				fmt.Fprintf(&cycle, "node %d after ", n)
			}
			return fmt.Errorf("the start order (after) has a cycle: %snode %d", &cycle, i)
		}
		if acyclic[i] {
			return nil
		}
		for _, other := range nodes[i].After {
			if err := visit(append(trail, i), other); err != nil {
				return err
			}
		}
		acyclic[i] = true
		return nil
	}
	for i := range nodes {
		if err := visit(nil, i); err != nil {
			return err
		}
	}
	return nil
}
