package history

import (
	"fmt"
	"io"
	"math"
	"slices"
	"sync"
)

const defaultChunkSize = 64 << 10 // bytes

// Recorder records a run: operations, faults and phases as they happen. It is
// the only way a run writes a history, and safe for concurrent use.
//
// It keeps the encoded events of the file format in memory (about 20 bytes an
// operation) and, if it was given a writer, writes them there a chunk at a
// time. A crash loses at most the chunk since the last [Recorder.Flush].
//
// Misuse, for example completing an operation twice, is not recorded. The first
// such error, or the first error of the writer, is what Flush and Close return.
type Recorder struct {
	mu        sync.Mutex
	w         io.Writer
	chunkSize int
	writeOnly bool
	enc       encoder
	chunks    []chunk
	offset    int64 // where the next chunk begins in the file
	open      map[int]openOp
	keys      map[string]int32
	texts     map[string]Value
	errors    map[string]uint16
	tables    History // the tables and faults so far, to validate against
	numbers   bool    // the values so far are numbers
	removes   bool    // a remove has been recorded
	counts    Counts
	latest    int64 // the greatest time seen
	closed    bool
	werr, err error
	history   *History
}

// openOp is what the recorder must know of an operation in flight.
type openOp struct {
	call int64
	f    F
}

// Option changes a recorder.
type Option func(*Recorder)

// ChunkSize makes the recorder write after about so many bytes instead of
// 64 KiB.
func ChunkSize(bytes int) Option {
	return func(r *Recorder) { r.chunkSize = max(1, bytes) }
}

// WriteOnly makes the recorder discard each chunk after writing it. Its History is then empty, so read the file
// instead.
func WriteOnly() Option {
	return func(r *Recorder) { r.writeOnly = true }
}

// NewRecorder starts a recording. With a writer the recording is written there
// in the file format; nil keeps it in memory only. The recorder does not close
// the writer.
func NewRecorder(w io.Writer, opts ...Option) *Recorder {
	r := &Recorder{
		w:         w,
		chunkSize: defaultChunkSize,
		offset:    int64(headerSize),
		open:      make(map[int]openOp),
		keys:      make(map[string]int32),
		texts:     make(map[string]Value),
		errors:    make(map[string]uint16),
		tables:    History{Errors: []string{""}},
	}
	for _, o := range opts {
		o(r)
	}
	if w != nil {
		_, r.werr = w.Write(appendHeader(nil, timedVersion))
	}
	return r
}

// SetKeys names the keys 0, 1, … of the operations. Names are added in order;
// one that is there already keeps its index.
func (r *Recorder) SetKeys(names []string) {
	for _, n := range names {
		r.Key(n)
	}
}

// Key returns the index of a key's name, and adds it if it is new.
func (r *Recorder) Key(name string) int32 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if k, ok := r.keys[name]; ok {
		return k
	}
	if !r.writable("key", name) {
		return -1
	}
	k := int32(len(r.tables.Keys))
	r.keys[name] = k
	r.tables.Keys = append(r.tables.Keys, name)
	r.enc.key(name)
	r.spill()
	return k
}

// Text returns the value that stands for a text, and adds it if it is new.
func (r *Recorder) Text(s string) Value {
	r.mu.Lock()
	defer r.mu.Unlock()
	if v, ok := r.texts[s]; ok {
		return v
	}
	if !r.writable("text", s) {
		return Nil
	}
	if r.numbers {
		r.misuse("%v", errMixed)
		return Nil
	}
	v := Value(len(r.tables.Texts))
	r.texts[s] = v
	r.tables.Texts = append(r.tables.Texts, s)
	r.enc.text(s)
	r.spill()
	return v
}

// Txn returns the value that stands for a transaction.
func (r *Recorder) Txn(t Txn) Value {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.writable("transaction", "") {
		return Nil
	}
	if err := r.tables.validTxn(t); err != nil {
		r.misuse("transaction: %v", err)
		return Nil
	}
	r.numbers = r.numbers || len(r.tables.Texts) == 0 && t.numeric()
	r.tables.unkeptTxns++
	r.enc.txn(t)
	r.spill()
	return Value(r.tables.unkeptTxns - 1)
}

// List returns the value that stands for a list of values. The list must not
// change any more.
func (r *Recorder) List(l List) Value {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.writable("list", "") {
		return Nil
	}
	if err := r.tables.validList(l); err != nil {
		r.misuse("list: %v", err)
		return Nil
	}
	r.numbers = r.numbers || len(r.tables.Texts) == 0 && l.numeric()
	r.tables.Lists = append(r.tables.Lists, nil)
	r.enc.list(l)
	r.spill()
	return Value(len(r.tables.Lists) - 1)
}

