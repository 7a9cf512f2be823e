package weak

import (
	"sort"

	"github.com/assay-chaos/assay/harness/history"
)

// overwrite is a write that makes the writes that precede it obsolete from some time on.
type overwrite struct {
	call, since int64
	place       int32
}

// overwrites finds the first write that made another one obsolete. It is ordered by call, and the other
// fields of an element describe the earliest overwrite from that element on.
type overwrites []overwrite

// newOverwrites takes ownership of all.
func newOverwrites(all []overwrite) overwrites {
	sortByTime(all, func(w overwrite) int64 { return w.call })
	for i := len(all) - 2; i >= 0; i-- {
		if next := all[i+1]; next.since < all[i].since {
			all[i].since, all[i].place = next.since, next.place
		}
	}
	return all
}

// of returns the place of the write that first made w obsolete, and since when. If there is none, since is
// history.Never.
func (s overwrites) of(w *write) (place int32, since int64) {
	i := s.calledBy(w.end)
	if i == len(s) {
		return none, history.Never
	}
	return s[i].place, s[i].since
}

// calledBy counts the overwrites that were called no later than t.
func (s overwrites) calledBy(t int64) int {
	return sort.Search(len(s), func(i int) bool { return s[i].call > t })
}

// overwriteCursor needs no search for times that mostly ascend.
type overwriteCursor struct {
	all      overwrites
	inEffect int
}

// obsolete reports whether a write was obsolete before a time.
func (c *overwriteCursor) obsolete(w *write, t int64) bool {
	for c.inEffect < len(c.all) && c.all[c.inEffect].since < t {
		c.inEffect++
	}
	for c.inEffect > 0 && c.all[c.inEffect-1].since >= t {
		c.inEffect--
	}
	return c.inEffect > 0 && c.all[c.inEffect-1].call > w.end
}

// acknowledgements lists the acknowledged writes of a register, each in effect since it returned.
func (r *register) acknowledgements() []overwrite {
	all := make([]overwrite, 0, len(r.writes))
	for i := range r.places() {
		if r.acknowledged(i) {
			all = append(all, overwrite{call: r.op(i).Call, since: r.op(i).Return, place: i})
		}
	}
	return all
}
