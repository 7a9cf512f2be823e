package workloads_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// on returns a short run of a workload on the store, which promises some claims; without any it makes
// the default promises.
func (store logStore) on(workload, faults string, promised ...checkers.Claim) experiment.Spec {
	set := subject.Setting{Name: "only", System: store, CAS: true}
	if store.native != nil {
		set.Native = []string{workload}
	}
	for _, c := range promised {
		set.Promises = append(set.Promises, subject.Promise{Claim: c})
	}
	s := experiment.Default(&subject.Subject{Name: "log-store", Workloads: []string{workload}, Settings: []subject.Setting{set}}, experiment.Sim)
	s.Setting, s.Nemesis, s.Seed = set.Name, faults, 1
	s.Workload, s.Rate, s.OpTimeout, s.Settle = workload, 300, 200*time.Millisecond, time.Second
	s.SetDuration(3 * time.Second)
	return s
}

func execute(t *testing.T, s experiment.Spec) *trial.Outcome {
	t.Helper()
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	return out
}

// judgeAlone judges a run by one claim only.
func judgeAlone(s experiment.Spec, out *trial.Outcome, c checkers.Claim) checkers.Result {
	run := out.Run
	in := checkers.Input{History: run.History, Replicas: run.Replicas, FinalReads: run.FinalReads, Account: run.Account}
	return checkers.Judge(in, []checkers.Claim{c}, checkers.Budget{}, s.Judging())[1]
}

// registered are the workloads of the registry, without those that tests have defined: it is
// initialized before any init function runs. The store of these tests has no change feed.
var registered = slices.DeleteFunc(workloads.All(), func(w workloads.Workload) bool { return w.NeedsWatch })

// storesFor returns the forms in which the store runs a workload: layered and native, with and
// without Inspect.
func storesFor(w workloads.Workload) map[string]logStore {
	stores := map[string]logStore{"inspected": {}, "opaque": {opaque: true}}
	switch native := w.Make(workloads.Options{}).Client; {
	case w.Name == "siblings": // Invoke replaces siblings, and all else is as in a set
		native = workloads.Set(workloads.CollectionOptions{}).Client
		return map[string]logStore{"native, inspected": {native: native}, "native, opaque": {native: native, opaque: true}}
	case w.Use == workloads.UseChanged:
		stores["native"] = logStore{native: native, opaque: true}
	}
	return stores
}

// The setting promises only the strongest order. That implies durability.
var ordered = []checkers.Claim{checkers.Linearizable, checkers.StrictSerializable}

func TestNoWorkloadIsGreenOnAStoreThatDropsWrites(t *testing.T) {
	for _, w := range registered {
		for form, store := range storesFor(w) {
			t.Run(w.Name+"/"+form, func(t *testing.T) {
				promised := ordered
				if w.Name == "siblings" {
					promised = []checkers.Claim{checkers.FreshReads}
				}
				s := store.on(w.Name, "kill:all", promised...)
				out := execute(t, s)
				require.Equal(t, checkers.Held, out.Verdict, out.Story())
				kept := judgeAlone(s, out, checkers.NoLostWrites)
				require.Equal(t, checkers.Held, kept.Verdict, kept.Reason)
				require.True(t, slices.ContainsFunc(out.Run.History.Ops, func(o history.Op) bool { return o.Outcome != history.OK }))

				store.drops = 100
				s = store.on(w.Name, "kill:all", promised...)
				out = execute(t, s)
				require.Equal(t, checkers.Broken, out.Verdict, out.Story())
				lost := judgeAlone(s, out, checkers.NoLostWrites)
				require.Equal(t, checkers.Broken, lost.Verdict, lost.Reason)
				require.Contains(t, lost.Reason, "acknowledged and lost")
				for _, c := range slices.DeleteFunc(w.Judgeable(), func(c checkers.Claim) bool { return !checkers.ImpliesDurability(c) }) {
					require.Equal(t, checkers.Broken, judgeAlone(s, out, c).Verdict, c)
				}
			})
		}
	}
}

func TestALostCommitIsReportedAsSuch(t *testing.T) {
	for _, workload := range []string{"txn-append", "txn-wr", "txn-mixed"} {
		dir, err := results.Create(t.TempDir(), "run")
		require.NoError(t, err)
		s := logStore{drops: 30, opaque: true}.on(workload, "kill:all", checkers.StrictSerializable)
		out, err := experiment.Execute(t.Context(), s, experiment.Options{Dir: dir})
		require.NoError(t, err)
		story := strings.Join(strings.Fields(out.Story()), " ")
		require.Regexp(t, `BROKEN: .*; \d+ writes acknowledged and lost`, story)
		require.Contains(t, story, "Why no-lost-write is broken")
		require.NotContains(t, story, "G0")

		saved, err := results.Load(dir.Path())
		require.NoError(t, err)
		again := checkers.Check(saved.Input(), []checkers.Claim{checkers.StrictSerializable}, checkers.Budget{}, s.Judging())[0]
		require.Equal(t, checkers.Broken, again.Verdict)
		require.Contains(t, again.Reason, "acknowledged and lost")
		require.NotContains(t, again.Reason, "G0")
	}
}

