package conformance

import (
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/suites/conformance/witness"
	"github.com/assay-chaos/assay/nemesis"
)

// requireRestarted requires that these nodes, and no others, have other processes than before.
func (s *scene) requireRestarted(nodes []int, before map[int]witness.Reply) {
	for _, node := range s.members {
		require.Equal(s, slices.Contains(nodes, node), s.await(node).Life != before[node].Life, "n%d has a new process", node)
	}
}

// downUnder requires that a fault's nodes are gone while it lasts, and have new processes then.
func (s *scene) downUnder(f harness.Fault) {
	before := s.lookAtAll()
	s.under(f, func() { s.requireSilent(f.Nodes()) })
	s.requireRestarted(f.Nodes(), before)
}

// kill: the next process finds all that was written, synced or not. The last one was warned
// only if there is a grace period.
func kill(s *scene, f *nemesis.Kill) {
	for _, node := range f.Targets {
		s.tell(node, witness.Request{Op: witness.Rest})
		s.tell(node, appendTo(exhibit, page))
	}
	if f.Grace > 0 {
		f.Grace = s.patience
	}
	s.downUnder(f)
	for _, node := range f.Targets {
		require.Equal(s, page, s.tell(node, read(exhibit)).Data)
		require.Equal(s, f.Grace > 0, s.ask(node, read(witness.Farewell)).Err == "", "n%d got SIGTERM", node)
		starts, least := len(s.tell(node, read(witness.Starts)).Data), 2 // a real process may die before it has done anything
		if s.world.Cooperative() {
			least += len(f.Lives)
		}
		require.True(s, least <= starts && starts <= 2+len(f.Lives), "n%d was started %d times", node, starts)
	}
}

// pause: the same process goes on, and finds that none of its timers has fired meanwhile.
func pause(s *scene, f *nemesis.Pause) {
	before, began := s.lookAtAll(), s.now()
	s.under(f, func() { s.requireSilent(f.Targets) })
	s.requireRestarted(nil, before)
	for _, node := range f.Targets {
		ticks := s.tell(node, look).Ticks
		s.eventually(func() error { return unless(s.tell(node, look).Ticks > ticks, "no timer of n%d fires", node) })
		s.between(quiet, s.tell(node, look).Stall, s.now().Sub(began)+witness.Period)
	}
}

// members: who comes has an empty disk, and who goes is silent: at once if it is lost, and
// else when the change is through.
func members(s *scene, f *nemesis.Members) {
	for _, node := range s.members {
		s.store(node, exhibit, page)
	}
	s.under(f, func() {
		if f.Lost {
			s.requireSilent(f.Remove)
		} else {
			s.requireSilent(nil)
		}
	})
	s.members = append(without(s.members, f.Remove), f.Add...)
	s.requireSilent(f.Remove)
	for _, node := range s.members {
		require.Equal(s, slices.Contains(f.Add, node), s.ask(node, read(exhibit)).Err == "ENOENT", "n%d has a new disk", node)
	}
	s.burst() // by which the others get to know a new node
	for _, l := range s.links() {
		if slices.Contains(f.Add, l.From) {
			s.whole(l)
		}
	}
}
