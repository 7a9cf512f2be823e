package nemesis

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// catchUp bounds the time from the healing of a fault to one that follows it.
const catchUp = 100 * time.Millisecond

// checkFollowers rejects an entry that follows a kind that the list lacks.
func checkFollowers(specs []Spec) error {
	for i, s := range specs {
		if s.orphan(specs[:i]) {
			return fmt.Errorf("%s has no fault to follow: list %s before it", s, s.When.After)
		}
	}
	return nil
}

// orphan reports whether s follows a kind that is not among the earlier entries.
func (s Spec) orphan(before []Spec) bool {
	return s.When.After != "" && !slices.ContainsFunc(before, func(other Spec) bool {
		return other.Kind == s.When.After && !other.When.Boot
	})
}

// follow places the episodes that begin while nodes catch up after the episodes l.out[from:], and recursively
// their own followers. Each lasts half as long as the episode that it follows.
func (l *plan) follow(from int) {
	for i := from; i < len(l.out); i++ {
		before := l.out[i]
		for spec, s := range l.specs {
			if spec <= before.spec || s.When.After != before.kind.Name {
				continue
			}
			p := l.blank(spec, rand.New(rand.NewPCG(before.rng.Uint64(), uint64(spec))))
			p.name, p.follows, p.first = fmt.Sprintf("%s-%d", before.name, spec), before.name, l.count(spec) == 0
			l.out[i].length = before.inForce() // the follower needs the nodes as soon as they restart
			p.at = before.at + before.inForce() + time.Duration(p.rng.Int64N(int64(catchUp)))
			if p.armed { // the first sites of the recovery count too
				p.at = before.at + before.inForce()
			}
			if p.length = before.length / 2; p.length > 0 && p.at+p.length <= l.length {
				l.persist(p)
			}
		}
	}
}
