package harness

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// OpOptions say how a client performs one operation. They do not change its meaning, so histories do not store them.
type OpOptions struct {
	// Size is the length in bytes to which a write pads its value; see [OpOptions.Pad] and [LargeValues].
	Size int `json:"size,omitempty"`
	// Modes has a value for each of [Test.Modes].
	Modes map[string]string `json:"modes,omitempty"`
}

// Pad appends spaces to a value until it has Size bytes. The clients of package kv pad their writes too, and ignore
// the spaces when they read.
func (o OpOptions) Pad(value string) string {
	return value + strings.Repeat(" ", max(0, o.Size-len(value)))
}

type opOptionsKey struct{}

// OpOptionsOf returns the options of the operation that ctx belongs to.
func OpOptionsOf(ctx context.Context) OpOptions {
	o, _ := ctx.Value(opOptionsKey{}).(OpOptions)
	return o
}

// WithOpOptions returns the context for an operation with these options, or ctx if they are empty.
func WithOpOptions(ctx context.Context, o OpOptions) context.Context {
	if o.Size == 0 && len(o.Modes) == 0 {
		return ctx
	}
	return withValue(ctx, opOptionsKey{}, o)
}

// A SizeLimited is a [System] that declares the largest value that it accepts.
type SizeLimited interface {
	// MaxValueSize returns that size in bytes, or 0 if it is unknown. It leaves room for the key and for the
	// overhead of a request.
	MaxValueSize() int
}

// LargeValues makes a few writes approach a size limit. The first write of the run has exactly that size. The
// others have at least half of it, and are spread over the fault phase. Only [history.Write] is affected, and the
// workload must not compare values, as a compare-and-set does.
type LargeValues struct {
	Count int // of writes
	Limit int // in bytes
}

// largeAttempts bounds the attempts per large write, which is repeated if it failed or none has succeeded.
const largeAttempts = 3

// largeWrites counts the writes of Test.Large by outcome.
type largeWrites struct{ invoked, failed, ok int }

// streamOptions is the random stream of [OpOptions], which differs from those of the generators.
const streamOptions = 1 << 40

// drawOptions returns the options of the operation that is being invoked.
func (l *load) drawOptions(f history.F, now int64) (o OpOptions) {
	t := &l.test
	if t.Large.Count == 0 && len(t.Modes) == 0 {
		return o
	}
	rand := l.genContext(now).Rand(streamOptions)
	o.Modes = make(map[string]string, len(t.Modes))
	for _, name := range slices.Sorted(maps.Keys(t.Modes)) {
		if values := t.Modes[name]; len(values) > 0 {
			o.Modes[name] = values[rand.IntN(len(values))]
		}
	}
	if f == history.Write {
		o.Size = l.drawSize(now, &rand)
	}
	return o
}

// drawSize returns the size of the next write if a large one is due, and otherwise 0.
func (l *load) drawSize(now int64, rand *gen.Rand) int {
	t, n := &l.test, l.large.invoked-l.large.failed
	if n >= t.Large.Count || l.large.invoked >= largeAttempts*t.Large.Count {
		return 0
	}
	due, size := time.Duration(0), t.Large.Limit
	if n > 0 {
		due, size = t.Before+t.During*time.Duration(n)/time.Duration(t.Large.Count), size-rand.IntN(size/2+1)
	}
	if now < int64(due) {
		return 0
	}
	l.large.invoked++
	return size
}

func (l *largeWrites) completed(s *slot) {
	switch {
	case s.options.Size == 0:
	case s.op.Outcome == history.OK:
		l.ok++
	case s.op.Outcome == history.Fail, l.ok == 0:
		l.failed++
	}
}

// checkLargeWrites warns if the size limit was not tested.
func (l *load) checkLargeWrites() {
	if l.test.Large.Count > 0 && l.large.ok == 0 {
		l.warn("no large value was acknowledged (%d sent): check that the system accepts %d bytes within --op-timeout",
			l.large.invoked, l.test.Large.Limit)
	}
}