// Every read goes to a replica that is half a second behind, also those at the end.
func TestALaggingReplicaLosesNothing(t *testing.T) {
	for _, workload := range []string{"register", "feed", "counter", "bank", "log", "txn-append", "txn-wr"} {
		for _, opaque := range []bool{false, true} {
			s := logStore{lag: 500 * time.Millisecond, opaque: opaque}.on(workload, "", checkers.NoLostWrites)
			run := execute(t, s).Run // compare-and-sets on stale reads mostly fail, so it need not count as tested
			in := checkers.Input{History: run.History, Replicas: run.Replicas, FinalReads: run.FinalReads}
			r := checkers.Check(in, []checkers.Claim{checkers.NoLostWrites}, checkers.Budget{}, s.Judging())[0]
			require.Equal(t, checkers.Held, r.Verdict, "%s: %s", workload, r.Reason)
		}
	}
}

func TestAKeyThatCannotBeReadBackIsUnknown(t *testing.T) {
	for workload, claim := range map[string]checkers.Claim{"register": checkers.Linearizable, "txn-wr": checkers.StrictSerializable} {
		s := logStore{opaque: true}.on(workload, "", claim)
		h := execute(t, s).Run.History
		once := writtenOnce(h)[0]
		allowed := 0
		if workload == "txn-wr" {
			allowed = 1 // the transaction reads the key before it writes it
		}
		s = logStore{opaque: true, refuses: func(key string) bool {
			if key != h.Keys[once.Key] {
				return false
			}
			allowed--
			return allowed < 0
		}}.on(workload, "", claim)
		out := execute(t, s)
		for _, c := range []checkers.Claim{claim, checkers.NoLostWrites} {
			require.Equal(t, checkers.Unknown, out.Result(c).Verdict, out.Story())
			require.Contains(t, out.Result(c).Reason, fmt.Sprintf("1 acknowledged write could not be read back at the end, first on key %q", h.Keys[once.Key]))
		}
	}
}

// writtenOnce returns the acknowledged operations that are the only ones on a key that they write,
// with that key.
func writtenOnce(h *history.History) (once []history.Op) {
	uses := make(map[int32]int)
	for _, o := range h.Ops {
		mops := h.TxnOf(&o)
		if mops == nil {
			mops = history.Txn{{F: o.F, Key: o.Key}}
		}
		for _, m := range mops {
			if o.Key, uses[m.Key] = m.Key, uses[m.Key]+1; !m.F.ReadOnly() && o.Outcome == history.OK {
				once = append(once, o)
			}
		}
	}
	return slices.DeleteFunc(once, func(o history.Op) bool { return uses[o.Key] > 1 })
}

func TestKeysAreWrittenOnceInEveryPhase(t *testing.T) {
	for _, w := range registered {
		if w.Name == "feed" || w.Name == "siblings" { // a post is written once anyway; siblings need a native client
			continue
		}
		out := execute(t, logStore{}.on(w.Name, "link:delay"))
		require.Equal(t, checkers.Held, out.Result(checkers.Tested).Verdict, out.Story())
		h := out.Run.History
		once := writtenOnce(h)
		for _, p := range h.Phases {
			require.True(t, slices.ContainsFunc(once, func(o history.Op) bool { return p.Start <= o.Call && o.Call < p.End }), "%s: %s", w.Name, p.Name)
		}
	}
}

// One replica goes wrong for some commands in the middle of the run. The keys in use are
// overwritten afterwards, so only keys that are left alone still show it.
func TestDivergenceThatLaterWritesCover(t *testing.T) {
	for name, wrong := range map[string]string{"skips": "", "misapplies": "-1"} {
		store := logStore{applies: func(entry int, value string) string {
			if entry >= 100 && entry < 130 {
				return wrong
			}
			return value
		}}
		s := store.on("register", "")
		s.WriteOnce = 0
		require.Equal(t, checkers.Held, execute(t, s).Verdict, "%s: without write-once keys it goes unnoticed", name)

		s.WriteOnce = experiment.Default(s.Subject, s.World).WriteOnce
		out := execute(t, s)
		require.Equal(t, checkers.Held, out.Result(checkers.Tested).Verdict, out.Story())
		require.Equal(t, checkers.Broken, out.Result(checkers.Converges).Verdict, "%s: %s", name, out.Story())
	}
}

func TestTransactionsSayWhoServedThem(t *testing.T) {
	for _, workload := range []string{"txn-append", "txn-bank"} {
		out := execute(t, logStore{}.on(workload, ""))
		require.Equal(t, checkers.Held, out.Verdict, out.Story())
		for _, o := range out.Run.History.Ops {
			node, known := o.Server()
			require.True(t, known && node == 0, "%s: %+v", workload, o)
		}
		proxied := slices.IndexFunc(out.Run.History.Ops, func(o history.Op) bool { return o.Node == 2 })
		run := &results.Run{History: out.Run.History, Verdicts: &results.Verdicts{Verdict: checkers.Broken,
			Results: []checkers.Result{{Claim: checkers.NoLostWrites, Verdict: checkers.Broken, Key: -1, Ops: []int{proxied}}}}}
		require.Contains(t, strings.Join(strings.Fields(results.Story(run)), " "), "through node 2, served by node 0")
		dir, err := results.Create(t.TempDir(), "run")
		require.NoError(t, err)
		require.NoError(t, results.WritePage(dir, run))
		page, err := os.ReadFile(dir.PagePath())
		require.NoError(t, err)
		require.Contains(t, string(page), "served by node 0")
	}
}
