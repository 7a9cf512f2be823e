package checkers

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// The tests in this file run on the fake clock of synctest.

// slowStream is a stream of writes and reads in which each event takes a millisecond. The read
// after write number stale returns the previous value.
type slowStream struct {
	writes, stale int
	events        int // that were read, in all passes
}

func (s *slowStream) read(to history.Sink) (cut, err error) {
	for id := range 2 * s.writes {
		op := history.Op{F: history.Write, Arg: history.Value(id / 2), Out: history.Nil, Call: int64(10 * (id + 1)), Return: history.Never}
		done := op
		done.Return, done.Outcome = op.Call+5, history.OK
		if id%2 == 1 {
			op.F, done.F, done.Out = history.Read, history.Read, op.Arg
		}
		if id == 2*s.stale+1 {
			done.Out--
		}
		for _, e := range []history.Event{{ID: id, Op: op}, {ID: id, Done: true, Op: done}} {
			time.Sleep(time.Millisecond)
			s.events++
			if err := to.Event(&e); err != nil {
				return nil, err
			}
		}
	}
	return nil, nil
}

func TestStreamsStopWhenTheTimeIsOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const events = 20_000 // that fit the budget
		b := Budget{Time: events * time.Millisecond}
		registers := &slowStream{writes: 10 * events, stale: -1}
		r, _, err := CheckStream(registers.read, Options{Model: ModelRegister}, b)
		require.NoError(t, err)
		txns := &slowStream{writes: 10 * events, stale: -1}
		found, _, err := CheckTxnStream(txns.read, []Claim{Serializable, Causal}, Options{}, b)
		require.NoError(t, err)
		for _, r := range append(found, r) {
			require.Equal(t, Unknown, r.Verdict, r.Reason)
			require.Equal(t, verdict.TimeLimit, r.RanOut, r.Reason)
		}
		require.InEpsilon(t, events, registers.events, 0.2)
		require.InEpsilon(t, events, txns.events, 0.2)
	})
}

func TestSecondPassOfABrokenStream(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		early := &slowStream{writes: 5000, stale: 10}
		r, _, err := CheckStream(early.read, Options{Model: ModelRegister}, Budget{})
		require.NoError(t, err)
		require.Contains(t, r.Ops, 21, r.Reason)
		require.Less(t, early.events, 4*early.writes+100, "it ends with the violation")

		late := &slowStream{writes: 5000, stale: 4990}
		r, _, err = CheckStream(late.read, Options{Model: ModelRegister}, Budget{Time: 25 * time.Second})
		require.NoError(t, err)
		require.Equal(t, Broken, r.Verdict, "the verdict needs only the first pass")
		require.Contains(t, r.Reason, "time budget")
		require.InEpsilon(t, 25_000, late.events, 0.2)
	})
}

func TestDeadlineBoundsAllClaimsTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := Budget{Time: time.Minute, Deadline: time.Now().Add(time.Minute)}
		searches := withinDeadline(Linearizable, func(_ Input, b Budget) Result {
			time.Sleep(b.Time)
			return Result{Reason: "came this far"}
		})
		r := searches(Input{}, b)
		require.Equal(t, Result{Reason: "came this far", RanOut: verdict.TimeLimit}, r)

		in := Input{History: checktest.Parse(t, "w1@1-2 r1@3-4")}
		require.Equal(t, Held, Check(in, []Claim{FreshReads}, b, JudgeOptions{})[0].Verdict, "a cheap claim can follow")

		stuck := make(chan struct{})
		defer close(stuck)
		r = withinDeadline(Counted, func(Input, Budget) Result { <-stuck; return Result{Verdict: Held} })(Input{}, b)
		require.Equal(t, verdict.OutOfTime(Counted), r)
		require.True(t, time.Now().Equal(b.Deadline))
		require.Equal(t, verdict.OutOfTime(FreshReads), Check(in, []Claim{FreshReads}, b, JudgeOptions{})[0])
	})
}