// Invoke records that an operation begins, and returns the id to complete it
// with. It takes Call, Process, Key, Node, F and the arguments from op.
// The id is -1 for an operation that cannot be recorded.
func (r *Recorder) Invoke(op Op) (id int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.writable("operation", "") {
		return -1
	}
	op.Return, op.Out, op.Outcome, op.Err = Never, Nil, Info, 0
	if err := r.tables.validInvoke(&op); err != nil {
		r.misuse("client %d invokes %v: %v", op.Process, op.F, err)
		return -1
	}
	if op.F == Remove && !r.removes {
		r.removes = true
		r.rewriteHeader(removeVersion)
	}
	id = r.enc.next
	r.enc.invoke(&op)
	r.open[id] = openOp{call: op.Call, f: op.F}
	r.numbers = r.numbers || r.tables.numeric(&op)
	r.counts.Invoked++
	r.latest = max(r.latest, op.Call)
	r.spill()
	return id
}

// Served records which node carries out an operation in flight; see [Op.ServedBy].
func (r *Recorder) Served(id, node int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.writable("server", "") {
		return
	}
	if _, ok := r.open[id]; !ok || node < 0 || node >= math.MaxInt16 {
		r.misuse("operation %d, served by node %d: the operation is not in flight, or the node does not exist", id, node)
		return
	}
	r.enc.served(id, node)
	r.spill()
}

// Complete records how an operation ended: at the time at (nanoseconds), with
// the output, if its function has one and it ended so that there is one (a
// read of any kind or a transaction that is ok, a compare-and-set that failed), and the
// error text, "" for none. Of more than 65,534 different error texts the rest
// are recorded as one.
func (r *Recorder) Complete(id int, out Value, outcome Outcome, at int64, err string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.writable("completion", err) {
		return
	}
	o, ok := r.open[id]
	if !ok {
		r.misuse("completion of operation %d, which is not in flight", id)
		return
	}
	done := Op{F: o.f, Call: o.call, Return: at, Out: out, Outcome: outcome}
	if !hasOut(o.f, outcome) && !done.marked() {
		done.Out = Nil
	}
	if err := r.tables.validComplete(&done); err != nil {
		r.misuse("operation %d: %v", id, err)
		return
	}
	r.numbers = r.numbers || r.tables.numeric(&done)
	delete(r.open, id)
	r.enc.complete(id, done.Out, outcome, at, r.errorIndex(err))
	switch outcome {
	case OK:
		r.counts.OK++
	case Fail:
		r.counts.Fail++
	default:
		r.counts.Info++
	}
	if at != Never {
		r.latest = max(r.latest, at)
	}
	r.spill()
}

// manyErrors replaces the error texts beyond the range of Op.Err.
const manyErrors = "(one more error than a history can tell apart)"

// AddError returns the index of an error text in Errors, and adds it if it is new. Known has
// the indices of those that were added before. More texts than [Op.Err] can number share the
// last index.
func (h *History) AddError(known map[string]uint16, s string) (index uint16, added bool) {
	if s == "" {
		return 0, false
	}
	if i, ok := known[s]; ok {
		return i, false
	}
	n := len(h.Errors)
	if n > math.MaxUint16 {
		return math.MaxUint16, false
	}
	if n == math.MaxUint16 {
		s = manyErrors
	}
	known[s] = uint16(n)
	h.Errors = append(h.Errors, s)
	return uint16(n), true
}

func (r *Recorder) errorIndex(s string) uint16 {
	n, added := r.tables.AddError(r.errors, s)
	if added {
		r.enc.error(r.tables.Errors[n])
	}
	return n
}

// FaultStart records that applying a fault begins, and returns its ID. It takes Kind,
// Detail, Nodes, Partition, Impaired and Start from f.
func (r *Recorder) FaultStart(f Fault) (id int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.writable("fault", f.Kind+f.Detail) {
		return -1
	}
	id = len(r.tables.Faults)
	f = Fault{
		ID: id, Kind: f.Kind, Detail: f.Detail, Nodes: f.Nodes,
		Partition: f.Partition, Impaired: f.Impaired, Start: f.Start, End: Never,
	}
	r.tables.Faults = append(r.tables.Faults, f)
	r.enc.fault(id, &f)
	r.latest = max(r.latest, f.Start)
	r.spill()
	return id
}

// FaultEffect records what was observed of a fault's taking effect.
func (r *Recorder) FaultEffect(id int, p Proof) {
	r.proof(id, p, func() { r.enc.effect(id, p) })
}

// FaultInForce records what was observed of a fault just before it was healed.
func (r *Recorder) FaultInForce(id int, p Proof) {
	r.proof(id, p, func() { r.enc.inForce(id, p) })
}

// FaultRecovery records that a fault was healed completely at the time end, and
// what was observed of that.
func (r *Recorder) FaultRecovery(id int, p Proof, end int64) {
	r.proof(id, p, func() {
		r.tables.Faults[id].End = end
		r.enc.recovery(id, p, end)
		if end != Never {
			r.latest = max(r.latest, end)
		}
	})
}

