//go:build unix

package gauntlet

import (
	"flag"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

var sampleSize = flag.Int("sample", 0, "the number of combinations that each test of the server runs; 0 means all")

// needFull keeps the tests of the server out of the long tier, whose time limit for a package they would exceed.
func needFull(t *testing.T) {
	if !testsize.Full() {
		t.Skipf("each campaign takes many seconds: set %s=full", testsize.Variable)
	}
}

func sampleOf(all []combination) []combination {
	if *sampleSize == 0 {
		return all
	}
	return all[:min(*sampleSize, len(all))]
}

func registers(habits ...behavior.Habit) combination {
	return combination{variant{Type: "register", Behavior: behavior.Behavior{Protocol: behavior.HTTP, Habits: habits}}, "Test"}
}

func TestServerPassesWithAnyHabits(t *testing.T) {
	needFull(t)
	for _, c := range sampleOf(correctStores(*pairsSeed)) {
		testCorrect(t, "program", c)
	}
}

// A sample may lack these combinations.
func TestServerPassesWithHabitsThatHaveFailed(t *testing.T) {
	needFull(t)
	testCorrect(t, "program", registers(behavior.UnknownIsWrite, behavior.InterruptOnly, behavior.BoundedPool))

	swaps := registers(behavior.UnknownIsWrite)
	swaps.Type = "cas-register"
	testCorrect(t, "program", swaps)

	for dataType, h := range map[string]behavior.Habit{"unique-ids": behavior.BoundedPool, "set": behavior.ClosesIdle} {
		c := registers(h)
		c.Protocol = behavior.Redis
		c.Type = dataType
		testCorrect(t, "program", c)
	}
}

// A Go test makes up for undecided runs with further ones, so these habits failed only in the other campaigns.
func TestServerPassesShortCampaigns(t *testing.T) {
	needFull(t)

	pool := registers(behavior.BoundedPool, behavior.Redirects)
	pool.Type = "siblings"
	pool.frontEnd = "matrix"
	testCorrect(t, "program", pool)

	late := registers(behavior.LateLeader, behavior.LockFile, behavior.Compacts, behavior.AccessLog,
		behavior.SessionTokens, behavior.IgnoresClock)
	late.Type = "set"
	late.frontEnd = "nightly"
	testCorrect(t, "program", late)
}

func TestServerPassesWithWeakerReads(t *testing.T) {
	needFull(t)
	for _, dataType := range []string{"register", "set", "counter"} {
		c := registers(behavior.SessionTokens, behavior.ListsAsLines)
		c.Type = dataType
		testCorrect(t, "program", c)
	}
}

// A stale replica answers a delete with 404, and the value remains.
func TestServerPassesWithDeletesThatFindNothing(t *testing.T) {
	needFull(t)
	testCorrect(t, "program", registers(behavior.ReadsOwnCopy, behavior.DeleteNeedsKey))
}

func TestServerIsShownTheLineThatAHabitNeeds(t *testing.T) {
	needFull(t)
	for _, h := range slices.Sorted(maps.Keys(neededLines)) {
		row(t, string(h), func(w workspace) {
			c := registers(h)
			c.FirstAttempt = true
			if h == behavior.IgnoresClock {
				// A test only names the fault as untested. Serving HTTP and forwarding requests both read the clock.
				c.frontEnd = "matrix"
				c.Protocol = behavior.Redis
				c.Habits = append(c.Habits, behavior.Redirects)
			}
			o := c.run(w, "program")

			require.NotEqual(w, results.ExitHeld, o.status, "the habit does not need its line")
			require.Contains(w, o.stdout+o.stderr, neededLines[h].key()+":")
		})
	}
}

func TestServerFailsWithAnyHabits(t *testing.T) {
	needFull(t)
	testFailures(t, "program", sampleOf(failingStores(serverTypes, serverOnsets, habitDimensions(), *pairsSeed)))
}

// This test names the habit that makes a combination fail.
func TestEachHabitPasses(t *testing.T) {
	needFull(t)
	testCorrect(t, "program", registers())
	for _, g := range habitGroups {
		for _, h := range g.habits {
			testCorrect(t, "program", registers(h))
		}
	}
}
