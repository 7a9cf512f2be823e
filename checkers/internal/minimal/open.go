package minimal

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// coreWork is how many configurations a search for a core may continue beyond those of the
// verdict: optional operations make many more of them.
const coreWork = 40_000

// core reduces a violation by open operations; [linear.Core] has the argument. For other claims
// than linearizability there is none.
func (m *minimizer) core(r verdict.Result) (Minimal, error) {
	if openmodel.Builtin(m.in.History.Model) == etcdreport.Model && r.Claim == verdict.Linearizable {
		return m.confirm(m.named, r) // its checker names a part that is broken by itself
	}
	model, err := models.ModelFor(m.in.History, m.opts.Options)
	if err != nil || !model.Open() || r.Claim != verdict.Linearizable || len(m.named) != 1 {
		return Minimal{}, fmt.Errorf("%s: %w", r.Claim, ErrNotMinimizable)
	}
	ops, complete, err := linear.Core(m.in.History, model, int(m.named[0]), verdict.Budget{Time: m.opts.Time, Memory: m.opts.Memory, Work: r.Work + coreWork})
	if err != nil {
		return Minimal{}, fmt.Errorf("minimize %s: %w", r.Claim, err)
	}
	set := make(opSet, len(ops))
	for i, op := range ops {
		set[i] = int32(op)
	}
	m.late = !complete
	return m.confirm(set, r)
}

// openExcerpt chooses what is shown of a user's model, which cannot start in an unknown state:
// the core of the violation, or else the first steps.
func openExcerpt(h *history.History, m *models.Model, steps []models.Step, ops []int, opts VisualizeOptions) []models.Step {
	if len(ops) == 1 {
		if core, _, err := linear.Core(h, m, ops[0], verdict.Budget{Time: opts.Time, Memory: opts.Memory, Work: coreWork}); err == nil {
			steps = slices.DeleteFunc(steps, func(s models.Step) bool {
				_, in := slices.BinarySearch(core, s.Op)
				return !in
			})
		}
	}
	return steps[:min(len(steps), 2*opts.Operations)]
}
