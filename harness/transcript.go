package harness

import (
	"context"
	"sync"
)

// A Statement is one request that a client sent for an operation.
type Statement struct {
	Node int    `json:"node"` // that received it
	Text string `json:"text"`
	Args []any  `json:"args,omitempty"` // bound parameters
}

// A Transcript lists the statements of one operation or final read; see [Options.Transcript].
type Transcript struct {
	// Op is the index of the operation in History.Ops, or -1 for a final read.
	Op int
	// Key is the index of the key, and Node is the node that the client was opened for.
	Key  int32
	Node int
	// Statements are in the order of sending. Omitted counts later ones that exceeded the limit.
	Statements []Statement
	Omitted    int
}

// maxStatements bounds the statements of one transcript.
const maxStatements = 256

// Sent records that a client is sending a statement for the operation that ctx belongs to. The
// report of a violation shows the statements of its operations. Do not record credentials, and do
// not modify args afterwards.
//
// Sent is safe for concurrent use. It does nothing after the operation has completed, outside an
// operation, and in a simulated world.
func Sent(ctx context.Context, node int, text string, args ...any) {
	if t, ok := ctx.Value(transcriptKey{}).(*transcriber); ok {
		t.add(Statement{node, text, args})
	}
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
