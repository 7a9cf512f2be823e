package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// env is what all parts of a run share: the test, the world, the recorder and the history's clock.
type env struct {
	test    Test
	world   World
	opts    Options
	rec     *history.Recorder
	secrets redact.Secrets
	start   int64         // the world's time at the history's time 0
	steps   atomic.Uint64 // calls of clients and of the world; see [clients.watched]
	// keyNames are the workload's keys, and then those of a script. The list only grows.
	keyNames atomic.Pointer[[]string]

	warningsMu sync.Mutex // the tasks of faults warn too
	warnings   []string

	// Only the goroutine of Run, and a task that it awaits, may add to these.
	stalls       []Loss // of the harness itself
	inspectError string
}

func newEnv(t Test, w World, o Options) *env {
	e := &env{test: t, world: w, opts: o, rec: history.NewRecorder(o.Log), secrets: redact.New(o.Secrets)}
	e.test.Recovery = t.shortestRecovery()
	e.rec.SetModel(t.Workload.Model)
	e.rec.SetKeys(t.Workload.Keys)
	keys := slices.Clip(t.Workload.Keys)
	e.keyNames.Store(&keys)
	return e
}

// keys returns the names of the keys so far, indexed by Op.Key.
func (e *env) keys() []string { return *e.keyNames.Load() }

// addKey returns the index of a key, which may be new. Only the goroutine of Run may call it.
func (e *env) addKey(name string) int32 {
	key := e.rec.Key(name)
	if int(key) == len(e.keys()) {
		keys := append(e.keys(), name)
		e.keyNames.Store(&keys)
	}
	return key
}

// startClock sets the history's time to 0.
func (e *env) startClock() {
	e.start = e.world.Now()
	e.scheduleForks()
	if w, ok := e.world.(HistoryClock); ok {
		w.StartHistory(e.start)
	}
}

// now returns the current time on the history's clock.
func (e *env) now() int64 { return e.world.Now() - e.start }

func (e *env) sleepUntil(ctx context.Context, at int64) error {
	if d := at - e.now(); d > 0 {
		return e.world.Sleep(ctx, time.Duration(d))
	}
	return ctx.Err()
}

// warn adds a line to [Account.Warnings].
func (e *env) warn(format string, args ...any) {
	text := strings.ReplaceAll(fmt.Sprintf(format, args...), "\n", "; ") // errors.Join separates errors by newlines

	e.warningsMu.Lock()
	defer e.warningsMu.Unlock()
	e.warnings = append(e.warnings, text)
}

func (e *env) warningsSoFar() []string {
	e.warningsMu.Lock()
	defer e.warningsMu.Unlock()
	return slices.Clone(e.warnings)
}

// wholeContexts returns [Account.WholeContexts].
func (e *env) wholeContexts() bool {
	s, ok := e.world.System().(interface{ WholeContexts() bool })
	return ok && s.WholeContexts()
}

// clientWarning returns [Account.ClientWarning].
func (e *env) clientWarning() string {
	if s, ok := e.world.System().(interface{ ClientWarning() string }); ok {
		return s.ClientWarning()
	}
	return ""
}

// lost returns an error for the world's first fatal loss, or nil.
func (e *env) lost() error {
	for _, l := range e.world.Losses() {
		if l.Fatal {
			return fmt.Errorf("%w: %s", ErrWorldLost, l.What)
		}
	}
	return nil
}

// noteStall records a loss if the harness woke long after the time due, as on a suspended laptop. The system was not
// observed during the stall, and the leases of faults may have expired.
func (e *env) noteStall(due int64) {
	now := e.now()
	if late := time.Duration(now - due); late > max(2*time.Second, 2*e.test.OpTimeout) {
		e.stalls = append(e.stalls, Loss{At: now, What: "the harness itself stalled for " + textfmt.Span(late)})
	}
}

// startLimit bounds a step of a fault that may wait for nodes to start.
func (e *env) startLimit() time.Duration {
	if e.test.Brief {
		return max(e.opts.FaultTimeout, min(e.test.StartTimeout, e.test.RecoverWithin))
	}
	return max(e.opts.FaultTimeout, e.test.StartTimeout)
}

// step calls f, limited by Options.FaultTimeout.
func (e *env) step(ctx context.Context, f func(ctx context.Context) error) error {
	return e.stepWithin(ctx, e.opts.FaultTimeout, f)
}

func (e *env) stepWithin(ctx context.Context, limit time.Duration, f func(ctx context.Context) error) error {
	ctx, cancel := e.world.Timeout(ctx, limit)
	defer cancel()
	return guard("a task", func() error { return f(ctx) })
}

func (e *env) status(ctx context.Context, node int) (s Status, err error) {
	err = e.step(ctx, func(ctx context.Context) (err error) {
		s, err = e.world.Status(ctx, node)
		return err
	})
	return s, err
}

// proof converts the result of a verification step to a history.Proof. A failed verification does not end the run, but
// the checkers do not report a claim that depends on it as held.
func (e *env) proof(evidence string, err error) history.Proof {
	if err == nil && evidence == "" {
		err = errors.New("the fault does not say what was seen of it, which proves nothing")
	}
	if err != nil {
		if evidence != "" {
			err = errors.Join(err, errors.New(evidence))
		}
		evidence = e.errorText(err)
	}
	return history.Proof{OK: err == nil, At: e.now(), Evidence: e.secrets.Text(evidence)}
}

// reached reports whether a time of a [Cutoff] has come.
func (e *env) reached(cutoff time.Duration) bool { return cutoff > 0 && e.now() >= int64(cutoff) }

// errorText returns the text of an error for the history and the run manifest. Secrets are removed
// before the text is shortened, so that no part of one remains.
func (e *env) errorText(err error) string { return errorText(e.secrets.Error(err)) }

// errorText returns the text of err, truncated to bound the size of the history.
func errorText(err error) string {
	const limit = 300
	s := err.Error()
	if len(s) > limit {
		s = s[:limit] + " …"
	}
	return s
}

// scheduleForks passes the test's forks to the world. The history's clock must have started.
func (e *env) scheduleForks() {
	for _, f := range e.test.Forks {
		e.world.(Forker).Fork(e.start+int64(f.At), f.Seed)
	}
}
