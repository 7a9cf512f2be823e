package exchange

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

var functions = map[string]history.F{
	"read": history.Read, "get": history.Read, "r": history.Read, "final-read": history.Read,
	"write": history.Write, "put": history.Write, "w": history.Write,
	"cas": history.CAS, "delete": history.Delete, "append": history.Append, "txn": history.Transact,
	"acquire": history.Acquire, "release": history.Release,
	"add": history.Add, "remove": history.Remove, "read-all": history.ReadAll, "transfer": history.Transfer, "broadcast": history.Add,
	"enqueue": history.Enqueue, "dequeue": history.Dequeue, "push": history.Push, "pop": history.Pop,
	"send": history.Send, "poll": history.Poll, "generate": history.Generate, "raise": history.Raise,
}

// functionNames lists them for messages.
const functionNames = "read, write, cas, delete, append, get, put, txn, acquire, release, add, remove, read-all, transfer, " +
	"broadcast, enqueue, dequeue, drain, push, pop, send, poll, generate and raise"

// function returns what an event does: by the shape of its value if that is a
// transaction's, whatever the file calls it, else by its name. A write of an explicit nil is a delete.
func function(e *foreign.Event) (history.F, error) {
	if f := functions[e.F]; f == history.Transact || isTxn(e.Value) {
		e.F = cmp.Or(e.F, history.Transact.String())
		return history.Transact, nil
	}
	if e.F == "" {
		return 0, errors.New("the event has no function; :f must be a keyword like :read; " +
			"if a different field holds it, use --field NAME=f")
	}
	f, ok := functions[e.F]
	if !ok {
		return 0, fmt.Errorf("unknown function %q; use one of %s", foreign.Short(e.F), functionNames)
	}
	if f == history.Write && e.Value.Kind == foreign.KindNil {
		return history.Delete, nil
	}
	return f, nil
}

// known reports whether an event has the function of an operation.
func (b *builder) known(e *foreign.Event) bool {
	if b.h.Model != "" || !e.Whole.Get(ednModel).IsNil() {
		return e.Type == "invoke" || e.Type == "ok" || e.Type == "fail" || e.Type == "info" && e.Name != ""
	}
	return functions[e.F] != 0 || isTxn(e.Value) || isBatch(e) && e.Type != "info"
}

// returnsValue reports whether the function of an event has its result in place of an argument.
func (b *builder) returnsValue(e *foreign.Event) bool {
	f := functions[e.F]
	return b.h.Model == "" && (f.ReadOnly() || f.Removes() || f == history.Generate || e.F == "drain")
}
