// Package crosscheck checks linearizability with Porcupine, either to confirm the result of package
// linear ([Checker.Compare]) or instead of it ([Checker.Decide]).
//
// A bug that both sides share would go unnoticed, so this package does not import linear. It splits the
// history by key itself, and has its own specification of registers. It shares the specifications of
// the other models, which linear's direct algorithms do not use, and [view.Ties] for equal timestamps.
package crosscheck

import (
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
)

// Checker configures one check by Porcupine.
type Checker struct {
	Options verdict.Options
	// Budget is the caller's limit. Its Deadline is observed, and its Time is not.
	Budget verdict.Budget
	// Sample restricts Compare to a sample of the keys, and to far fewer steps.
	Sample bool
	// First is the checker under test. Compare calls it for keys whose verdict the result does not state.
	First func(*history.History, view.View, *models.Model, verdict.Options, verdict.Budget) verdict.Verdict
}

// wholeHistory is the only key of a model whose operations span keys.
const wholeHistory = -1

// keyed is a history with the indices of each key's operations.
type keyed struct {
	*history.History
	model *models.Model
	opts  verdict.Options
	byKey map[int32][]int32
	// loose is the recorded history, if this one was retimed with precedences that may not be real.
	loose *keyed
}

// split groups the operations by key. Equal timestamps are concurrent.
func split(h *history.History, opts verdict.Options) (*keyed, error) {
	m, err := models.ModelFor(h, opts)
	if err != nil {
		return nil, err
	}
	if m.Builtin() == etcdreport.Model {
		return nil, fmt.Errorf("the checker porcupine does not support the model %s: use the checker assay", m.Name)
	}
	k := &keyed{History: h, model: m, opts: opts, byKey: map[int32][]int32{}}
	for i := range h.Ops {
		key := h.Ops[i].Key
		if !m.PerKey {
			key = wholeHistory
		}
		k.byKey[key] = append(k.byKey[key], int32(i))
	}
	return k, nil
}

// splitInProgramOrder is split with the operations of one process in order, even at equal timestamps.
func splitInProgramOrder(h *history.History, opts verdict.Options) (*keyed, error) {
	ties := view.TiesOf(h)
	if ties == nil {
		return split(h, opts)
	}
	k, err := split(ties.Tightened().History, opts)
	if err == nil && ties.Contested {
		k.loose, err = split(h, opts)
	}
	return k, err
}

func (k *keyed) keys() []int32 { return slices.Sorted(maps.Keys(k.byKey)) }

func (k *keyed) view(key int32) view.View { return view.View{Ops: k.Ops, Idx: k.byKey[key]} }

// count returns the number of keys that key stands for.
func (k *keyed) count(key int32) int {
	if key != wholeHistory {
		return 1
	}
	named := len(k.Keys)
	if slices.Contains(k.Keys, "") { // imported transactions are filed under a key without a name
		named--
	}
	return max(1, named)
}

func (k *keyed) name(key int32) string {
	if key == wholeHistory {
		return "the history"
	}
	return view.KeyText(k.History, key)
}

// decide returns Porcupine's verdict on a key. The error means that the model does not apply, or failed.
func (k *keyed) decide(key int32, b *budget) (verdict.Verdict, error) {
	if !b.admit(len(k.byKey[key])) {
		return verdict.Unknown, nil
	}
	search := k.searchModel
	if k.model.Builtin() == verdict.ModelRegister || k.model.Builtin() == verdict.ModelCASRegister {
		search = k.searchRegister
	}
	v, err := search(k.view(key), b)
	if v == verdict.Broken && k.loose != nil {
		if v, err = k.loose.decide(key, b); v == verdict.Held {
			v = verdict.Unknown
		}
	}
	return v, err
}

// Decide returns the result of Porcupine alone. Budget.Work limits the steps for each key.
func (c Checker) Decide(h *history.History) verdict.Result {
	res, fit := view.Answer(verdict.Linearizable, h)
	if !fit {
		return res
	}
	k, err := splitInProgramOrder(h, c.Options)
	if err != nil {
		return view.Unsuitable(res.Claim, err.Error())
	}
	if len(h.Ops) == 0 {
		res.Code, res.Reason = code.NoEvidence, "the history has no operations"
		return res
	}
	// A quick round comes first, so that a hard key cannot use up the time before an easy violation is found.
	open, held := k.keys(), 0
	for _, steps := range []int{min(c.work(), stepsPerKey), c.work()} {
		var undecided []int32
		for _, key := range open {
			b := c.budget(steps)
			v, err := k.decide(key, b)
			switch {
			case k.model.Err() != nil:
				return verdict.Result{Claim: res.Claim, Key: -1, Code: code.CheckerError, Reason: k.model.Err().Error()}
			case err != nil:
				return view.Unsuitable(res.Claim, err.Error())
			case v == verdict.Broken:
				return verdict.Result{Claim: res.Claim, Verdict: v, Code: code.NotLinearizable, Key: key, Violations: 1,
					Checked: res.Checked + len(k.byKey[key]), Reason: "Porcupine finds no linearization of " + k.name(key)}
			case v == verdict.Held:
				res.Checked, held = res.Checked+len(k.byKey[key]), held+k.count(key)
			default:
				if undecided = append(undecided, key); len(undecided) == 1 {
					k.explainUnknown(&res, key, b)
				}
			}
		}
		open = undecided
	}
	if len(open) > 0 {
		res.Reason += fmt.Sprintf("; %s of %s held", textfmt.Count(held), textfmt.Plural(len(k.byKey), "key"))
		return res
	}
	reason := textfmt.Plural(res.Checked, "operation") + " on " + textfmt.Plural(held, "key") + ", decided by Porcupine"
	return verdict.Result{Claim: res.Claim, Verdict: verdict.Held, Key: -1, Checked: res.Checked, Reason: reason}
}

func (k *keyed) explainUnknown(res *verdict.Result, key int32, b *budget) {
	res.Key, res.Code, res.RanOut = key, code.Budget, ""
	res.Reason = fmt.Sprintf("Porcupine exceeded the %s budget on %s", b.ranOut, k.name(key))
	switch b.ranOut {
	case verdict.TimeLimit, verdict.MemoryLimit:
		res.RanOut = b.ranOut
	case "":
		res.Code = code.Undecided
		res.Reason = fmt.Sprintf("Porcupine cannot order the equal timestamps of %s: use the checker assay", k.name(key))
	}
}
