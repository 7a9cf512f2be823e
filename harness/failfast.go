package harness

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// A Wait is one of the bounded waits at the end of a run; see [Account.CutShort].
type Wait string

// The waits, in the order in which they occur.
const (
	WaitRecovery Wait = "recovery" // for every node to serve, up to Test.RecoverWithin
	WaitReplicas Wait = "replicas" // for the replicas to converge, up to Test.Settle
	WaitReads    Wait = "reads"    // for the final reads to show every write, up to Test.Settle
)

// leastGrace is the shortest wait of a run that has failed. Most systems need no more, so their other claims are
// still decided.
const leastGrace = 2 * time.Second

// failFast ends the waits of a run that is certain to fail; see [Options.Failed]. It looks for a violation at most
// once in the recovery phase and once after it, and only if a wait outlasts a grace period.
type failFast struct {
	*env
	stopping *stopping
	reader   *finalReader

	due int64 // the time of the next check; history.Never if none is scheduled
	cut Wait  // the first wait that was ended
	// skipped is the first wait of Test.Unjudged whose condition was not met.
	skipped Wait
	// reads are the final reads that show the violation, or nil if it was certain without them.
	reads [][]Replica
}

// schedule plans the check for a wait that begins at the time from.
func (f *failFast) schedule(from int64) {
	if f.opts.Failed != nil {
		f.due = from + int64(max(leastGrace, f.test.length()/5))
	}
}

// pause shortens a pause so that it ends when the check is due.
func (f *failFast) pause(d time.Duration) time.Duration {
	return min(d, max(time.Duration(f.due-f.now()), 0))
}

// ends reports whether an unfinished wait should end now. mayRead allows reading the keys through clients, which
// could repair replicas that differ.
func (f *failFast) ends(ctx context.Context, w Wait, mayRead bool) bool {
	if f.cut == "" && f.now() >= f.due {
		f.due = history.Never
		if f.failed(ctx, w, mayRead) {
			f.cut = w
		}
	}
	return f.cut != ""
}

// skips reports whether an unfinished wait may end because no claim needs it.
func (f *failFast) skips(w Wait) bool {
	if f.test.judges(w) {
		return false
	}
	f.skipped = cmp.Or(f.skipped, w)
	return true
}

func (t *Test) judges(w Wait) bool { return !slices.Contains(t.Unjudged, w) }

func (f *failFast) failed(ctx context.Context, w Wait, mayRead bool) bool {
	recorded := f.rec.History
	if w == WaitRecovery { // the clients are still running
		recorded = f.rec.SoFar
	}
	h := recorded()
	if f.opts.Failed(h, nil, f.stopping.crashedInexcusably(ctx)) {
		return true
	}
	if !mayRead {
		return false
	}
	reads := f.reader.begin(false).once(ctx)
	if reads == nil || !f.opts.Failed(h, reads, false) {
		return false
	}
	f.reads = reads
	return true
}
