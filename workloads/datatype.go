package workloads

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
)

// DataType returns the type that the workload's model implies, by default the register.
func (w *Workload) DataType() harness.DataType {
	var o checkers.JudgeOptions
	if w.Judge != nil {
		w.Judge(&o)
	}

	switch model := o.Linearizable.Model; {
	case model == verdict.ModelCounter, slices.Contains(verdict.EventualCounters(), model):
		return harness.TypeCounter
	case model == verdict.ModelSet, model == verdict.ModelList, slices.Contains(verdict.Structures(), model):
		return harness.DataType(model)
	}
	return harness.TypeRegister
}
