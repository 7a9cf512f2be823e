package simstore_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/internal/simstore"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

func execute(t *testing.T, s experiment.Spec) *trial.Outcome {
	out, err := experiment.Execute(t.Context(), s, experiment.Options{Reach: true})
	require.NoError(t, err)
	return out
}

// holds requires that a run keeps all promises, and is the same when it is read back.
func holds(t *testing.T, args string) *trial.Outcome {
	out := execute(t, specOf(t, args))
	require.Equal(t, checkers.Held, out.Verdict, out.Story())
	text, err := json.Marshal(out.Record())
	require.NoError(t, err)
	var stored results.Test
	require.NoError(t, json.Unmarshal(text, &stored))
	again, err := experiment.FromRecord(stored, []*subject.Subject{simstore.Subject()})
	require.NoError(t, err)
	require.Equal(t, out.Hash, execute(t, again).Hash)
	return out
}

func TestDimensionsReachTheirMarks(t *testing.T) {
	testsize.Long(t)
	for args, marks := range map[string][]string{
		"--nemesis kill:syncing:one@1x":                         {"ended-while-syncing"},
		"--nemesis kill:sending:one@500ms":                      {"ended-while-sending", "ended-with-requests"},
		"--nemesis power:1ms@500ms,link:delay":                  {"answer-to-earlier-boot"},
		"--nemesis link:duplicate:1ms --nodes 5":                {"answer-repeated"},
		"--nemesis partition,kill --deletes 0.2 --with collect": {"tombstone-buried", "tombstone-collected", "round-restarted"},
		"--nemesis partition --with request-quorums":            {"own-quorum"},
		"--nemesis power:torn --with large-values":              {"torn-record-recovered"},
		"--nemesis disk:eio:sync:all,power:all,kill":            {"disk-failed", "disk-recovered"},
		"--nemesis disk:full,disk:eio --setting caspaxos --with binary-values,empty-values,binary-keys,keyspaces": {"disk-failed", "disk-recovered"},
		"--nemesis kill --setting causal-siblings --with mixed-contexts,empty-values,request-quorums":             {"own-quorum"},
		"--nemesis disk:bitflip":                                           {"record-damaged", "record-mended"},
		"--nemesis partition --setting sloppy-majority":                    {"fallback-asked", "hint-replayed"},
		"--nemesis kill --setting caspaxos --skew 0.9 --with large-values": {"ballot-lost", "own-change-found", "fast-path"},
	} {
		t.Run(args, func(t *testing.T) {
			reached := holds(t, args).Reached
			for _, mark := range marks {
				require.True(t, slices.Contains(reached, "mark:"+mark), mark)
			}
		})
	}
}

func TestDimensionOfMembersWithoutAntiEntropy(t *testing.T) {
	const args = "--nemesis replace,partition --nodes 4 --n 3 --keys 50 --op-timeout 200ms"
	require.Contains(t, holds(t, args).Reached, "mark:anti-entropy-pulled")
	reached := holds(t, args+" --with no-anti-entropy").Reached
	require.Contains(t, reached, "mark:record-moved")
	require.NotContains(t, reached, "mark:anti-entropy-pulled")
}

func TestDimensionsOfKeysAndClients(t *testing.T) {
	ops := holds(t, "--keys 5000 --skew 0.5 --move-every 3").Run.History.Ops
	keys, hot := map[int32]bool{}, 0
	var nodes []int16
	for i, o := range ops {
		if keys[o.Key] = true; int(o.Key) == i/100 {
			hot++
		}
		if o.Process == 0 {
			nodes = append(nodes, o.Node)
		}
	}
	require.Greater(t, len(keys), 500)
	require.InDelta(t, 0.5, float64(hot)/float64(len(ops)), 0.05)
	require.Equal(t, []int16{0, 0, 0, 1, 1, 1, 2, 2, 2, 0}, nodes[:10])
}

func TestDimensionsThatWouldDoNothingAreRefused(t *testing.T) {
	for args, want := range map[string]string{
		"--with colect":                                 "collect",
		"--with collect --setting caspaxos":             "must be kept",
		"--with large-values --workload set":            "register",
		"--with request-quorums --r 9":                  "R is 9",
		"--with smaller-r,smaller-w":                    "chosen already",
		"--with smaller-r --setting write-one-read-all": "no longer promise linearizable",
		"--with mixed-contexts":                         "no contexts",
		"--deletes 0.1 --workload set":                  "its own mix",
		"--nemesis kill:syncing --setting abd-nofsync":  "never syncs",
	} {
		s := specOf(t, args)
		require.ErrorContains(t, s.Validate(), want, args)
	}
}

func TestUnevenQuorumsOverlap(t *testing.T) {
	for args, want := range map[string][2]int{
		"--with smaller-r":           {1, 3},
		"--with smaller-r --nodes 4": {2, 3},
		"--with smaller-w --nodes 5": {4, 2},
	} {
		s := specOf(t, args)
		d, err := s.Deployed()
		require.NoError(t, err)
		require.Equal(t, want, [2]int{d.R, d.W}, args)
		require.True(t, d.Expect(checkers.Linearizable).Holds, args)
	}
}

func TestConvergenceIsJudgedWhereItIsPromised(t *testing.T) {
	for _, p := range simstore.Profiles() {
		s := specOf(t, "--nemesis all --setting "+p.Name)
		require.Equal(t, p.AntiEntropy > 0, slices.Contains(s.Claimed(), checkers.Converges), p.Name)
	}
}

