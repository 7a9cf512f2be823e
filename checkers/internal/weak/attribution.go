package weak

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
)

// An attribution returns the sources that a check may assume for the read at a place.
type attribution func(place int32) sources

// An attributor chooses the attribution of a register.
type attributor func(*register) attribution

// decide checks a claim that holds if each read can be given one source so that no rule is violated, and
// for which trying all choices would take exponential time. check must report only what is a violation
// whichever of the attributed sources each read observed, and must be exact if each read has one.
//
// The claim is broken if the check fails with all sources, holds if it passes with one source per read,
// and is otherwise unknown.
func (x *registerIndex) decide(check func(attributor) verdict.Result) verdict.Result {
	repeats := slices.ContainsFunc(x.keys, func(r register) bool { return r.repeats() })
	if !repeats {
		return check(allSources)
	}
	likely := check(currentSource)
	if likely.Verdict != verdict.Broken {
		return likely
	}
	certain := check(allSources)
	if certain.Verdict == verdict.Broken {
		return certain
	}
	if other := check(newestSource); other.Verdict == verdict.Held {
		return other
	}
	return verdict.Result{
		Claim: certain.Claim, Key: -1, Code: code.NoEvidence, Checked: certain.Checked,
		Reason: "the verdict depends on which of several equal writes or deletes the reads observed: " +
			"use unique values; with the most likely ones, " + likely.Reason,
	}
}

func allSources(r *register) attribution { return r.sources }

// newestSource attributes each read to the source that ended last.
func newestSource(r *register) attribution {
	chosen := make([]write, r.Len())
	for i := range r.places() {
		if from := r.sources(i); len(from) > 0 {
			chosen[i] = from.newest().alone()
		}
	}
	return r.attributedTo(chosen)
}

// currentSource attributes each read to its first source that is not older than anything that a preceding
// operation wrote or read, or else to the newest. In a linearizable history, this satisfies every session
// guarantee.
func currentSource(r *register) attribution {
	if !r.repeats() {
		return r.sources
	}
	chosen := make([]write, r.Len())
	// floors[i] is the latest call of a write that was written or read by the operations which precede
	// operation i, but not operation i-1.
	floors := slices.Repeat([]int64{view.Beginning}, r.Len()+1)
	sessionFloors := slices.Repeat([]int64{view.Beginning}, r.sessions)
	floor := int64(view.Beginning)
	for i := range r.places() {
		floor = max(floor, floors[i])
		own := &sessionFloors[r.session(i)]
		from := r.sources(i)
		switch {
		case len(from) > 0:
			chosen[i] = from.newest().alone()
			if k := from.firstSince(max(floor, *own)); k < len(from) {
				chosen[i] = from[k].alone()
			}
			*own = max(*own, chosen[i].call)
		case r.acknowledged(i):
			*own = max(*own, r.op(i).Call)
		default:
			continue
		}
		next := r.firstFollowing(i)
		floors[next] = max(floors[next], *own)
	}
	return r.attributedTo(chosen)
}

// firstFollowing returns the first place whose operation was called after the one at a place returned. It
// skips only the operations that overlap.
func (r *register) firstFollowing(place int32) int32 {
	end := r.op(place).Return
	for place < r.places() && r.op(place).Call <= end {
		place++
	}
	return place
}

// alone returns a copy of a write that can be a read's only source.
func (w *write) alone() write { return write{call: w.call, end: w.end, place: w.place} }

func (r *register) attributedTo(chosen []write) attribution {
	return func(place int32) sources {
		if r.accesses[place].sources == 0 {
			return nil
		}
		return chosen[place : place+1]
	}
}

// writers records, by the place of a write, whether its session made all earlier writes of its value.
type writers []bool

func (r *register) soleWriters() writers {
	if !r.repeats() {
		return nil
	}
	sole := make(writers, r.Len())
	for number := initially + 1; int(number) < len(r.values); number++ {
		same := r.of(number)
		for k := 0; k < len(same) && r.session(same[k].place) == r.session(same[0].place); k++ {
			sole[same[k].place] = true
		}
	}
	return sole
}

// sole reports whether one session wrote all of a read's sources.
func (w writers) sole(from sources) bool {
	if len(from) == 1 {
		return !from[0].initial()
	}
	return w[from[len(from)-1].place]
}
