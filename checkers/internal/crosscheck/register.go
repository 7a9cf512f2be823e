package crosscheck

import (
	"fmt"

	"github.com/anishathalye/porcupine"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// access is an operation on a register: conditions on its value, and a new value.
type access struct {
	equals, differs, stores optional
}

type optional struct {
	value history.Value
	set   bool
}

func some(v history.Value) optional { return optional{v, true} }

func applyAccess(v history.Value, a *access) (bool, history.Value) {
	legal := (!a.equals.set || v == a.equals.value) && (!a.differs.set || v != a.differs.value)
	if a.stores.set {
		v = a.stores.value
	}
	return legal, v
}

// accessOf interprets an operation. The zero access means that it had no effect and observed nothing.
func (k *keyed) accessOf(o *history.Op) (a access, err error) {
	switch {
	case o.F == history.Read:
		if o.Outcome == history.OK && (o.Out != history.Nil || k.opts.NilRead != verdict.NilAny) {
			a.equals = some(o.Out)
		}
	case o.F == history.Write:
		a.stores = some(o.Arg)
	case o.F == history.Delete:
		a.stores = some(history.Nil)
	case o.F != history.CAS || k.model.Name != verdict.ModelCASRegister:
		return a, fmt.Errorf("%s is not in the model %s", o.F, k.model.Name)
	case o.Outcome == history.Fail:
		if v, saw := o.Saw(); saw {
			a.equals = some(v)
		}
		compared := o.Out != history.Nil || k.opts.FailedCAS == verdict.ObserveFailedCAS
		if compared && k.opts.FailedCAS != verdict.SpuriousFailedCAS {
			a.differs = some(o.Arg)
		}
	default:
		a.equals, a.stores = some(o.Arg), some(o.Arg2)
	}
	if o.Outcome == history.Fail {
		a.stores = optional{}
	}
	return a, nil
}

// searchRegister decides one register. It omits the writes of unknown outcome whose value satisfies no
// condition: no linearization needs them, and each would double the search.
func (k *keyed) searchRegister(v view.View, b *budget) (verdict.Verdict, error) {
	accesses := make([]access, v.Len())
	needed, anyValue := map[history.Value]bool{}, false
	for i := range accesses {
		a, err := k.accessOf(v.At(i))
		if err != nil {
			return verdict.Unknown, err
		}
		if accesses[i] = a; a.equals.set {
			needed[a.equals.value] = true
		} else if a.differs.set {
			anyValue = true
		}
	}
	ops := make([]porcupine.Operation, 0, len(accesses))
	for i, a := range accesses {
		if o := v.At(i); a != (access{}) && (o.Outcome != history.Info || anyValue || needed[a.stores.value]) {
			ops = append(ops, operation(o, &accesses[i]))
		}
	}
	return spec[history.Value, access]{
		initial: k.opts.Begins(),
		apply:   applyAccess,
		equal:   func(a, b history.Value) bool { return a == b },
		hash:    func(v history.Value) uint64 { return uint64(v) },
		size:    func(*access, history.Value) uint64 { return 0 },
	}.search(ops, b), nil
}
