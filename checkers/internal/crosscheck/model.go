package crosscheck

import (
	"github.com/anishathalye/porcupine"

	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// searchModel decides one key by its specification in package models.
func (k *keyed) searchModel(v view.View, b *budget) (verdict.Verdict, error) {
	worst := verdict.Held
	for _, part := range k.model.Parts(v) {
		steps, err := models.Prepare(k.History, part, k.model, k.opts)
		if err != nil {
			return verdict.Unknown, err
		}
		if worst = k.searchSteps(steps, b); worst != verdict.Held {
			break
		}
	}
	if err := k.model.Err(); err != nil {
		return verdict.Unknown, err
	}
	return worst, nil
}

// searchSteps first assumes that an insertion of unknown outcome did not happen unless some operation
// returned its element. An order that is found under this assumption is valid without it.
func (k *keyed) searchSteps(steps []models.Step, b *budget) verdict.Verdict {
	m := k.model
	s := spec[any, models.Step]{initial: m.Initial(k.opts), apply: m.Apply, equal: m.Equal, hash: m.Hash, size: m.Size}
	unseen := k.unseenElements(steps)
	var all, likely []porcupine.Operation
	for i := range steps {
		o := &k.Ops[steps[i].Op]
		if all = append(all, operation(o, &steps[i])); !mayInsert(o) || !unseen[o.Arg] {
			likely = append(likely, all[i])
		}
	}
	if len(likely) < len(all) && s.search(likely, b) == verdict.Held {
		return verdict.Held
	}
	return s.search(all, b)
}

func mayInsert(o *history.Op) bool {
	return o.Outcome == history.Info && (o.F == history.Add || o.F.Inserts())
}

// unseenElements returns the elements that may have been inserted, and that no operation returned.
func (k *keyed) unseenElements(steps []models.Step) map[history.Value]bool {
	unseen := map[history.Value]bool{}
	for i := range steps {
		if o := &k.Ops[steps[i].Op]; mayInsert(o) {
			unseen[o.Arg] = true
		}
	}
	for i := 0; i < len(steps) && len(unseen) > 0; i++ {
		switch o := &k.Ops[steps[i].Op]; {
		case o.F == history.ReadAll:
			list, _, _ := models.ListOf(k.History, o, k.opts) // Prepare has reported any error
			for _, v := range list {
				delete(unseen, v)
			}
		case o.F.Removes():
			delete(unseen, o.Out)
		}
	}
	return unseen
}
