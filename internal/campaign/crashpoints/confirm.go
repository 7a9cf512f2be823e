package crashpoints

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

const (
	// maxAttempts bounds the states with one failure that are tried in whole runs, and thoroughAttempts does so
	// for a thorough explorer.
	maxAttempts, thoroughAttempts = 2, 4
	// confirmed is the count of attempts once one has succeeded.
	confirmed = -1
	downtime  = 100 * time.Millisecond
	// laterLoss is the entry of the power loss that follows a recovery and more writes.
	laterLoss = "power:" + string(harness.LoseUnsynced)
)

// investigate decides a suspect state. The first state with a failure gets a run even if the node fails on an
// intact disk too, because a bug may prevent every restart.
func (s *step) investigate(ctx context.Context, c *candidate, why *suspicion) error {
	isNew := s.attempts[why.suspected] == 0
	if isNew {
		if err := s.confirm(ctx, c, why); err != nil {
			return err
		}
	}
	if s.attempts[why.suspected] == confirmed {
		s.covered.Failed++
		return nil
	}
	excused, err := s.failsIntact(ctx, c, why)
	if err != nil || ctx.Err() != nil {
		return err
	}
	if why.Claim == checkers.Recovers && (excused || s.exhausted(why)) {
		c.source.impatient = true
	}
	if excused {
		s.excuse(c, why)
		return nil
	}
	if !isNew {
		if err := s.confirm(ctx, c, why); err != nil {
			return err
		}
	}
	s.countSuspect(ctx, c, why)
	return nil
}

// excuse leaves a state unchecked until a whole run decides it.
func (s *step) excuse(c *candidate, why *suspicion) {
	c.excused = true
	s.covered.Add(&Coverage{Excused: 1, Excuse: why.what})
	if s.Thorough {
		s.rejoining = append(s.rejoining, c)
	}
}

// countSuspect counts a state as failed or unconfirmed. It stays unchecked if its run was interrupted.
func (s *step) countSuspect(ctx context.Context, c *candidate, why *suspicion) {
	switch {
	case s.attempts[why.suspected] == confirmed:
		s.covered.Failed++
	case ctx.Err() == nil:
		s.covered.Add(&Coverage{Unconfirmed: 1, Suspect: fmt.Sprintf("after %s, %s", describe(c), why.what)})
	}
}

// exhausted reports whether a failure has had all its attempts in vain.
func (e *Explorer) exhausted(why *suspicion) bool {
	if e.Thorough {
		return e.attempts[why.suspected] == thoroughAttempts
	}
	return e.attempts[why.suspected] == maxAttempts
}

// confirm tries the crash of a suspect state in a whole run, unless its failure is confirmed or exhausted.
func (s *step) confirm(ctx context.Context, c *candidate, why *suspicion) error {
	if s.attempts[why.suspected] == confirmed || s.exhausted(why) {
		return nil
	}
	s.attempts[why.suspected]++
	spec, err := c.source.repeat(c, why)
	if err != nil {
		return fmt.Errorf("planning a run with the crash point %s: %w", describe(c), err)
	}
	if s.execute(ctx, spec, nil); !s.failed && why.later {
		// The whole load may have repaired the files, as a compaction does. Leave few writes, as on the bench.
		if spec, err = c.source.repeat(c, why); err != nil {
			return err
		}
		spec.MaxOps = c.source.calls.invokedBy(c.origin().At) + 2*newWrites
		s.execute(ctx, spec, nil)
	}
	if s.failed {
		s.attempts[why.suspected] = confirmed
	}
	return nil
}

// repeat returns a run that equals the source run up to the crash of a state.
func (s *source) repeat(c *candidate, why *suspicion) (_ experiment.Spec, err error) {
	spec, origin := s.Spec, c.origin()
	at := origin.At - spec.Before
	entries := c.entries()
	begun := xslices.Filter(spec.Schedule, func(e harness.Episode) bool { return e.At <= at })
	schedule := append([]harness.Episode{{For: at + downtime, Fault: c.fault(), Eager: true}}, begun...)
	if why.later {
		entries = append(entries, laterLoss)
		schedule = append(schedule, harness.Episode{At: min(at+afterCrash, spec.During-downtime), For: downtime,
			Fault: &nemesis.Power{Kill: nemesis.Kill{Targets: []int{c.Node}}, Loss: harness.LoseUnsynced}})
	} else if why.Claim == checkers.NoLostWrites { // later writes would replace what is lost
		spec.MaxOps = max(s.calls.invokedBy(origin.At), 1)
	}
	earlier, err := nemesis.Parse(spec.Nemesis)
	if err != nil {
		return spec, err
	}
	for _, entry := range entries {
		parsed, err := nemesis.Parse(entry)
		if err != nil {
			return spec, err
		}
		earlier = xslices.AppendNew(earlier, parsed[0])
	}
	spec.Nemesis = nemesis.List(earlier)
	spec.Schedule, err = experiment.CopySchedule(schedule)
	return spec, err
}

// fault returns the fault that leads to the state in a whole run.
func (c *candidate) fault() *nemesis.SiteCrash {
	crash := faultOf(c.origin())
	if c.first != nil {
		crash.Again = faultOf(c.State)
	}
	return crash
}

func faultOf(s *crashpoint.State) *nemesis.SiteCrash {
	c := &nemesis.SiteCrash{Targets: []int{s.Node}, Power: s.Power, Loss: s.Loss, Site: harness.SitePattern(s.Site),
		Pass: s.Pass, Seed: s.Seed, Corrupt: s.Corrupt, Down: downtime}
	if files, reorders := s.Loss.Reorders(); reorders {
		c.Loss, c.Files = harness.LoseReordered, files
	}
	return c
}

func entriesOf(s *crashpoint.State) []string {
	entries := []string{nemesis.SpecOf(faultOf(s)).String() + ":site=" + s.Site}
	if s.Corrupt != "" {
		entries = append(entries, "disk:bitflip:one")
	}
	return entries
}

// describe returns a text such as "power torn: n0 at after-write/data/log (pass 3)".
func describe(c *candidate) string {
	crash := c.fault()
	return crash.Kind() + " " + crash.String()
}

// harm ranks the kinds of crash by how likely they are to break a recovery.
func harm(s *crashpoint.State) int {
	if !s.Power {
		return 0
	}
	return 2 + slices.Index([]harness.PowerLoss{harness.LosePadded, harness.LoseUnsynced, harness.LoseTorn}, s.Loss)
}
