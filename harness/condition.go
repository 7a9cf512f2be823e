package harness

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// Waits make an [Episode] a step. The steps of a run begin and are healed one at a time, in the order of their planned
// times, once the cluster serves. Each wait postpones all later steps, so the plan follows the speed of the system.
type Waits struct {
	// Before are awaited in order before the fault begins, Begun after that, and Healed after it was healed.
	Before []Condition `json:"before,omitempty"`
	Begun  []Condition `json:"begun,omitempty"`
	Healed []Condition `json:"healed,omitempty"`
	// Patient gives the system all of [Test.RecoverWithin] to react while a fault is in force. Otherwise it gets four
	// operation timeouts, or three times as long as it has needed before.
	Patient bool `json:"patient,omitempty"`
	// OnLeader means that the fault's targets include the node that its [Aim] selects.
	OnLeader bool `json:"on_leader,omitempty"`
}

// Condition is something that a run can wait for. Besides the constants, "20-writes" waits for that many
// acknowledged writes.
type Condition string

// The conditions.
const (
	// Serves means that a write was acknowledged and, unless a node is still faulty, that restarted nodes are ready.
	Serves Condition = "serving"
	// Elected means that another node leads. It needs an earlier step with an [Aim].
	Elected Condition = "elected"
	// Hit means that the latest fault has taken effect, for example that a write has met the failing disk.
	Hit Condition = "hit"
	// ReadBack means that clients have read the recently written registers. No other operation begins meanwhile.
	ReadBack Condition = "read-back"
	// Underway means that an action has begun. Without it, the next step waits until the action is complete.
	Underway Condition = "underway"
	// Agreed means that the cluster serves, and that its replicas then agree without load; see [QuietChecks].
	Agreed Condition = "agreed"
)

// writes returns the number in "20-writes", or 0.
func (c Condition) writes() int {
	number, ok := strings.CutSuffix(string(c), "-writes")
	n, err := strconv.Atoi(number)
	if !ok || err != nil {
		return 0
	}
	return max(n, 0)
}

// Validate returns an error if c is no condition.
func (c Condition) Validate() error {
	if c.writes() > 0 || slices.Contains([]Condition{Serves, Elected, Hit, ReadBack, Underway, Agreed}, c) {
		return nil
	}
	return fmt.Errorf("%q is not a condition: use serving, elected, hit, read-back, underway, agreed, recast, "+
		"or a count as in 20-writes", c)
}

// mostAwaitedWrites bounds the wait for a fault that only a rare event triggers.
const mostAwaitedWrites = 350

// A wait for several writes lasts up to usualWrites, and up to slowWrites while more are being acknowledged.
const (
	usualWrites = 5 * time.Second
	slowWrites  = 30 * time.Second
)

// await waits for a condition, and notes if it was not met in time.
func (s *stepper) await(ctx context.Context, c Condition) {
	switch c {
	case Serves:
		s.awaitService(ctx)
	case Underway: // The injection has waited for it.
	case Elected:
		s.awaitElection(ctx)
	case Hit: // The fault's own evidence shows whether it took effect.
		s.traffic.count(s.now())
		s.poll(ctx, func() bool {
			s.bursts.begin(s.now())
			e := s.latest
			return e == nil || e.proved.Load() || e.ended.Load() || s.traffic.acknowledged() > mostAwaitedWrites
		})
	case ReadBack:
		s.traffic.readBack(s.spared())
		s.poll(ctx, func() bool { return s.traffic.unread() == 0 })
		s.expect(s.traffic.endReadBack(), "no key could be read back")
	case Agreed:
		compares := s.test.Quiet != nil && s.test.Quiet.MustConverge
		if s.awaitService(ctx) && compares && s.faults.activity.inForce.Load() == 0 {
			s.quiet.compare(ctx)
		}
	default:
		s.awaitWrites(ctx, c.writes())
	}
}

func (s *stepper) awaitService(ctx context.Context) bool {
	rejoining := func(e *episode) bool { return e.mayHeal.Load() && !e.done.Load() }
	if !s.anyFaultActive() { // A node may need its peers to become ready. Test.StartTimeout bounds this wait.
		s.thinned(ctx, history.Never, func() bool { return !slices.ContainsFunc(s.episodes.all(), rejoining) })
	}
	return s.awaitWrites(ctx, 1)
}

// awaitWrites requires one write, and then waits for the others for as long as the system makes progress. It
// reports whether there was one.
func (s *stepper) awaitWrites(ctx context.Context, writes int) bool {
	s.traffic.count(s.now())
	s.bursts.begin(s.now())
	reached := func(n int) bool { return s.traffic.acknowledged() >= n || s.quiet.exhausted.Load() }
	if !s.expect(s.poll(ctx, func() bool { return reached(1) }), "no write was acknowledged") {
		return false
	}

	began := s.now()
	for !reached(writes) && s.now() < began+int64(usualWrites) && s.pause(ctx) {
		s.bursts.begin(s.now())
	}

	longest := slowWrites
	if s.patient {
		longest = 3 * slowWrites
	}
	for !s.test.ShortWaits && !reached(writes) {
		count := s.traffic.acknowledged()
		shortfall := fmt.Sprintf("only %d of %d writes were acknowledged", count, writes)
		if s.now() >= began+int64(longest) { // The system serves, so the later steps are still useful.
			s.missed.CompareAndSwap(nil, &shortfall)
			break
		}
		s.bursts.begin(s.now())
		if !s.expect(s.poll(ctx, func() bool { return reached(count + 1) }), shortfall) {
			break
		}
	}
	return true
}

func (s *stepper) awaitElection(ctx context.Context) {
	if !s.expect(s.leader != nil && s.leader.err == nil, "no leader was found") {
		return
	}
	others := slices.DeleteFunc(s.spared(), func(n int) bool { return n == s.leader.leader })
	began, asked := s.now(), s.now()
	elected := s.poll(ctx, func() bool {
		if s.now()-asked < max(int64(leaderPoll)/2, (s.now()-began)/20) {
			return false
		}
		asked = s.now()
		leader, err := s.leaders.leaderAmong(ctx, others, stateAsk)
		if err == nil {
			s.leaders.observe(leader, asked, s.now())
		}
		return err == nil
	})
	s.expect(elected, "no other node became the leader")
}
