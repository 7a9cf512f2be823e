package experiment_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// Whatever flag of a run has another value, another run comes of it, and its directory
// knows the value: none is read and forgotten.
func TestEveryFlagCounts(t *testing.T) {
	testsize.Long(t)
	values := map[string]string{
		"setting": "abd", "seed": "4", "nemesis": "pause", "duration": "1s", "nodes": "4", "workload": "counter", "n": "3", "r": "1", "w": "5",
		"clients": "3", "rate": "100", "keys": "3", "max-ops": "50", "plain-delays": "true", "op-timeout": "50ms", "settle": "0s",
		"reads": "0.8", "write-once": "0", "deletes": "0.01", "skew": "0.5", "move-every": "2", "with": "request-quorums", "freeze": "true",
		"stop-on-violation": "true", "claims": "converges", "tail-delay": "50ms", "backlog": "16", "values": "binary",
		"faster": "5", "reread": "1@100ms-1s", "speculate": "true", "recover-within": "1ms", "start-timeout": "7m0s",
		"log-never": "panic", "log-expect": "elected", "burst": "5", "checker": "assay", "quiet-checks": "true",
		"stop-on": "linearizable", "brief": "true", "cold-keys": "true", "conflicts": "true", "late-reads": "true", "zones": "east,west,rtt=2ms",
	}
	usual := func() experiment.Spec {
		s := spec("majority-lww", "clock", 3)
		s.SetDuration(2 * time.Second)
		s.Nodes, s.Clients, s.Rate, s.Keys = 5, 12, 1500, 2
		return s
	}
	type outcome struct {
		history, results string
		settled          time.Duration
	}
	run := func(s experiment.Spec) (outcome, results.Test) {
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		text, err := json.Marshal(out.Results)
		require.NoError(t, err)
		return outcome{out.Hash, string(text), out.Run.Settled}, out.Record()
	}
	s := usual()
	before, _ := run(s)
	apart := usual() // its replicas differ when the clients stop
	apart.Setting, apart.Nemesis = "read-repair-only", "partition"
	apart.Nodes, apart.WriteOnce = 3, 0
	flagsOf(&s).VisitAll(func(f *pflag.Flag) {
		if f.Name == "world" {
			return // there is no other one without containers
		}
		if f.Name == "release" {
			return // the reference store has one; see TestReleaseIsStored
		}
		if f.Name == "large-values" {
			return // the reference store declares no limit; see TestLargeValuesAndModes in internal/dev/suites/runner
		}
		if f.Name == "preempt" {
			return // see TestPreemptionIsDeterministicAndStored in harness/program
		}
		require.Contains(t, values, f.Name, "say here with what value another run comes of it")
		s, before := usual(), before
		if f.Name == "settle" {
			s = apart
			before, _ = run(s)
		}
		if f.Name == "speculate" {
			s.Setting = "caspaxos"
			before, _ = run(s)
		}
		if f.Name == "brief" { // it shortens a recovery of more than a second
			s.Rate = 100
			s.SetDuration(8 * time.Second)
			before, _ = run(s)
		}
		if f.Name == "backlog" {
			s.Nemesis = "pause"
			before, _ = run(s)
		}
		require.NoError(t, flagsOf(&s).Set(f.Name, values[f.Name]))
		other, record := run(s)
		// This store starts at once (see TestNodeThatNeverBecomesReady), and an expected pattern changes no result.
		if f.Name != "start-timeout" && f.Name != "log-expect" {
			require.NotEqual(t, before, other, "--%s %s does nothing", f.Name, values[f.Name])
		}

		text, err := json.Marshal(record)
		require.NoError(t, err)
		var stored results.Test
		require.NoError(t, json.Unmarshal(text, &stored))
		again, err := experiment.FromRecord(stored, subjects)
		require.NoError(t, err)
		require.Equal(t, values[f.Name], flagsOf(&again).Lookup(f.Name).Value.String(), "--%s is not stored", f.Name)
	})
}

func flagsOf(s *experiment.Spec) *pflag.FlagSet {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	s.Flags(flags)
	return flags
}
