package agent

import (
	"cmp"
	"slices"
	"sort"
	"time"
)

// deliveries releases held packets at their times. With a timer for each, packets would lose their order.
// Its owner's lock guards it.
type deliveries struct {
	began   time.Time
	pending []delivery  // by time
	alarm   *time.Timer // for the first of them
}

// delivery is a packet or a copy that is late.
type delivery struct {
	at int64
	do func() error
}

// newDeliveries returns an empty schedule. It passes its work to locked, which must run it under the lock.
func newDeliveries(locked func(work func() error)) *deliveries {
	d := &deliveries{began: time.Now()}
	d.alarm = time.AfterFunc(time.Hour, func() { locked(d.deliverDue) })
	return d
}

func (d *deliveries) now() int64 { return int64(time.Since(d.began)) }

func (d *deliveries) deliverAt(at int64, do func() error) {
	i := sort.Search(len(d.pending), func(i int) bool { return d.pending[i].at > at })
	d.pending = slices.Insert(d.pending, i, delivery{at, do})
	if i == 0 {
		d.alarm.Reset(time.Duration(at - d.now()))
	}
}

func (d *deliveries) deliverDue() (err error) {
	for now := d.now(); len(d.pending) > 0; d.pending = d.pending[1:] {
		next := d.pending[0]
		if next.at > now {
			d.alarm.Reset(time.Duration(next.at - d.now()))
			break
		}
		err = cmp.Or(err, next.do())
	}
	return err
}
