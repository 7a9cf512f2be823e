package script

import (
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// The methods in this file are documented in the module's root package, at Cluster, Node and Client.

func (s *Session) Nodes() int { return s.nodes }

func (s *Session) Leader() int {
	return s.do(&call{what: "find the leader", step: harness.Step{Kind: harness.StepLeader}}).Node
}

func (s *Session) Inject(fault string) (heal func()) {
	return s.inject(fault, harness.Step{Kind: harness.StepInject, Fault: fault})
}

func (s *Session) inject(name string, step harness.Step) (heal func()) {
	injection := &call{what: "inject " + name, step: step}
	s.do(injection)
	return once(func() {
		s.do(&call{what: "heal " + name, step: harness.Step{Kind: harness.StepHeal, Heals: injection.number}})
		s.records.noteHealing()
	})
}

// InjectOn injects a fault on some nodes.
func (s *Session) InjectOn(fault string, nodes ...int) (heal func()) {
	if len(nodes) == 0 || slices.Min(nodes) < 0 {
		s.noteFailure(fmt.Errorf("%s: %s needs one or more of the nodes 0 to %d", caller(), fault, s.nodes-1))
		s.exit()
	}
	for _, node := range nodes {
		fault += fmt.Sprintf(":n%d", node)
	}
	undo := s.Inject(fault)
	s.countFault(nodes, 1)
	return once(func() {
		s.countFault(nodes, -1)
		undo()
	})
}

func (s *Session) countFault(nodes []int, change int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, node := range nodes {
		s.faulty[node] += change
	}
}

// Connect returns the address of a new client, and a function that injects a fault on that client's links.
func (s *Session) Connect(node, port int) (addr string, inject func(fault string) (heal func())) {
	c := &call{
		what: fmt.Sprintf("connect a client to n%d", node),
		step: harness.Step{Kind: harness.StepConnect, Node: node, Port: port},
	}
	return s.do(c).Addr, func(fault string) func() {
		step := harness.Step{Kind: harness.StepInject, Fault: fault, Node: node, Client: c.number}
		return s.inject(fmt.Sprintf("%s for client %d", fault, c.number), step)
	}
}

func (s *Session) Background() (stop func()) {
	s.loads.Add(1)
	s.do(&call{what: "start the workload", step: harness.Step{Kind: harness.StepStartLoad}})
	return once(func() {
		if s.loads.Add(-1) == 0 {
			s.do(&call{what: "stop the workload", step: harness.Step{Kind: harness.StepStopLoad}})
		}
	})
}

// once is like sync.OnceFunc, but lets f end its goroutine.
func once(f func()) func() {
	var called atomic.Bool
	return func() {
		if !called.Swap(true) {
			f()
		}
	}
}

func operation(node int, f history.F, key, what string) *call {
	return &call{
		what: fmt.Sprintf("n%d %s", node, what),
		step: harness.Step{Kind: harness.StepOperation, Node: node, F: f, Key: key},
	}
}

// operate performs an operation. A driver may send it to another node than the script named. That is an error for a
// read at a node with a fault, because it would show nothing of that fault.
func (s *Session) operate(c *call) harness.StepResult {
	result := s.do(c)
	server, known := result.Op.Server()
	if !known || server == c.step.Node || result.OpErr != nil {
		return result
	}
	s.mu.Lock()
	faulty := s.faulty[c.step.Node] > 0
	s.mu.Unlock()
	if faulty && c.step.F == history.Read {
		result.OpErr = fmt.Errorf("the driver read from node %d instead of node %d: "+
			"choose its option for reads at the client's own node", server, c.step.Node)
	}
	s.notice(fmt.Sprintf("the driver sent a %v of Node(%d) to node %d", c.step.F, c.step.Node, server))
	return result
}

func (s *Session) Put(node int, key, value string) error {
	c := operation(node, history.Write, key, fmt.Sprintf("put %q = %.60q", key, value))
	c.prepare = func(step *harness.Step) {
		step.Arg, step.Text = s.values.add(key, value), textfmt.Clip(value, 60)
	}
	return s.operate(c).OpErr
}

func (s *Session) Get(node int, key string) (string, error) {
	result := s.operate(operation(node, history.Read, key, fmt.Sprintf("get %q", key)))
	if result.OpErr != nil {
		return "", result.OpErr
	}
	return s.values.text(result.Op.Out), nil
}

func (s *Session) Delete(node int, key string) error {
	return s.operate(operation(node, history.Delete, key, fmt.Sprintf("delete %q", key))).OpErr
}

func (s *Session) CompareAndSwap(node int, key, old, value string) (swapped bool, err error) {
	for _, expected := range s.values.numbers(key, old) {
		c := operation(node, history.CAS, key, fmt.Sprintf("swap %q from %.60q to %.60q", key, old, value))
		c.prepare = func(step *harness.Step) {
			step.Arg, step.Arg2, step.Text = expected, s.values.add(key, value), textfmt.Clip(value, 60)
		}
		result := s.operate(c)
		if _, differs := harness.Saw(result.OpErr); !differs {
			return result.OpErr == nil, result.OpErr
		}
		s.values.retire(c.step.Arg2)
	}
	return false, nil
}
