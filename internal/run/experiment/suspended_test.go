package experiment_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// declared returns a run of a setting of the reference store, with R = W = quorum and promises of its own.
func declared(t *testing.T, setting string, quorum int, faults string, promises ...subject.Promise) experiment.Spec {
	set, err := reference.Setting(setting)
	require.NoError(t, err)
	d := set.Deploy(subject.Deployment{Nodes: 3, R: quorum, W: quorum, OpTimeout: 200 * time.Millisecond})
	s := spec("only", faults, 1)
	s.Subject = &subject.Subject{Name: "kv", Workloads: reference.Workloads, Settings: []subject.Setting{{
		Name: "only", System: d.System, CAS: d.CAS, Promises: append(promises, subject.Promise{Claim: checkers.Recovers}),
	}}}
	return s
}

func outcomeOf(t *testing.T, s experiment.Spec) *trial.Outcome {
	t.Helper()
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	return out
}

var freshExceptClock = subject.Promise{Claim: checkers.FreshReads, Except: "clock"}

func TestExceptedFaultInScript(t *testing.T) {
	isolate := harness.Step{Kind: harness.StepInject, Fault: "partition:n2"}
	write := harness.Step{Kind: harness.StepOperation, F: history.Write, Key: "k", Arg: 1}
	read := harness.Step{Kind: harness.StepOperation, F: history.Read, Key: "k", Node: 2}
	skew := harness.Step{Kind: harness.StepInject, Fault: "clock"}
	run := func(steps ...harness.Step) checkers.Result {
		s := declared(t, "majority-lww", 1, "partition:n2,clock", freshExceptClock)
		s.Script = append([]harness.Step{{Kind: harness.StepBegin}}, steps...)
		s.Script = append(s.Script, harness.Step{Kind: harness.StepEnd})
		return outcomeOf(t, s).Result(checkers.FreshReads)
	}
	require.Equal(t, checkers.Broken, run(isolate, write, read, skew).Verdict)
	require.Equal(t, checkers.ResultOf(nil, checkers.FreshReads), run(isolate, write, skew, read))
}

func TestExceptedFaultExcusesNoEarlierViolation(t *testing.T) {
	testsize.Long(t)
	for name, claims := range map[string][]checkers.Claim{"default claims": nil, "named": {checkers.FreshReads}} {
		t.Run(name, func(t *testing.T) {
			s := declared(t, "majority-lww", 1, "partition,clock", freshExceptClock)
			s.Rate, s.Keys = 2000, 1
			s.Claims = claims
			dir, err := results.Create(t.TempDir(), "run")
			require.NoError(t, err)
			out, err := experiment.Execute(t.Context(), s, experiment.Options{Dir: dir})
			require.NoError(t, err)
			require.Equal(t, checkers.Broken, out.Verdict)
			found := out.Result(checkers.FreshReads)
			require.True(t, found.UntilExcepted)
			require.NotEmpty(t, found.Minimal)
			require.NotContains(t, out.Story(), "under these faults")

			saved, err := results.Load(dir.Path())
			require.NoError(t, err)
			require.True(t, saved.Test.TheoryOf(checkers.FreshReads).Promised)
			stored, err := experiment.FromRecord(saved.Test, []*subject.Subject{s.Subject})
			require.NoError(t, err)
			again := outcomeOf(t, stored)
			require.Equal(t, out.Hash, again.Hash)
			require.Equal(t, found, again.Result(checkers.FreshReads))

			small, err := experiment.Shrink(t.Context(), s, checkers.FreshReads, experiment.ShrinkOptions{Time: time.Hour, Seeds: 1})
			require.NoError(t, err)
			shrunk, err := small.Run(t.Context(), experiment.Options{})
			require.NoError(t, err)
			record := shrunk.Record()
			require.True(t, record.TheoryOf(checkers.FreshReads).Promised)

			stored.Subject = declared(t, "majority-lww", 2, "", freshExceptClock).Subject
			require.Equal(t, checkers.Held, outcomeOf(t, stored).Verdict, "the stored run passes after a fix")
			stored.UntilExcepted = nil
			excused := outcomeOf(t, stored).Result(checkers.FreshReads)
			require.Equal(t, checkers.Broken, excused.Verdict, "clock skew still causes stale reads")
			require.False(t, excused.UntilExcepted)
		})
	}
}

// No prefix of a correct store's history is a violation, although operations are pending at its end.
func TestExceptedFaultCausesNoFalseAlarm(t *testing.T) {
	for _, workload := range []string{"register", "cas-register", "counter", "set", "bank", "queue"} {
		s := declared(t, "caspaxos", 2, "partition,kill,clock")
		s.Workload = workload
		s.SetDuration(2 * time.Second)
		out := outcomeOf(t, s)
		in := checkers.Input{History: out.Run.History, Account: out.Run.Account}
		var suspensions []trial.Suspension
		for _, c := range checkers.ClaimsWhere(func(d checkers.Definition) bool { return d.Models != nil && s.CanJudge(d.Claim) }) {
			for i := 0; i < len(in.History.Ops); i += 1 + i/2 {
				suspensions = append(suspensions, trial.Suspension{Theory: results.Theory{Claim: c}, From: in.History.Ops[i].Call})
			}
		}
		require.NotEmpty(t, suspensions)
		for i, x := range suspensions {
			undecided := []checkers.Result{{Claim: x.Claim}}
			r := trial.CheckSuspended(in, undecided, suspensions[i:i+1], checkers.Budget{}, s.Judging())[0]
			require.Equal(t, checkers.Unknown, r.Verdict, "%s, %s: %s", workload, x.Claim, r.Reason)
		}
	}
}
