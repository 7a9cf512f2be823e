package experiment_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// useless is a store that keeps nothing, its client, and the client's transaction.
type useless struct {
	sim.System
	world   harness.World
	refuses func(history.F) bool
	with    error
	answer  history.List // nothing, or one value
}

func (u useless) Open(_ context.Context, w harness.World, _ int) (harness.Client, error) {
	u.world = w
	return u, nil
}

func (u useless) Do(ctx context.Context, m *harness.Mop) error {
	if err := u.world.Sleep(ctx, 5*time.Millisecond); err != nil {
		return err
	}
	switch {
	case u.refuses != nil && u.refuses(m.F):
		return harness.Definite(u.with)
	case m.F == history.Generate, m.F == history.Send:
		m.Value = 0 // the recorder refuses these without an answer
	case u.answer == nil:
	case m.F == history.ReadAll:
		m.List = u.answer
	case m.F == history.Poll:
		m.List = history.List{0, u.answer[0]}
	case m.F.Removes(), m.F == history.Read:
		m.Value = u.answer[0]
	}
	return nil
}

func (u useless) InvokeAll(ctx context.Context, _ string, op *history.Op) (history.List, error) {
	m := harness.Mop{F: op.F, Value: op.Out}
	err := u.Do(ctx, &m)
	op.Out = m.Value
	return m.List, err
}

func (u useless) Invoke(ctx context.Context, key string, op *history.Op) error {
	_, err := u.InvokeAll(ctx, key, op)
	return err
}

func (u useless) Begin(context.Context) (harness.Tx, error) { return u, nil }
func (useless) Commit(context.Context) error                { return nil }
func (useless) Rollback(context.Context) error              { return nil }
func (useless) Close() error                                { return nil }

var (
	isolated = []string{"txn-append", "txn-wr", "txn-mixed", "long-fork", "write-skew"}
	offered  = slices.Concat(isolated, []string{"txn-bank"}, verdict.Structures())
)

// run judges the store by one claim, for transactions the weakest.
func (u useless) run(t *testing.T, workload string) (*trial.Outcome, error) {
	u.System = sut.New(sut.Profiles()[0])
	s := spec("only", "", 1)
	s.SetDuration(time.Second)
	s.Subject = &subject.Subject{Name: "useless", Workloads: offered, Settings: []subject.Setting{{
		Name: "only", System: u, Native: verdict.Structures(), Promises: []subject.Promise{{Claim: checkers.ReadUncommitted}},
	}}}
	s.Workload, s.Claims = workload, []checkers.Claim{checkers.Linearizable}
	if slices.Contains(isolated, workload) {
		s.Claims[0] = checkers.ReadUncommitted
	} else if workload == "txn-bank" {
		s.Claims[0] = checkers.Conserved
	}
	return experiment.Execute(t.Context(), s, experiment.Options{})
}

func observes(f history.F) bool { return f.ReadOnly() || f.Removes() }

func TestNoUselessStoreHolds(t *testing.T) {
	refused := errors.New("refused")
	for name, store := range map[string]useless{
		"refuses all":     {refuses: func(history.F) bool { return true }, with: refused},
		"refuses reads":   {refuses: observes, with: refused},
		"refuses writes":  {refuses: func(f history.F) bool { return !observes(f) }, with: refused},
		"answers nothing": {},
		"answers garbage": {answer: history.List{history.Garbage}},
	} {
		for _, workload := range offered {
			out, err := store.run(t, workload)
			require.NoError(t, err, "%s, %s", name, workload)
			require.NotEqual(t, checkers.Held, out.Verdict, "%s, %s", name, workload)
		}
	}
}

// As a mere failure it would go unnoticed wherever it is rare.
func TestAGarbledAnswerIsNoFailure(t *testing.T) {
	store := useless{refuses: observes, with: harness.ErrGarbled}
	for _, workload := range []string{"queue", "stack", "log", "max-register", "txn-bank"} {
		t.Run(workload, func(t *testing.T) {
			out, err := store.run(t, workload)
			require.NoError(t, err)
			require.Equal(t, checkers.Broken, out.Verdict, out.Results[1].Reason)
		})
	}
	_, err := store.run(t, "txn-append")
	require.ErrorContains(t, err, "history.Garbage")
}
