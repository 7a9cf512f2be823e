package script

import (
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// The methods in this file are documented in the module's root package, at Cluster and Node.

func (s *Session) Nodes() int { return s.nodes }

func (s *Session) Leader() int {
	result, _ := s.do("find the leader", harness.Step{Kind: harness.StepLeader})
	return result.Node
}

func (s *Session) Inject(fault string) (heal func()) {
	_, number := s.do("inject "+fault, harness.Step{Kind: harness.StepInject, Fault: fault})
	return once(func() { s.do("heal "+fault, harness.Step{Kind: harness.StepHeal, Heals: number}) })
}

// InjectOn injects a fault on some nodes.
func (s *Session) InjectOn(fault string, nodes ...int) (heal func()) {
	if len(nodes) == 0 || slices.Min(nodes) < 0 {
		s.noteFailure(fmt.Errorf("%s: %s needs one or more of the nodes 0 to %d", caller(), fault, s.nodes-1))
		runtime.Goexit()
	}
	for _, node := range nodes {
		fault += fmt.Sprintf(":n%d", node)
	}
	return s.Inject(fault)
}

func (s *Session) Background() (stop func()) {
	s.loads.Add(1)
	s.do("start the workload", harness.Step{Kind: harness.StepStartLoad})
	return once(func() {
		if s.loads.Add(-1) == 0 {
			s.do("stop the workload", harness.Step{Kind: harness.StepStopLoad})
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

func operation(node int, f history.F, key string) harness.Step {
	return harness.Step{Kind: harness.StepOperation, Node: node, F: f, Key: key}
}

func (s *Session) Put(node int, key, value string) error {
	step := operation(node, history.Write, key)
	step.Arg = s.values.add(key, value)
	result, _ := s.do(fmt.Sprintf("n%d put %q = %s", node, key, s.values.quote(step.Arg)), step)
	return result.OpErr
}

func (s *Session) Get(node int, key string) (string, error) {
	result, _ := s.do(fmt.Sprintf("n%d get %q", node, key), operation(node, history.Read, key))
	if result.OpErr != nil {
		return "", result.OpErr
	}
	return s.values.text(result.Op.Out), nil
}

func (s *Session) Delete(node int, key string) error {
	result, _ := s.do(fmt.Sprintf("n%d delete %q", node, key), operation(node, history.Delete, key))
	return result.OpErr
}

func (s *Session) CompareAndSwap(node int, key, old, value string) (swapped bool, err error) {
	for _, expected := range s.values.numbers(key, old) {
		step := operation(node, history.CAS, key)
		step.Arg, step.Arg2 = expected, s.values.add(key, value)
		what := fmt.Sprintf("n%d swap %q from %s to %s", node, key, s.values.quote(step.Arg), s.values.quote(step.Arg2))
		result, _ := s.do(what, step)
		if _, differs := harness.Saw(result.OpErr); !differs {
			return result.OpErr == nil, result.OpErr
		}
		s.values.retire(step.Arg2)
	}
	return false, nil
}
