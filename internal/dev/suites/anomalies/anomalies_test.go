package anomalies

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

type claims = []checkers.Claim

// A planter plants an anomaly at a successful operation. If the place is unsuitable, it changes nothing and
// returns false.
type planter func(r *run, o *op) bool

type anomaly struct {
	name   string
	breaks claims // the weakest claims that forbid it
	plant  planter
}

// forbiddenBy reports whether a claim forbids the anomaly, or implies one that does.
func (a anomaly) forbiddenBy(c checkers.Claim) bool {
	d, _ := checkers.Define(c)
	return slices.Contains(a.breaks, c) || slices.ContainsFunc(d.Implies, a.forbiddenBy)
}

// historyAnomalies returns the anomalies in the operations of a workload.
func historyAnomalies(workload string, deletes bool) []anomaly {
	switch workload {
	case "register", "cas-register", "balance":
		return registerAnomalies(deletes)
	case "set", "feed":
		return setAnomalies
	case "append", "lock", "lock-fenced":
		return slices.Concat(setAnomalies, listAnomalies)
	case "siblings":
		return siblingAnomalies
	case "counter", "max-register":
		return numberAnomalies
	case "bank", "txn-bank":
		return bankAnomalies
	case "queue", "stack", "priority-queue", "multiset":
		return containerAnomalies
	case "log":
		return logAnomalies
	case "unique-ids":
		return []anomaly{{"repeated identifier", claims{checkers.NoDuplicates}, repeat(1, history.Generate)}}
	case "semaphore":
		return []anomaly{{"extra holder", claims{checkers.Linearizable}, repeat(workloads.Permits, history.Acquire)}}
	case "txn-append", "long-fork", "write-skew":
		return txnAnomalies(onList, onList)
	case "txn-wr":
		return txnAnomalies(onRegister, onRegister)
	case "txn-mixed":
		return txnAnomalies(onList, onRegister)
	case "watch":
		return watchAnomalies
	}
	return nil
}

func TestPlantedAnomaliesBreakClaims(t *testing.T) {
	for _, w := range workloads.All() {
		t.Run(w.Name, func(t *testing.T) {
			unbroken := testWorkload(t, w, false)
			if w.Tunable {
				t.Run("deletes", func(t *testing.T) {
					still := testWorkload(t, w, true)
					unbroken = slices.DeleteFunc(unbroken, func(c checkers.Claim) bool {
						return !slices.Contains(still, c)
					})
				})
			}
			assert.Empty(t, unbroken, "add anomalies for these claims")
		})
	}
}

// testWorkload returns the claims for which the workload has no anomaly.
func testWorkload(t *testing.T, w workloads.Workload, deletes bool) (unbroken claims) {
	healthy := record(t, w, deletes)
	checkable := slices.DeleteFunc(w.Judgeable(), func(c checkers.Claim) bool {
		if w.Name == "siblings" { // Healthy siblings break linearizable, and package spec covers the weaker claims.
			return c == checkers.Linearizable || !slices.Contains(slices.Concat(w.Claims, w.Also), c)
		}
		return !w.AimsAt(c)
	})
	for _, r := range healthy.check(checkable) {
		want := checkers.Held
		if lacksEvidence(w.Name, deletes, r.Claim) {
			want = checkers.Unknown
		}
		assert.Equal(t, want, r.Verdict, "%s in the healthy run: %s", r.Claim, r.Reason)
	}
	unbroken = slices.Clone(checkable)
	plantAll := func(base *run, all []anomaly) {
		require.NotEmpty(t, all, "add anomalies for this workload")
		for _, a := range all {
			forbidding := slices.DeleteFunc(slices.Clone(checkable), func(c checkers.Claim) bool {
				return !a.forbiddenBy(c)
			})
			if len(forbidding) > 0 {
				t.Run(a.name, func(t *testing.T) { testAnomaly(t, base, a, forbidding) })
			}
			unbroken = slices.DeleteFunc(unbroken, a.forbiddenBy)
		}
	}
	plantAll(healthy, systemAnomalies)
	if w.Name != "semaphore" { // its final reads return no values
		testGarbledEnding(t, healthy.clone())
	}
	// Without the final states, a claim cannot break merely because they contradict a planted operation.
	healthy.Replicas, healthy.FinalReads = nil, nil
	plantAll(healthy, historyAnomalies(w.Name, deletes))
	return unbroken
}

// lacksEvidence reports whether a healthy run has nothing that a claim is about.
func lacksEvidence(workload string, deletes bool, c checkers.Claim) bool {
	switch c {
	case checkers.ServesBySide:
		return true
	case checkers.NoResurrections:
		return !deletes
	case checkers.NoDuplicates:
		return workload == "register"
	}
	return false
}

// testGarbledEnding checks that final states that cannot be parsed are no evidence.
func testGarbledEnding(t *testing.T, r *run) {
	for _, state := range []harness.Replica{
		{Present: true, Value: history.Garbage}, {Present: true, Values: history.List{history.Garbage}},
	} {
		for key := range r.History.Keys {
			r.endWith(int32(key), state)
		}
		for _, result := range r.check(claims{checkers.NoLostWrites, checkers.Converges, checkers.ConvergesWhenRead}) {
			assert.NotEqual(t, checkers.Held, result.Verdict, "%s with %v: %s", result.Claim, state, result.Reason)
		}
	}
}

func testAnomaly(t *testing.T, healthy *run, a anomaly, forbidding claims) {
	const fewest = 3
	places, r := 0, healthy.clone()
	for _, at := range rand.New(rand.NewPCG(1, 1)).Perm(len(r.History.Ops)) {
		if o := &r.History.Ops[at]; o.Outcome != history.OK || !a.plant(r, o) {
			continue
		}
		for _, result := range r.check(forbidding) {
			if result.Verdict != checkers.Broken {
				t.Errorf("planted at operation %d, but %s is %s: %s", at, result.Claim, result.Verdict, result.Reason)
			}
		}
		places++
		if t.Failed() || places == testsize.Pick(4, 20) {
			return
		}
		r = healthy.clone()
	}
	require.GreaterOrEqual(t, places, fewest, "the history has too few suitable places")
}

// record runs a workload on the ideal store, without faults.
func record(t *testing.T, w workloads.Workload, deletes bool) *run {
	system := &store{siblings: w.Name == "siblings", data: map[string]string{}}
	setting := subject.Setting{Name: "only", System: system, CAS: true}
	if system.siblings || w.Use == workloads.UseCached { // the workload's own caches are stale by design
		setting.Native = []string{w.Name}
	}
	ideal := &subject.Subject{Name: "ideal", Workloads: []string{w.Name}, Settings: []subject.Setting{setting}}
	s := experiment.Default(ideal, experiment.Sim)
	s.Setting, s.Workload, s.Nemesis, s.Seed = setting.Name, w.Name, "none", 1
	s.Clients, s.Rate, s.OpTimeout = 3, 300, 200*time.Millisecond // more clients leave sequential-per-key unknown
	s.SetDuration(4 * time.Second)
	if deletes {
		s.Deletes = 0.2
	}
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	r := &run{options: s.Judging(), Input: checkers.Input{
		History: out.Run.History, Account: out.Run.Account,
		Replicas: out.Run.Replicas, Settled: out.Run.Settled, FinalReads: out.Run.FinalReads,
	}}
	r.options.Engine = checkers.AssayEngine
	r.options.Recovery.Within = 900 * time.Millisecond
	r.options.Progress = checkers.ProgressOptions{}
	r.options.Sides = checkers.SideOptions{Read: 2, Write: 2}
	return r
}
