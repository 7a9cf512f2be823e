package system

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// fewToBeSeen is the number of successful operations below which no write of a phase may have been
// read by chance.
const fewToBeSeen = 20

// unseen finds phases in which transactions or transfers had too little effect that anybody saw.
// To count ok operations is not enough for these: a store that forgets every write, or commits only
// what does not read, conserves money and keeps most isolation levels.
func unseen(h *history.History, opts TestedOptions) (why []string) {
	phases := phasesOf(h)
	served := make([]int64, 0, len(h.Ops))
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Served() {
			served = append(served, o.Call)
		}
	}
	ask := func(what string, calls []int64) {
		for _, q := range quotas(phases, min(opts.MinOK, minOK)) {
			if opts.MinOK == 0 && q.least == 1 && q.count(phases, served) < fewToBeSeen {
				continue
			}
			if n := q.count(phases, calls); n < q.least {
				why = append(why, fmt.Sprintf("reads saw only %s of %s, fewer than %d", textfmt.Plural(n, what), q.name(phases), q.least))
			}
		}
	}
	for _, f := range []history.F{history.Append, history.Write} {
		if calls, tried := seenWrites(h, f); tried {
			ask(f.String(), calls)
		}
	}
	if slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.F == history.Transfer }) {
		ask("transfer", seenTransfers(h))
	}
	return why
}

// seenWrites returns the call of each write or append f of a transaction that another one has read,
// and reports whether any transaction has an f.
func seenWrites(h *history.History, f history.F) (calls []int64, tried bool) {
	type version struct {
		key   int32
		value history.Value
	}
	unread := make(map[version]*history.Op)
	for i := range h.Ops {
		for _, m := range h.TxnOf(&h.Ops[i]) {
			if m.F == f {
				unread[version{m.Key, m.Value}], tried = &h.Ops[i], true
			}
		}
	}
	for i := 0; i < len(h.Ops) && len(unread) > 0; i++ {
		o := &h.Ops[i]
		for _, m := range h.TxnOf(o) {
			if o.Outcome != history.OK || !m.F.ReadOnly() {
				continue
			}
			values := m.List
			if m.F == history.Read {
				values = history.List{m.Value}
			}
			for _, v := range slices.Backward(values) {
				writer := unread[version{m.Key, v}]
				if writer == nil {
					break // who read it has read those before it
				}
				if writer != o {
					calls = append(calls, writer.Call)
					delete(unread, version{m.Key, v})
				}
			}
		}
	}
	return calls, tried
}

// seenTransfers returns the call of each read that found other balances than the one before it.
func seenTransfers(h *history.History) (calls []int64) {
	last := make(map[int32]history.List)
	for i := range h.Ops {
		o := &h.Ops[i]
		if o.F != history.ReadAll || o.Outcome != history.OK || o.Out < 0 || int64(o.Out) >= int64(len(h.Lists)) {
			continue
		}
		if before, read := last[o.Key]; read && !slices.Equal(before, h.Lists[o.Out]) {
			calls = append(calls, o.Call)
		}
		last[o.Key] = h.Lists[o.Out]
	}
	return calls
}
