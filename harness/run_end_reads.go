package harness

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// moreReads is the number of extra reads, at every member, of a key that still lacks an acknowledged write at the
// deadline. A weak store may read any single replica, and so miss the only one that has the write. With three replicas,
// the chance that all reads miss it is about 1 in 50,000.
const moreReads = 8

// mostFailures is the number of consecutive failed probes after which a member is skipped until the next sweep.
const mostFailures = 3

// firstPause bounds the time between the first two sweeps. Later pauses grow.
const firstPause = 250 * time.Millisecond

// finalReads has clients read back every key that was written. The load and the faults have ended by then. Keys that
// lack an acknowledged write, or that could not be read, are read again for as long as the replicas may take to agree,
// so that a lagging replica can catch up. Unless the replicas were inspected, so are keys on which the members differ,
// and every key is read at least twice: a write may still disappear when a node resynchronizes.
func (se *settler) finalReads(ctx context.Context, stopped int64, inspected bool) error {
	f := se.reader.begin(inspected)
	f.replicas = se.result.Replicas
	if len(f.probes) == 0 {
		return nil
	}
	if se.failFast.reads == nil {
		if err := f.untilComplete(ctx, stopped+int64(se.test.Settle), se.failFast); err != nil {
			return err
		}
	}
	if se.failFast.reads != nil { // later answers must not replace the evidence
		se.result.FinalReads = se.failFast.reads
		return nil
	}
	f.searchReplicas(ctx)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	for i, row := range f.rows[:len(f.members)] {
		if !anyUnanswered(row) {
			continue
		}
		se.failFast.skipped = "" // The reads were repeated until their bound after all.
		se.warn("some keys could not be read back at the end of the run: %v", f.failed[i])
		se.reader.hung = se.reader.hung || isTimeout(f.failed[i])
		if !slices.ContainsFunc(row, func(seen Replica) bool { return !seen.Elsewhere }) {
			f.rows[i] = nil
		}
	}
	se.result.FinalReads = f.rows
	f.keepTimes()
	return nil
}

func anyUnanswered(row []Replica) bool {
	return slices.ContainsFunc(row, func(seen Replica) bool { return seen.Unanswered })
}

// finalReader reads the written keys back through clients of its own.
type finalReader struct {
	*env
	roster   *roster
	crashes  *crashLog
	progress *progress
	conns    *connector

	from, to int64 // the times of the reads that became the result
	hung     bool  // see [Account.FinalReadsHung]
}

// finalRead is the state of [settler.finalReads].
type finalRead struct {
	*finalReader
	began     int64
	h         *history.History
	members   []int
	inspected bool
	replicas  [][]Replica // as in Result.Replicas
	probes    []*keyProbe
	rows      [][]Replica    // as in Result.FinalReads
	failed    []error        // by member: its latest error
	lacking   map[int32]bool // the result of missing; nil if rows may have changed since
}

// begin plans the reads for the history so far.
func (fr *finalReader) begin(inspected bool) *finalRead {
	f := &finalRead{finalReader: fr, began: fr.now(), h: fr.rec.History(), members: fr.roster.serving(), inspected: inspected}
	f.probes = probesOf(f.h, &fr.test.Workload)
	for range f.members {
		f.rows = append(f.rows, f.unreadRow())
	}
	f.failed = make([]error, len(f.members))
	return f
}

// keepTimes notes that these reads, which have just ended, become the result.
func (f *finalRead) keepTimes() {
	f.from = f.began
	f.to = f.now()
}

// once reads every key at every member. It returns nil if there is no key, or if reading would change one.
func (f *finalRead) once(ctx context.Context) [][]Replica {
	if len(f.probes) == 0 || slices.ContainsFunc(f.probes, (*keyProbe).changes) {
		return nil
	}
	f.sweep(ctx, func(int) []*keyProbe { return f.probes }, f.replace)
	return f.rows
}

func (f *finalRead) unreadRow() []Replica {
	return slices.Repeat([]Replica{{Elsewhere: true}}, len(f.keys()))
}

// untilComplete sweeps until no key is pending. After the time end it goes on only while sweeps
// get answers that earlier ones did not.
func (f *finalRead) untilComplete(ctx context.Context, end int64, early *failFast) error {
	pause := max(min(f.test.Settle/20, firstPause), time.Millisecond)
	for round, pending := 0, f.probes; ; round++ {
		before := f.answers()
		f.sweep(ctx, func(member int) []*keyProbe { return f.share(pending, member, round) }, f.replace)
		if err := errors.Join(ctx.Err(), f.lost()); err != nil {
			return err
		}
		left := time.Duration(end - f.now())
		if pending = f.pending(ctx, round); len(pending) == 0 || left <= 0 && round > 0 && f.answers() == before {
			return nil
		}
		if !slices.ContainsFunc(f.rows, anyUnanswered) && early.skips(WaitReads) {
			return nil
		}
		if round > 0 && left > 0 && early.ends(ctx, WaitReads, true) {
			return ctx.Err()
		}
		if err := f.world.Sleep(ctx, early.pause(max(min(pause, left), 0))); err != nil {
			return err
		}
		pause = min(2*pause, max(f.test.Settle/8, time.Millisecond))
		f.progress.reportIfDue()
	}
}

