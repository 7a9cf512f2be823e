package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Members changes the membership of a running cluster: a node joins, leaves or is replaced. The
// fault ends when the change is complete, and healing does not undo it.
//
//	apply   wipe the old node if Lost is set; request the change until a member accepts it
//	heal    wait until every member has completed the change; shut down removed nodes
type Members struct {
	What   string // join, leave or replace
	Of     []int  // the members before the change
	Add    []int
	Remove []int
	// Lost kills the removed nodes and wipes their disks before they are replaced. Otherwise they serve
	// until the change is complete.
	Lost bool

	asked bool // the change was requested from a node
}

// The membership kinds, and the variants of replace.
const (
	joins       = "join"
	leaves      = "leave"
	replaces    = "replace"
	replaceLost = "lost" // the old node dies, and its disk is gone
	replaceLive = "live" // the old node serves until the new one has taken over
)

// LosesDisk reports whether the entry may permanently destroy a member's disk.
func (s Spec) LosesDisk() bool { return builtin(s.Kind) == replaces && s.Variant != replaceLive }

var (
	joinKind    = membersKind(joins, harness.AddsNode, "add a node with an empty disk to the cluster")
	leaveKind   = membersKind(leaves, harness.RemovesNode, "remove a node from the cluster")
	replaceKind = membersKind(replaces, harness.AddsNode|harness.RemovesNode,
		"replace a node with a new one that has an empty disk", replaceLost, replaceLive)
)

func membersKind(name string, traits harness.Traits, doc string, variants ...string) Kind {
	var options []Option
	if name == leaves {
		options = []Option{nodeTarget.Option}
	}

	return Kind{
		Name:     name,
		Doc:      doc,
		Variants: variants,
		Options:  options,
		Traits:   traits,
		Needs:    harness.CanReconfigure,
		Once:     name != replaces, // the cluster keeps about its size
		Draw: func(d Draw) harness.Fault {
			m := &Members{What: name, Of: slices.Clone(d.Members)}
			if name != leaves {
				m.Add = []int{d.Spare}
			}
			if name != joins {
				if m.Remove = d.Pick(1); m.Remove == nil || len(d.Members) == 1 && m.Add == nil {
					return nil
				}
			}
			if name == replaces {
				m.Lost = d.Variant == replaceLost || d.Variant == "" && d.Rand.IntN(3) > 0
			}
			return m
		},
		New: func() harness.Fault { return &Members{} },
	}
}

// Kind implements harness.Fault.
func (m *Members) Kind() string { return m.What }

func (m *Members) String() string {
	switch {
	case m.Remove == nil:
		return nodeList(m.Add) + " joins " + nodeList(m.Of)
	case m.Add == nil:
		return nodeList(m.Remove) + " leaves " + nodeList(m.Of)
	case m.Lost:
		return nodeList(m.Remove) + " and its disk are lost, " + nodeList(m.Add) + " takes its place"
	}
	return nodeList(m.Add) + " takes the place of " + nodeList(m.Remove)
}

// Nodes implements harness.Fault.
func (m *Members) Nodes() []int { return sorted(append(slices.Clone(m.Add), m.Remove...)) }

// Change implements harness.Reconfiguration.
func (m *Members) Change() harness.Change {
	return harness.Change{Add: m.Add, Remove: m.Remove, Lost: m.Lost}
}

// after returns the members after the change.
func (m *Members) after() []int {
	return sorted(append(allBut(m.Of, m.Remove), m.Add...))
}

const (
	// membersAsk bounds one request to one node, which may be paused.
	membersAsk = time.Second
	// membersPoll is the interval at which the membership is polled.
	membersPoll = 10 * time.Millisecond
)

// Apply waits for any earlier change to complete, then requests this one.
func (m *Members) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	s, err := reconfigurable(w)
	if err != nil {
		return err
	}
	if err := m.await(ctx, w, func() error {
		_, err := m.anyone(ctx, w, s, m.Of, func(v harness.Membership) bool {
			return !v.Changing && slices.Equal(v.Nodes, m.Of)
		})
		return err
	}); err != nil {
		return fmt.Errorf("before the change: %w", err)
	}
	asked := m.Of
	if m.Lost {
		for _, n := range m.Remove {
			if err := w.Wipe(ctx, n); err != nil {
				return err
			}
		}
		asked = allBut(m.Of, m.Remove)
	}
	m.asked = true
	return m.await(ctx, w, func() error {
		var errs error
		for _, via := range asked {
			err := bounded(ctx, w, func(ctx context.Context) error { return s.Reconfigure(ctx, w, via, m.Change()) })
			if err == nil {
				return nil
			}
			errs = errors.Join(errs, fmt.Errorf("n%d: %w", via, err))
		}
		return errs
	})
}

// ProveApplied verifies that a member reports the new membership.
func (m *Members) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	s, err := reconfigurable(w)
	if err != nil {
		return "", err
	}
	told := 0
	if err := m.await(ctx, w, func() (err error) {
		for _, n := range m.Add {
			if st, err := w.Status(ctx, n); err != nil || !st.Up {
				return errors.Join(err, fmt.Errorf("the new node n%d does not run", n))
			}
		}
		told, err = m.anyone(ctx, w, s, m.after(), func(v harness.Membership) bool {
			return slices.Equal(v.Nodes, m.after())
		})
		return err
	}); err != nil {
		return "", err
	}
	evidence := fmt.Sprintf("n%d says that the members are going to be %s", told, nodeList(m.after()))
	if !m.Lost {
		return evidence, nil
	}
	return evidence + ", " + nodeList(m.Remove) + " is down for good", m.gone(ctx, w)
}

