package harness

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// invoke records an operation and hands it to its worker.
func (cs *clients) invoke(op gen.Op, options OpOptions, now int64) {
	s := &cs.slots[op.Worker]
	s.op = history.Op{
		Call: now, Return: history.Never,
		Arg: op.Arg, Arg2: op.Arg2, Out: history.Nil,
		Process: s.process, Key: op.Key, Node: int16(s.node), F: op.F,
	}
	if op.F.Open() {
		cs.recordOpen(s, op.Input.(gen.Request))
	}
	s.txn = nil
	if op.F == history.Transact {
		s.txn = op.Input.(history.Txn)
		s.op.Arg = cs.rec.Txn(s.txn)
	}
	if op.Worker < cs.test.Clients { // the recovery phase does not repeat a script's operations
		cs.recovery.invoked(&s.op, s.txn)
	}
	cs.sampler.noteKeys(op.Key, s.txn)
	s.sent, s.options = s.op, options
	s.route = op.Route
	s.id = cs.rec.Invoke(s.op)
	cs.observe(s, false)
	s.inFlight = true
	cs.inFlight++
	cs.invoked++
	cs.world.Invoke(op.Worker, cs.test.OpTimeout, &s.op)
}

// wait returns the operations that have ended, waiting for one at most until the given time. Pass each to complete,
// even if there is an error. The result is valid until the next call.
func (cs *clients) wait(ctx context.Context, until int64) ([]Completion, error) {
	var err error
	due := max(until, cs.now())
	cs.steps.Add(1) // for watched, which may read the slots from now on
	cs.buf, err = cs.world.Wait(ctx, cs.start+until, cs.buf[:0])
	cs.noteStall(due)
	return cs.buf, err
}

// complete records a completion. It returns an error only for a defect of the client, which ends the run.
func (cs *clients) complete(c *Completion) error {
	s := &cs.slots[c.Worker]
	s.inFlight = false
	cs.inFlight--
	cs.conns.endTranscript(s)
	s.sent.Out = s.op.Out
	if node, known := s.op.Server(); known {
		s.sent.ServedBy(node)
		cs.rec.Served(s.id, node)
	}
	if s.op != s.sent {
		c.Err = clientBug{fmt.Errorf("the client changed fields of the operation other than Out and ServedBy: "+
			"%+v became %+v", s.sent, s.op)}
		s.op = s.sent
	}

	text := ""
	if c.Err != nil {
		text = cs.errorText(c.Err)
	}
	if (s.op.F.ReadOnly() || s.op.F.Removes()) && errors.Is(c.Err, ErrGarbled) {
		c.Err, s.op.Out = nil, history.Garbage
		if s.op.F.ReturnsList() {
			s.op.Out = cs.rec.List(history.List{history.Garbage})
		}
	}
	s.op.Outcome, s.err = outcome(s.op.F, c.Err), c.Err
	if s.op.Outcome == history.Fail {
		s.op.Out = refusal(s.op.F, c.Err)
	}
	s.op.Return = c.At - cs.start
	cs.rec.Complete(s.id, s.op.Out, s.op.Outcome, s.op.Return, text)
	if s.op.Outcome == history.OK {
		cs.roster.serves(s.node)
		s.broken = cs.leaders.acknowledged(&s.op, s.txn) || s.broken
	}
	cs.recovery.completed(&s.op, s.txn, cs.test.Recovery)
	cs.stopping.rejections.note(&s.op, c.Err)
	cs.observe(s, true)

	if c.Err != nil {
		bug := clientBug{c.Err}
		if errors.As(c.Err, &bug) || errors.Is(c.Err, ErrNoTransactions) || errors.Is(c.Err, replylog.ErrClient) {
			return fmt.Errorf("client of node %d, %v on key %q: %w",
				s.node, s.op.F, cs.keys()[s.op.Key], bug.err)
		}
	}
	s.broken = s.broken || s.stale || cs.conns.mustReopen(s, c.Err)
	s.stale = false
	if s.op.Outcome == history.Info {
		// The operation may still take effect. A process has at most one operation in flight, so the worker continues
		// as a new process.
		cs.renew(s)
	}
	return nil
}

func (cs *clients) observe(s *slot, done bool) {
	cs.quiet.note(s, done)
	cs.stopping.observe(s, done, cs.invoked)
}

// abandon gives up on the operations that are still in flight.
func (cs *clients) abandon() {
	for i := range cs.slots {
		cs.conns.endTranscript(&cs.slots[i])
	}
	if cs.inFlight > 0 {
		cs.warn("%d operations were still in flight %s after their time limit of %s: "+
			"Client.Invoke should return when its context is done",
			cs.inFlight, textfmt.Span(drainGrace), textfmt.Span(cs.test.OpTimeout))
	}
}

// outcome classifies an operation by its error.
func outcome(f history.F, err error) history.Outcome {
	switch {
	case err == nil:
		return history.OK
	case IsDefinite(err), f.ReadOnly():
		// A read that got no answer has no effect to wait for.
		return history.Fail
	}
	return history.Info
}
