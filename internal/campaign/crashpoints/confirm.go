package crashpoints

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

const (
	// maxAttempts bounds the states with one failure that are tried in whole runs.
	maxAttempts = 4
	// confirmed is the count of attempts once one has succeeded.
	confirmed = -1
	downtime  = 100 * time.Millisecond
	// laterLoss is the entry of the power loss that follows a recovery and more writes.
	laterLoss = "power:" + string(harness.LoseUnsynced)
)

// confirm reports whether a whole run fails with the crash of a suspect state, or has done so for its failure.
func (s *step) confirm(ctx context.Context, c *candidate, why *suspicion) (bool, error) {
	if n := s.attempts[why.suspected]; n == confirmed || n == maxAttempts {
		return n == confirmed, nil
	}
	s.attempts[why.suspected]++
	spec, err := c.source.repeat(c, why)
	if err != nil {
		return false, fmt.Errorf("planning a run with the crash point %s: %w", describe(c), err)
	}
	if s.execute(ctx, spec, nil); !s.failed && why.later {
		// The whole load may have repaired the files, as a compaction does. Leave few writes, as on the bench.
		if spec, err = c.source.repeat(c, why); err != nil {
			return false, err
		}
		spec.MaxOps = c.source.writes.invokedBy(c.origin().At) + 2*newWrites
		s.execute(ctx, spec, nil)
	}
	if s.failed {
		s.attempts[why.suspected] = confirmed
	}
	return s.failed, nil
}

// repeat returns a run that equals the source run up to the crash of a state.
func (s *source) repeat(c *candidate, why *suspicion) (_ experiment.Spec, err error) {
	spec, origin := s.Spec, c.origin()
	at := origin.At - spec.Before
	entries := c.entries()
	schedule := []harness.Episode{{For: at + downtime, Fault: c.fault(), Eager: true}}
	for _, e := range spec.Schedule {
		if e.At <= at {
			schedule = append(schedule, e)
		}
	}
	if why.later {
		entries = append(entries, laterLoss)
		schedule = append(schedule, harness.Episode{At: min(at+afterCrash, spec.During-downtime), For: downtime,
			Fault: &nemesis.Power{Kill: nemesis.Kill{Targets: []int{c.Node}}, Loss: harness.LoseUnsynced}})
	} else if why.Claim == checkers.NoLostWrites { // later writes would replace what is lost
		spec.MaxOps = s.writes.invokedBy(origin.At)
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
		if !slices.Contains(earlier, parsed[0]) {
			earlier = append(earlier, parsed[0])
		}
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
