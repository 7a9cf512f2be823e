package harness

import (
	"context"
	"slices"
	"time"
)

// Follower is the state of every running node of a [Led] system but its leader. A [StateSystem] that
// lists a state of this name defines it itself.
const Follower = "follower"

// StatesOf returns the states that faults can target in a system, apart from the leader of a [Led] one.
func StatesOf(s System) []string {
	states := declaredStates(s)
	if _, led := s.(Led); led && !slices.Contains(states, Follower) {
		return append(slices.Clone(states), Follower)
	}
	return states
}

func declaredStates(s System) []string {
	if states, ok := s.(StateSystem); ok {
		return states.States()
	}
	return nil
}

// stateAsk bounds one query of a node's state, which may have to run a command.
const stateAsk = 3 * time.Second

// inState returns those of the nodes that run and are in a state, and the errors of the others.
func (l *leaders) inState(ctx context.Context, state string, nodes []int, limit time.Duration) (found []int, err error) {
	w, system := l.world, l.world.System()
	var ask func(ctx context.Context, node int) (bool, error)
	if slices.Contains(declaredStates(system), state) {
		ask = func(ctx context.Context, node int) (bool, error) {
			return system.(StateSystem).InState(ctx, w, node, state)
		}
	} else {
		members := l.roster.members()
		leader, err := pollLeader(ctx, w, system.(Led), members[len(members)-1]+1, members, limit)
		if err != nil {
			return nil, err
		}
		ask = func(_ context.Context, node int) (bool, error) { return node != leader, nil }
	}
	ctx, cancel := w.Timeout(ctx, max(stateAsk, limit))
	defer cancel()
	matches := make([]bool, len(nodes))
	err = w.All(ctx, len(nodes), func(ctx context.Context, i int) error {
		if s, err := w.Status(ctx, nodes[i]); err != nil || !s.Up || s.Paused {
			return err
		}
		return guard("InState", func() error {
			is, err := ask(ctx, nodes[i])
			matches[i] = is && err == nil
			return err
		})
	})
	for i, n := range nodes {
		if matches[i] {
			found = append(found, n)
		}
	}
	return found, err
}
