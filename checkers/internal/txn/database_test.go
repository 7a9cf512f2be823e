package txn

import (
	"math/rand/v2"
	"strconv"

	"github.com/assay-chaos/assay/harness/history"
)

// database makes histories of any length in constant memory, with the defaults of Elle's
// list-append workload: 1 to 4 micro-operations, half of them reads, on 10 keys at a time, each
// retired after 32 writes. Transactions take effect as they complete, so it is strictly
// serializable unless told otherwise.
type database struct {
	seed      uint64
	txns      int
	clients   int
	keys      int     // in use at a time
	registers int     // how many of these are no lists
	crashes   float64 // the share that fails, and the share of unknown outcome
	stale     float64 // the share of reads that miss the last writes
	wild      float64 // the share of reads that are wrong in any way
}

func elleLike(txns int) database { return database{txns: txns, clients: 10, keys: 10, crashes: 0.005} }

// stream is a source for CheckStream.
func (d database) stream(to history.Sink) (cut, err error) {
	const writesPerKey, remembered = 32, 1024
	rng := rand.New(rand.NewPCG(d.seed, 1))
	data := make([]history.List, min(remembered, d.keys+d.txns))
	stored := func(k int32) *history.List { return &data[int(k)%len(data)] }
	active, written, keys := make([]int32, d.keys), make([]history.Value, d.keys), int32(0)
	draw := func() history.Mop {
		slot := rng.IntN(d.keys)
		if written[slot] == 0 || written[slot] > writesPerKey {
			to.Key(keys, strconv.Itoa(int(keys)))
			active[slot], written[slot], *stored(keys) = keys, 1, (*stored(keys))[:0]
			keys++
		}
		get, put := history.ReadAll, history.Append
		if slot < d.registers {
			get, put = history.Read, history.Write
		}
		if rng.IntN(2) == 0 {
			return history.Mop{F: get, Key: active[slot], Value: history.Nil}
		}
		written[slot]++
		return history.Mop{F: put, Key: active[slot], Value: written[slot] - 1}
	}
	clients := make([]history.Event, d.clients)
	for c := range clients {
		clients[c].Done, clients[c].Op.Process = true, int32(c)
	}
	for now, n := int64(0), 0; n < d.txns && err == nil; now++ {
		e := &clients[rng.IntN(d.clients)]
		if e.Done = !e.Done; e.Done {
			e.Op.Return = now
			d.execute(rng, e, stored)
		} else {
			if e.Op.Outcome == history.Info {
				e.Op.Process += int32(d.clients)
			}
			e.ID, e.Op, e.Txn = n, history.Op{F: history.Transact, Call: now, Process: e.Op.Process}, e.Txn[:0]
			for range 1 + rng.IntN(4) {
				e.Txn = append(e.Txn, draw())
			}
			n++
		}
		err = to.Event(e)
	}
	return nil, err
}

func (d database) execute(rng *rand.Rand, e *history.Event, stored func(int32) *history.List) {
	switch p := rng.Float64(); {
	case p < d.crashes:
		e.Op.Outcome = history.Fail
		return
	case p < 1.5*d.crashes:
		return
	case p >= 2*d.crashes:
		e.Op.Outcome = history.OK
	}
	for i := range e.Txn {
		m, l := &e.Txn[i], stored(e.Txn[i].Key)
		if !m.F.ReadOnly() {
			*l = append(*l, m.Value)
			continue
		}
		seen := *l
		if p := rng.Float64(); p < d.stale {
			seen = seen[:rng.IntN(len(seen)+1)]
		} else if p < d.stale+d.wild {
			n := rng.IntN(len(seen) + 1)
			seen = append(seen[:n:n], history.Value(1+rng.IntN(len(seen)+2)))
		}
		if m.F == history.ReadAll {
			m.List = seen
		} else if len(seen) > 0 {
			m.Value = seen[len(seen)-1]
		}
	}
}

func (d database) record(r *history.Recorder) *history.Recorder {
	_, _ = d.stream(history.Sink{
		Key: func(_ int32, name string) { r.Key(name) },
		Event: func(e *history.Event) error {
			switch o := e.Op; {
			case !e.Done:
				o.Arg = r.Txn(e.Txn)
				r.Invoke(o)
			case o.Outcome == history.OK:
				r.Complete(e.ID, r.Txn(e.Txn), o.Outcome, o.Return, "")
			default:
				r.Complete(e.ID, history.Nil, o.Outcome, o.Return, "")
			}
			return nil
		},
	})
	return r
}

func (d database) history() *history.History { return d.record(history.NewRecorder(nil)).History() }

func (d database) watch(o *Online) (events int) {
	_, _ = d.stream(history.Sink{Key: func(int32, string) {}, Event: func(e *history.Event) error {
		if _, broken := o.Broken(); !broken {
			events++
			o.See(e)
		}
		return nil
	}})
	return events
}
