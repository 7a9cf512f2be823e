package harness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/replylog"
	"github.com/assay-chaos/assay/internal/domain/valueform"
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
	if s.op.F == history.Write && s.op.Out == valueform.Receipt && valueform.InForm(cs.keys()[s.op.Key]) {
		cs.heedForms = true
		s.op.Out = history.Nil
	}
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
	if s.op.F == history.Delete && errors.Is(c.Err, errors.ErrUnsupported) {
		cs.unsupportedDeletes++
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
	cs.recovery.completed(&s.op, s.txn, s.listed, cs.test.Recovery)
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

// openCall is the JSON of a worker's open operation.
type openCall struct{ input, output string }

// checkOpen validates an open operation from the generator.
func (l *load) checkOpen(op gen.Op) error {
	if request, _ := op.Input.(gen.Request); request.Kind == "" || !json.Valid([]byte(request.JSON)) {
		return l.generatorError("offered an open operation without a kind or an input: create it with its model's Op")
	}
	if l.test.Workload.Model == "" {
		return l.generatorError("offered an open operation, but Workload.Model names no model")
	}
	return nil
}

// recordOpen records the input of a worker's operation.
func (cs *clients) recordOpen(s *slot, request gen.Request) {
	s.open = openCall{input: request.JSON}
	s.op.Arg, s.op.Arg2 = cs.rec.Text(request.JSON), cs.rec.Text(request.Kind)
}

// doOpen is the part of [clients.do] that performs an open operation.
func (cs *clients) doOpen(ctx context.Context, s *slot, op *history.Op) error {
	var output string
	err := guard("Client.InvokeOpen", func() (err error) {
		output, err = InvokeOpen(ctx, s.client, cs.keys()[op.Key], s.open.input)
		return err
	})
	switch {
	case errors.Is(err, ErrNotOpen):
		return clientBug{err}
	case errors.Is(err, ErrGarbled): // checkers would ignore a failed operation
		return clientBug{fmt.Errorf("%v: return an output that the model rejects instead", err)}
	case err != nil:
		return err
	case !json.Valid([]byte(output)):
		return clientBug{fmt.Errorf("the output is not valid JSON: %q", output)}
	}
	s.open.output, op.Out = output, cs.rec.Text(output)
	return nil
}

// transact performs a worker's transaction, and records the results of its reads.
func (cs *clients) transact(ctx context.Context, s *slot, op *history.Op) error {
	keys, asked := cs.keys(), s.txn
	mops := make([]Mop, len(asked))
	for i, m := range asked {
		mops[i] = Mop{F: m.F, Key: keys[m.Key], Value: m.Value}
	}
	err := guard("the client's transaction", func() error { return Transact(ctx, s.client, mops) })
	for _, m := range mops {
		if m.Server != nil {
			op.ServedBy(*m.Server)
		}
	}
	switch {
	case errors.Is(err, ErrGarbled): // checkers would ignore a failed transaction
		return clientBug{fmt.Errorf("%v: in a transaction, set the value of that read to history.Garbage and continue", err)}
	case err != nil:
		return err
	}
	done := slices.Clone(asked)
	for i, m := range mops {
		switch was := asked[i]; {
		case m.F != was.F || m.Key != keys[was.Key] || m.F != history.Read && m.Value != was.Value:
			return clientBug{fmt.Errorf("the client changed more of the transaction than the results of its reads: "+
				"the %v of %q became %+v", was.F, keys[was.Key], m)}
		case m.F == history.Read:
			done[i].Value = m.Value
		case m.F == history.ReadAll && len(m.List) > 0:
			done[i].List = m.List
		}
	}
	s.txn, op.Out = done, cs.rec.Txn(done)
	return nil
}

// transcriptKey is the context key of a transcriber.
type transcriptKey struct{}

// transcriber collects the statements of one operation.
type transcriber struct {
	mu   sync.Mutex
	sent *Transcript // nil until the first statement, and after take
	done bool
}

func (t *transcriber) add(s Statement) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.done:
	case t.sent == nil:
		t.sent = &Transcript{Statements: []Statement{s}}
	case len(t.sent.Statements) < maxStatements:
		t.sent.Statements = append(t.sent.Statements, s)
	default:
		t.sent.Omitted++
	}
}

// take ends the collection. It returns nil if nothing was sent.
func (t *transcriber) take() *Transcript {
	t.mu.Lock()
	defer t.mu.Unlock()
	sent := t.sent
	t.sent, t.done = nil, true
	return sent
}

// beginTranscript lets the runner find the statements of the operation that a worker starts.
func (cn *connector) beginTranscript(ctx context.Context, s *slot) {
	if c, ok := ctx.(*opContext); ok && cn.opts.Transcript != nil {
		s.transcriber.Store(&c.transcriber)
	}
}

// endTranscript reports the statements of a slot's latest operation, unless it has done so before.
func (cn *connector) endTranscript(s *slot) {
	if t := s.transcriber.Load(); t != nil {
		cn.passTranscript(t, s.id, s.sent.Key, int(s.sent.Node))
	}
}

// transcribeRead returns the context for a final read, and a function to call after the read.
func (cn *connector) transcribeRead(ctx context.Context, key int32, node int) (context.Context, func()) {
	if cn.opts.Transcript == nil || cn.world.Cooperative() {
		return ctx, func() {}
	}
	t := new(transcriber)
	return context.WithValue(ctx, transcriptKey{}, t), func() { cn.passTranscript(t, -1, key, node) }
}

func (cn *connector) passTranscript(t *transcriber, op int, key int32, node int) {
	if sent := t.take(); sent != nil {
		sent.Op, sent.Key, sent.Node = op, key, node
		cn.opts.Transcript(*sent)
	}
}