// share returns the probes of a member in a round. In the first round one member is enough for a
// key whose replicas agree, or that probing changes, provided that
// Options.Missing can decide whether its answer is complete. Later rounds begin at different keys,
// so that a few unreadable keys do not keep the others from being read.
func (f *finalRead) share(pending []*keyProbe, member, round int) (mine []*keyProbe) {
	if round > 0 {
		first := (round - 1) * mostFailures % len(pending)
		return slices.Concat(pending[first:], pending[:first])
	}
	for i, p := range pending {
		agreed := f.inspected && agreeOn(f.replicas, int(p.key))
		ofScript := int(p.key) >= len(f.test.Workload.Keys) // no load has read it since the faults
		oneSuffices := p.changes() || (agreed && !ofScript)
		if f.opts.Missing == nil || !oneSuffices || i%len(f.members) == member {
			mine = append(mine, p)
		}
	}
	return mine
}

// answers counts the pairs of member and key that have been read at least once.
func (f *finalRead) answers() (n int) {
	for _, row := range f.rows {
		for _, p := range f.probes {
			if !row[p.key].Elsewhere {
				n++
			}
		}
	}
	return n
}

// pending returns the probes that have to be repeated after a round.
func (f *finalRead) pending(ctx context.Context, round int) []*keyProbe {
	missing, lost := f.missing(), f.crashes.lostForGood(ctx)
	var awaited [][]Replica
	for i, node := range f.members {
		if !slices.Contains(lost, node) {
			awaited = append(awaited, f.rows[i])
		}
	}
	if awaited == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(f.probes), func(p *keyProbe) bool {
		unanswered := slices.ContainsFunc(awaited, func(row []Replica) bool { return row[p.key].Unanswered }) ||
			!slices.ContainsFunc(awaited, func(row []Replica) bool { return !row[p.key].Elsewhere }) && lost != nil
		unsettled := !f.inspected && !p.changes() && (round == 0 || !agreeOn(f.rows, int(p.key)))
		return !missing[p.key] && !unanswered && !unsettled
	})
}

// missing returns the keys whose answers so far lack an acknowledged write.
func (f *finalRead) missing() map[int32]bool {
	if f.lacking != nil {
		return f.lacking
	}
	keys := make(map[int32]bool)
	f.lacking = keys
	if f.opts.Missing != nil {
		for _, key := range f.opts.Missing(f.h, f.rows) {
			keys[key] = true
		}
		return keys
	}
	for _, p := range f.probes {
		keys[p.key] = !slices.ContainsFunc(f.rows, func(row []Replica) bool { return !row[p.key].Elsewhere && p.shownBy(&row[p.key]) })
	}
	return keys
}

// searchReplicas reads the keys that still lack a write some more times, at the members that
// answered for them. It keeps the answers that are new in further rows.
func (f *finalRead) searchReplicas(ctx context.Context) {
	for grown, n := true, 0; n < moreReads; n++ {
		if grown {
			missing := f.missing()
			f.probes = slices.DeleteFunc(f.probes, func(p *keyProbe) bool { return !missing[p.key] || p.changes() })
		}
		if len(f.probes) == 0 {
			return
		}
		others, before := make([][]Replica, len(f.members)), len(f.rows)
		f.sweep(ctx, func(member int) []*keyProbe {
			return slices.DeleteFunc(slices.Clone(f.probes), func(p *keyProbe) bool { return f.rows[member][p.key].Unanswered })
		}, func(member int, p *keyProbe, seen Replica, err error) {
			agrees := func(row []Replica) bool { return !row[p.key].Elsewhere && row[p.key].Agrees(&seen) }
			if err != nil || slices.ContainsFunc(f.rows, agrees) {
				return
			}
			if others[member] == nil {
				others[member] = f.unreadRow()
			}
			others[member][p.key] = seen
		})
		f.rows = append(f.rows, slices.DeleteFunc(others, func(row []Replica) bool { return row == nil })...)
		grown = len(f.rows) > before
	}
}

// replace stores the outcome of a probe as its member's latest answer. If probing changes the key, the values of all
// probes accumulate.
func (f *finalRead) replace(member int, p *keyProbe, seen Replica, err error) {
	at := &f.rows[member][p.key]
	if p.changes() && (err == nil || seen.Present) {
		taken := slices.Concat(at.Values, seen.Values)
		*at = Replica{Present: len(taken) > 0, Values: taken}
	} else if err == nil {
		*at = seen
	}
	if at.Unanswered = err != nil; err != nil {
		f.failed[member] = err
	}
}

// sweep performs probes at all members at the same time, and passes each outcome to keep.
func (f *finalRead) sweep(
	ctx context.Context,
	of func(member int) []*keyProbe,
	keep func(member int, p *keyProbe, seen Replica, err error),
) {
	f.lacking = nil
	_ = f.world.All(ctx, len(f.members), func(ctx context.Context, member int) error { // errors are passed to keep
		b := f.newProber(f.members[member])
		defer b.close()
		var err error
		failures := 0
		for _, p := range of(member) {
			var seen Replica
			if failures < mostFailures {
				ctx, transcribed := f.conns.transcribeRead(ctx, p.key, f.members[member])
				seen, err = b.perform(ctx, p)
				transcribed()
				if err != nil {
					err = fmt.Errorf("key %q at node %d: %w", f.keys()[p.key], f.members[member], err)
					failures++
					b.close()
				} else {
					failures = 0
				}
			}
			keep(member, p, seen, err)
		}
		return nil
	})
}

func isTimeout(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
}
