package exchange

import (
	"errors"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// element returns the argument of a remove.
func (b *builder) element(d foreign.Datum) (history.Value, error) {
	if d.IsNil() {
		return history.Nil, errors.New("a removal from a set has no value: record its element; to remove a key, use a delete")
	}
	return b.written(d)
}

// settleDeletes restarts the import if the deletes of the file remove elements from sets. They do if they have
// arguments, and all other changes are adds and removes. A delete of a register or of siblings may have an argument too.
func (b *builder) settleDeletes() (line int, err error) {
	if !b.deletesValue {
		return 0, nil
	}

	adds := false
	for i := range b.h.Ops {
		f := b.h.Ops[i].F
		if f != history.Add && f != history.Remove && f != history.Delete && !f.ReadOnly() {
			return 0, nil
		}
		adds = adds || f == history.Add
	}
	if !adds {
		return 0, nil
	}

	b.how.DeletesElements = true
	return 0, foreign.Again{How: b.how}
}