// A store that needs all of its nodes recovers after every fault. Frozen ones show it up.
func TestFrozenFaults(t *testing.T) {
	const args = "--nemesis kill:one --freeze --op-timeout 200ms"
	require.Equal(t, checkers.Held, holds(t, args).Result(checkers.Progresses).Verdict)

	s := specOf(t, args)
	set, err := s.Subject.Setting(s.Setting)
	require.NoError(t, err)
	deploy := set.Deploy
	set.Deploy = func(d subject.Deployment) subject.Deployed {
		out := deploy(d)
		d.W = d.Nodes
		out.System = deploy(d).System
		return out
	}
	out := execute(t, s)
	stuck := out.Result(checkers.Progresses)
	require.Equal(t, checkers.Broken, stuck.Verdict)
	require.NotEqual(t, history.OK, out.Run.History.Ops[stuck.Ops[0]].Outcome)
	require.NotEqual(t, checkers.Broken, out.Result(checkers.Recovers).Verdict)
	require.Contains(t, out.Story(), "Why progresses is broken")
	t.Log(out.Story())
}

func TestOnlyTheEngineTakesDamageForATornWrite(t *testing.T) {
	for args, want := range map[string]bool{
		"--nemesis disk:bitflip,kill":                 true,
		"--nemesis disk:bitflip --world program":      true,
		"--nemesis disk:bitflip,kill --world program": false,
	} {
		s := specOf(t, args)
		require.Equal(t, want, slices.Contains(s.Claimed(), checkers.Linearizable), args)
	}
}

func TestSyncThatOutlastsItsFaultAccusesNobody(t *testing.T) {
	s := specOf(t, "--nemesis disk:slow --duration 3s --op-timeout 100ms --claims recovers")
	const length = 100 * time.Millisecond
	s.Schedule = []harness.Episode{{At: s.During - length, For: length, Fault: &nemesis.SlowDisk{Targets: []int{0, 1, 2}, Delay: time.Second}}}
	r := execute(t, s).Result(checkers.Recovers)
	require.Equal(t, checkers.Held, r.Verdict, "the run waits for the sync to end: %s", r.Reason)
}

func TestDimensionOfRereading(t *testing.T) {
	within := 0
	for _, op := range holds(t, "--setting caspaxos --reread 3@2s-3s").Run.History.Ops {
		if at := time.Duration(op.Call); at >= 2*time.Second && at < 3*time.Second {
			within++
			require.Equal(t, [2]any{history.Read, int32(3)}, [2]any{op.F, op.Key})
		}
	}
	require.Greater(t, within, 100)
	for _, wrong := range []string{"--reread 3", "--reread -1@1s-2s", "--reread 3@2s-1s", "--reread 3@9s-10s", "--reread 3@1s-2s --setting caspaxos --workload counter", "--speculate"} {
		s := specOf(t, wrong)
		require.ErrorContains(t, s.Validate(), strings.Fields(wrong)[0])
	}
}

func TestDimensionOfSpeculation(t *testing.T) {
	// blind counts the compare-and-sets that expect a value whose change is still under way.
	blind := func(args string) (n int) {
		ends := map[history.Value]int64{}
		for _, op := range holds(t, "--setting caspaxos --reads 0.1 --keys 1 "+args).Run.History.Ops {
			if op.F == history.CAS && ends[op.Arg] > op.Call {
				n++
			}
			if op.F == history.CAS {
				ends[op.Arg2] = op.Return
			}
		}
		return n
	}
	require.Greater(t, blind("--speculate"), 10*blind("")+100)
}

func TestDimensionOfEagerAntiEntropy(t *testing.T) {
	period := func(args string) time.Duration {
		s := specOf(t, "--op-timeout 200ms "+args)
		d, err := s.Deployed()
		require.NoError(t, err)
		return d.System.(*simstore.System).Profile().AntiEntropy
	}
	require.Equal(t, period("")/20, period("--with eager-anti-entropy"))
	holds(t, "--op-timeout 200ms --nemesis link,partition --with eager-anti-entropy")
}

func TestReplicasHaveTheirTimeAfterAVerySlowSync(t *testing.T) {
	out := execute(t, specOf(t, "--nemesis disk:slow:one:5s@1s-1.5s --duration 3s --settle 1s --claims converges"))
	require.Equal(t, checkers.Held, out.Result(checkers.Converges).Verdict, out.Story())
}

// A seed has the same schedule as for a system that handles no disk errors.
func TestSimulatedDisksFailOnlyByName(t *testing.T) {
	s := specOf(t, "--nemesis disk")
	for s.Seed = range 20 {
		run, err := s.Resolve()
		require.NoError(t, err)
		for _, e := range run.Schedule() {
			require.Contains(t, []string{"bitflip", "slow"}, harness.VariantOf(e.Fault))
		}
	}
}

// Deletes with a whole context are checked, so the others must be marked.
func TestMixedContextsMarkPartialDeletes(t *testing.T) {
	out := holds(t, "--setting causal-siblings --with mixed-contexts --deletes 0.3 --nemesis none --duration 3s")
	require.True(t, out.Run.Account.WholeContexts)

	deletes := make(map[bool]int) // by whether they are partial
	for _, o := range out.Run.History.Ops {
		if o.F == history.Delete {
			deletes[o.PartialContext()]++
		}
	}
	require.Positive(t, deletes[true])
	require.Greater(t, deletes[false], deletes[true])
}
