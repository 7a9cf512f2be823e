package experiment

import (
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/valueform"
)

// storeInForms gives the keys of a workload some forms in turn. The keys from firstOnce on are written once.
func storeInForms(w *harness.Workload, forms []valueform.Form, firstOnce int) {
	for i := range w.Keys {
		w.Keys[i] += forms[i%len(forms)].Suffix()
	}
	w.Generator = emptyWrites{w.Generator, w.Keys, firstOnce}
}

// emptyWrites writes the empty value to the keys that have that form and are written once. Other keys do not get it,
// because a read could not tell two such writes apart.
type emptyWrites struct {
	load      gen.Generator
	keys      []string
	firstOnce int
}

func (g emptyWrites) Next(c gen.Context) (op gen.Op, state gen.State, _ gen.Generator) {
	op, state, g.load = g.load.Next(c)
	if op.F == history.Write && int(op.Key) >= g.firstOnce && valueform.Empty.Has(g.keys[op.Key]) {
		op.Arg = 0
	}
	return op, state, g
}

func (g emptyWrites) Update(c gen.Context, done gen.Completion) gen.Generator {
	g.load = g.load.Update(c, done)
	return g
}
