package experiment_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// The claims that a workload has only from its data type are decided by its runs.
func TestWorkloadsDecideTheClaimsOfTheirTypes(t *testing.T) {
	for _, name := range []string{"set", "counter", "append", "bank", "feed", "queue", "log"} {
		w, err := workloads.ByName(name)
		require.NoError(t, err)

		s := declared(t, "caspaxos", 2, "none") // This store does not repair a replica that has missed a change.
		s.Workload = name
		s.SetDuration(2 * time.Second)
		s.Claims = slices.DeleteFunc(w.Judgeable(), func(c checkers.Claim) bool {
			d, _ := checkers.Define(c)
			needsRemovals := c == checkers.NoResurrections || c == checkers.AddWins
			return d.Models == nil || w.AimsAt(c) || needsRemovals
		})
		s.Claims = append(s.Claims, checkers.Converges)

		out := outcomeOf(t, s)
		for _, c := range s.Claims {
			assert.Equal(t, checkers.Held, out.Result(c).Verdict, "%s on %s: %s", c, name, out.Result(c).Reason)
		}
	}
}

func TestPromisesThatExtendToAWorkload(t *testing.T) {
	type claims = []checkers.Claim
	weak := claims{checkers.Converges, checkers.Available, checkers.ReadYourWrites, checkers.EventuallyCounted}

	for name, c := range map[string]struct {
		setting, workload string
		native            bool
		promised, want    claims
	}{
		"a native counter":  {"caspaxos", "counter", true, weak, weak},
		"a native set":      {"caspaxos", "set", true, weak, weak[:3]},
		"a native queue":    {"caspaxos", "queue", true, weak, weak[:1]},
		"plain puts":        {"abd", "counter", false, weak, weak[:1]},
		"a cache":           {"abd", "balance", false, weak[1:], nil},
		"compare-and-set":   {"caspaxos", "counter", false, weak, claims{checkers.Converges, checkers.EventuallyCounted}},
		"default promises":  {"caspaxos", "set", true, nil, nil},
		"linearizable keys": {"caspaxos", "set", false, claims{checkers.Linearizable, checkers.ReadYourWrites}, weak[2:3]},
	} {
		s := declared(t, c.setting, 2, "partition")
		s.Workload = c.workload

		setting := &s.Subject.Settings[0]
		setting.Promises = nil
		for _, claim := range c.promised {
			setting.Promises = append(setting.Promises, subject.Promise{Claim: claim})
		}
		if c.native {
			setting.Native = []string{c.workload}
		}

		added := slices.DeleteFunc(s.Claimed(), s.AimsAt)
		assert.ElementsMatch(t, c.want, added, name)
	}
}

func TestPromiseForAnotherWorkloadNeedsNoEvidence(t *testing.T) {
	s := declared(t, "caspaxos", 2, "partition", subject.Promise{Claim: checkers.Converges},
		subject.Promise{Claim: checkers.EventuallyCounted})

	s.Workload = "queue"
	assert.True(t, s.Incidental(checkers.Converges))

	s.Workload = "counter"
	assert.False(t, s.Incidental(checkers.EventuallyCounted), "no other workload can decide it")

	s.Workload = "register"
	assert.False(t, s.Incidental(checkers.Converges))

	s.Workload = "queue"
	s.Claims = []checkers.Claim{checkers.Converges}
	assert.False(t, s.Incidental(checkers.Converges), "it was named")
}
