package harness

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

const (
	defaultReadInterval = 250 * time.Millisecond
	// factsTimeout bounds one reading, which may have to run a command.
	factsTimeout = 3 * time.Second
	// maxFactText is how many characters of a conflicting key or value the run manifest keeps.
	maxFactText = 500
)

// invariantWatch is the state of one invariant in a run.
type invariantWatch struct {
	Invariant

	mu       sync.Mutex
	latest   map[string][]Fact // by key, one for each node that has reported it
	answered map[int]bool
	failures map[int]error // the latest, by node
	record   InvariantRecord
}

// invariantMonitor reads the facts of Test.Invariants from the nodes.
type invariantMonitor struct {
	*env
	roster *roster

	watches []*invariantWatch // nil until the load begins
}

// watch starts a task for each invariant and node, so that a node that does not answer
// delays no other. The tasks end when stop is called.
func (m *invariantMonitor) watch(ctx context.Context) (stop func()) {
	ctx, stop = context.WithCancel(ctx)
	for _, x := range m.test.Invariants {
		v := &invariantWatch{Invariant: x, latest: map[string][]Fact{}, answered: map[int]bool{}, failures: map[int]error{}}
		m.watches = append(m.watches, v)
		for node := range m.world.Nodes() + m.world.Spares() {
			m.world.Go(ctx, func(task context.Context) {
				for ctx.Err() == nil && !v.over() {
					m.readFacts(task, v, node, ctx.Err)
					if m.world.Sleep(task, cmp.Or(v.Every, defaultReadInterval)) != nil {
						return
					}
				}
			})
		}
	}
	return stop
}

// readFinalFacts reads every node once more, after the replicas have settled.
func (m *invariantMonitor) readFinalFacts(ctx context.Context) error {
	if m.watches == nil {
		return nil
	}
	nodes := m.world.Nodes() + m.world.Spares()
	return m.world.Await(ctx, func(ctx context.Context) error {
		return m.world.All(ctx, len(m.watches)*nodes, func(ctx context.Context, i int) error {
			if v := m.watches[i/nodes]; !v.over() {
				m.readFacts(ctx, v, i%nodes, ctx.Err)
			}
			return ctx.Err()
		})
	})
}

// nodesOf returns the members that an invariant is about.
func (m *invariantMonitor) nodesOf(v *invariantWatch) []int {
	if len(v.Roles) == 0 {
		return m.roster.serving()
	}
	return slices.DeleteFunc(slices.Clone(m.roster.members()), func(n int) bool {
		return !slices.Contains(v.Roles, RoleOf(m.roster.roles, n).Name)
	})
}

// readFacts reads one node, and checks what it reports. It discards the reading if stopped returns an
// error by then, so that a late one cannot follow the node's final reading.
func (m *invariantMonitor) readFacts(ctx context.Context, v *invariantWatch, node int, stopped func() error) {
	if !slices.Contains(m.nodesOf(v), node) {
		return
	}
	// A simulated node's memory can be read while it has no process. In other worlds Read fails
	// by itself, and asking for the status would load the engine.
	if m.world.Cooperative() {
		if s, err := m.world.Status(ctx, node); err != nil || !s.Up || s.Paused {
			return
		}
	}
	ctx, cancel := m.world.Timeout(ctx, max(factsTimeout, m.test.OpTimeout))
	defer cancel()
	var facts Facts
	began := m.now()
	err := guard("Invariant.Read", func() (err error) {
		facts, err = v.Read(ctx, m.world, node)
		return err
	})
	v.mu.Lock()
	defer v.mu.Unlock()
	if stopped() != nil {
		return
	}
	if err == nil {
		err = guard("Invariant.Check", func() error {
			v.add(facts, Fact{Node: node, Began: began, At: m.now()})
			return nil
		})
	}
	if errors.As(err, new(clientBug)) && v.record.Panic == "" {
		v.record.Panic = m.errorText(err)
	}
	v.failures[node] = err
}

// over reports whether further readings cannot change the verdict.
func (v *invariantWatch) over() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.record.Conflict != nil || v.record.Panic != ""
}

// add checks the facts of one reading, whose node and times are those of f. Keys are taken in
// order of length and then of text, so that the first conflict of a log is at its lowest index.
func (v *invariantWatch) add(facts Facts, f Fact) {
	if v.record.Conflict != nil {
		return
	}
	v.record.Readings++
	v.answered[f.Node] = true
	check := v.Check
	if check == nil {
		check = Agree
	}
	for _, key := range slices.SortedFunc(maps.Keys(facts), func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) }) {
		f.Key, f.Value = key, facts[key]
		known := v.latest[key]
		for _, earlier := range known {
			err := check(earlier, f)
			if errors.Is(err, ErrUnrelated) {
				continue
			}
			if v.record.Compared++; err != nil {
				if v.record.Conflict = (&Conflict{Earlier: earlier, Later: f}); err != errValuesDiffer {
					v.record.Conflict.Reason = err.Error()
				}
				return
			}
		}
		v.latest[key] = append(slices.DeleteFunc(known, func(old Fact) bool { return old.Node == f.Node }), f)
	}
}

// records returns [Account.Invariants].
func (m *invariantMonitor) records() (all []InvariantRecord) {
	if m.watches == nil { // the run did not begin
		for _, x := range m.test.Invariants {
			all = append(all, InvariantRecord{Name: x.Name})
		}
	}
	for _, v := range m.watches {
		all = append(all, m.recordOf(v))
	}
	return all
}

func (m *invariantMonitor) recordOf(v *invariantWatch) InvariantRecord {
	v.mu.Lock()
	defer v.mu.Unlock()
	record := v.record
	record.Name = v.Name
	if record.Conflict != nil {
		c := *record.Conflict
		for _, text := range []*string{&c.Earlier.Key, &c.Earlier.Value, &c.Later.Key, &c.Later.Value, &c.Reason} {
			*text = textfmt.Clip(m.secrets.Text(*text), maxFactText)
		}
		record.Conflict = &c
		return record
	}
	for _, node := range m.nodesOf(v) {
		if v.answered[node] {
			continue
		}
		if err := v.failures[node]; err != nil && record.Unread == nil {
			record.Error = m.errorText(err)
		}
		record.Unread = append(record.Unread, node)
	}
	return record
}

// broken reports whether an invariant has a conflict.
func (m *invariantMonitor) broken() bool {
	return slices.ContainsFunc(m.watches, (*invariantWatch).conflicts)
}

func (v *invariantWatch) conflicts() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.record.Conflict != nil
}
