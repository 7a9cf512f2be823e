package harness

import (
	"slices"
	"sync/atomic"
)

// ownership infers which nodes are not replicas of a key, for a system that does not report it; see [Test.Replicas].
type ownership struct {
	reported atomic.Bool // the system has set Replica.Elsewhere
	inferred atomic.Bool // the latest reading had more members than replicas, and reported is false
}

// infer marks a key as Elsewhere at the members that lack it, if n others may hold it. The row of an unread member is
// nil. A key that too few members hold stays unmarked, so its replicas differ.
func (o *ownership) infer(members [][]Replica, n int) {
	if n == 0 {
		return
	}
	var read [][]Replica
	for _, row := range members {
		if row != nil {
			read = append(read, row)
		}
		if slices.ContainsFunc(row, func(r Replica) bool { return r.Elsewhere }) {
			o.reported.Store(true)
		}
	}
	applies := len(members) > n && read != nil && !o.reported.Load()
	o.inferred.Store(applies)
	if !applies {
		return
	}
	unread := len(members) - len(read)
	for key := range read[0] {
		holders := 0
		for _, row := range read {
			if row[key].Present {
				holders++
			}
		}
		if holders == 0 || holders+unread < n {
			continue
		}
		for _, row := range read {
			row[key].Elsewhere = !row[key].Present
		}
	}
}