// ProveInForce verifies that a member still reports the new membership, whether or not the change
// is complete.
func (m *Members) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	return m.ProveApplied(ctx, w)
}

// Heal waits until every member has completed the change, then shuts down the removed nodes.
func (m *Members) Heal(ctx context.Context, w harness.World) error {
	if !m.asked {
		return nil // there is no change to wait for
	}
	s, err := reconfigurable(w)
	if err != nil {
		return err
	}
	if err := m.await(ctx, w, func() error { return m.through(ctx, w, s) }); err != nil {
		return fmt.Errorf("the change is not through: %w", err)
	}
	if m.Lost {
		return nil
	}
	return each(ctx, w, m.Remove, func(ctx context.Context, _, n int) error { return w.Wipe(ctx, n) })
}

// ProveHealed verifies that all members agree on the membership and that the removed nodes are
// down. The rest of the run shows whether new members have the data and serve it.
func (m *Members) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	s, err := reconfigurable(w)
	if err != nil {
		return "", err
	}
	if !m.asked {
		return "", errors.New("nobody was asked for the change")
	}
	if err := errors.Join(m.through(ctx, w, s), m.gone(ctx, w)); err != nil {
		return "", err
	}
	return fmt.Sprintf("each of %s says that they are the members", nodeList(m.after())), nil
}

// gone verifies that the removed nodes are not running.
func (m *Members) gone(ctx context.Context, w harness.World) error {
	for _, n := range m.Remove {
		if st, err := w.Status(ctx, n); err != nil || st.Up {
			return errors.Join(err, fmt.Errorf("n%d still runs", n))
		}
	}
	return nil
}

// through verifies that every member has completed the change.
func (m *Members) through(ctx context.Context, w harness.World, s harness.Reconfigurable) error {
	for _, n := range m.after() {
		v, err := members(ctx, w, s, n)
		switch {
		case err != nil:
			return err
		case !slices.Equal(v.Nodes, m.after()):
			return fmt.Errorf("n%d says that the members are %s, not %s", n, nodeList(v.Nodes), nodeList(m.after()))
		case v.Changing:
			return fmt.Errorf("n%d says that the change to %s is still under way", n, nodeList(v.Nodes))
		}
	}
	return nil
}

// anyone queries the nodes in turn, and returns the first whose membership satisfies wanted.
func (m *Members) anyone(
	ctx context.Context, w harness.World, s harness.Reconfigurable, nodes []int, wanted func(harness.Membership) bool,
) (int, error) {
	var told []string
	for _, n := range nodes {
		v, err := members(ctx, w, s, n)
		switch {
		case err != nil:
			told = append(told, err.Error())
		case wanted(v):
			return n, nil
		case v.Changing:
			told = append(told, fmt.Sprintf("n%d says that the members are changing to %s", n, nodeList(v.Nodes)))
		default:
			told = append(told, fmt.Sprintf("n%d says that the members are %s", n, nodeList(v.Nodes)))
		}
	}
	return -1, errors.New(strings.Join(told, "; "))
}

// members returns one node's view of the membership.
func members(ctx context.Context, w harness.World, s harness.Reconfigurable, n int) (v harness.Membership, err error) {
	err = bounded(ctx, w, func(ctx context.Context) (err error) {
		v, err = s.Members(ctx, w, n)
		return err
	})
	if err != nil {
		return v, fmt.Errorf("n%d: who are the members? %w", n, err)
	}
	return v, nil
}

func bounded(ctx context.Context, w harness.World, f func(ctx context.Context) error) error {
	ctx, cancel := w.Timeout(ctx, membersAsk)
	defer cancel()
	return f(ctx)
}

// await retries f until it succeeds or the time runs out.
func (m *Members) await(ctx context.Context, w harness.World, f func() error) error {
	for {
		err := f()
		if err == nil {
			return nil
		}
		if w.Sleep(ctx, membersPoll) != nil {
			return err
		}
	}
}

func reconfigurable(w harness.World) (harness.Reconfigurable, error) {
	if err := w.Supports(harness.CanReconfigure); err != nil {
		return nil, err
	}
	s, ok := w.System().(harness.Reconfigurable)
	if !ok {
		return nil, fmt.Errorf("the %s world supports membership changes, "+
			"but its system %T does not implement harness.Reconfigurable", w.Name(), w.System())
	}
	return s, nil
}

// Validate returns an error if the fields of a stored fault are invalid.
func (m *Members) Validate() error {
	of := func(n int) bool { return slices.Contains(m.Of, n) }
	switch {
	case m.What != leaves && len(m.Add) != 1, m.What == leaves && len(m.Add) != 0:
		return fmt.Errorf("%s adds the nodes %v", m.What, m.Add)
	case m.What != joins && len(m.Remove) != 1, m.What == joins && len(m.Remove) != 0:
		return fmt.Errorf("%s removes the nodes %v", m.What, m.Remove)
	case slices.ContainsFunc(m.Add, of):
		return fmt.Errorf("%s adds a node that is already a member: %v to %v", m.What, m.Add, m.Of)
	case !slices.ContainsFunc(m.Remove, of) && m.What != joins:
		return fmt.Errorf("%s removes a node that is not a member: %v of %v", m.What, m.Remove, m.Of)
	}
	return nil
}