func (r *Recorder) proof(id int, p Proof, record func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.writable("proof", p.Evidence) {
		return
	}
	if id < 0 || id >= len(r.tables.Faults) {
		r.misuse("evidence for fault %d, which was not started", id)
		return
	}
	record()
	r.latest = max(r.latest, p.At)
	r.spill()
}

// Phase records that a phase begins, which ends the one before.
func (r *Recorder) Phase(name string, at int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.writable("phase", name) {
		return
	}
	if n := len(r.tables.Phases); n > 0 && at < r.tables.Phases[n-1].Start {
		r.misuse("phase %q starts before phase %q", name, r.tables.Phases[n-1].Name)
		return
	}
	r.tables.Phases = append(r.tables.Phases, Phase{Name: name, Start: at})
	r.counts.Phase = name
	r.enc.phase(name, at)
	r.latest = max(r.latest, at)
	r.spill()
}

// Counts is the progress of a recording.
type Counts struct {
	Invoked, OK, Fail, Info int
	// Phase is the current one, "" before the first.
	Phase string
	// InForce are the faults that were started and not healed, as
	// "kind detail".
	InForce []string
}

// Counts returns the progress of the recording.
func (r *Recorder) Counts() Counts {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.counts
	for i := range r.tables.Faults {
		if f := &r.tables.Faults[i]; f.End == Never {
			c.InForce = append(c.InForce, f.Kind+" "+f.Detail)
		}
	}
	return c
}

// Flush writes what was recorded so far, so that a crash of this process does
// not lose it. Its error is the first one of the recording.
func (r *Recorder) Flush() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.seal()
	return r.firstError()
}

// Close ends the recording, and its last phase, at the given time (nanoseconds)
// and flushes it. Operations still in flight stay Info without return. Its
// error is the first one of the recording.
func (r *Recorder) Close(at int64) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.close(at)
	return r.firstError()
}

func (r *Recorder) close(at int64) {
	if r.closed {
		return
	}
	if n := len(r.tables.Phases); n > 0 && at < r.tables.Phases[n-1].Start {
		r.misuse("the recording closes before its last phase starts")
		at = r.latest
	}
	r.enc.end(at)
	r.seal()
	r.closed = true
}

// History returns the recorded history, the same one every time. It ends the
// recording, at the time of its last event, if Close did not.
func (r *Recorder) History() *History {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.history == nil && r.writeOnly {
		r.close(r.latest)
		r.history = &History{}
	}
	if r.history == nil {
		r.close(r.latest)
		r.history = assemble(r.chunks, nil, r.offset)
		// Release the tables, of which the history has its own copies.
		r.chunks, r.texts, r.tables.Texts, r.tables.Txns, r.tables.Lists = nil, nil, nil, nil, nil
	}
	return r.history
}

// SoFar returns a copy of what has been recorded, as a history that is cut off: operations in
// flight are Info. The recording goes on.
func (r *Recorder) SoFar() *History {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.seal()
	return assemble(slices.Clone(r.chunks), nil, r.offset)
}

func (r *Recorder) firstError() error {
	if r.werr != nil {
		return fmt.Errorf("the history file is incomplete: %w", r.werr)
	}
	if r.err != nil {
		return fmt.Errorf("history recorder: %w", r.err)
	}
	return nil
}

// writable reports whether an event with this text can be recorded, and notes a misuse if not.
func (r *Recorder) writable(what, text string) bool {
	if r.closed {
		r.misuse("%s after the end of the recording", what)
		return false
	}
	if len(text) > maxText {
		r.misuse("%s of %d bytes; the limit is %d", what, len(text), maxText)
		return false
	}
	return true
}

func (r *Recorder) misuse(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf(format, args...)
	}
}

func (r *Recorder) spill() {
	if len(r.enc.buf) >= r.chunkSize {
		r.seal()
	}
}

// rewriteHeader changes the version of the file, so that earlier releases ask for an upgrade. A writer that cannot seek,
// such as a pipe, keeps its version. This release still reads such a file, and earlier ones report it as truncated.
func (r *Recorder) rewriteHeader(version uint32) {
	file, ok := r.w.(interface {
		io.Seeker
		io.WriterAt
	})
	if !ok || r.werr != nil {
		return
	}
	if end, err := file.Seek(0, io.SeekCurrent); err == nil {
		_, _ = file.WriteAt(appendHeader(nil, version), end-r.offset)
	}
}

// seal ends the open chunk, keeps it and writes it. After an error nothing more
// is written: a gap would make the rest useless.
func (r *Recorder) seal() {
	if len(r.enc.buf) == 0 {
		return
	}
	c := r.enc.seal()
	c.offset = r.offset
	r.offset += chunkHeaderSize + int64(len(c.payload))
	if !r.writeOnly {
		r.chunks = append(r.chunks, c)
	}
	if r.w != nil && r.werr == nil {
		r.werr = c.writeTo(r.w)
	}
}
