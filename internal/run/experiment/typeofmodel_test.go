package experiment

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/workloads"
)

func TestModelImpliesTheDataType(t *testing.T) {
	for model, want := range map[string]harness.DataType{
		"set": harness.TypeSet, "pn-counter": harness.TypeCounter, "stack": harness.TypeStack, "cas-register": "",
	} {
		d := deployment{given: Spec{fixedLoad: true}, world: WorldNamed(Sim), workload: workloads.Workload{
			Make:  func(workloads.Options) workloads.Layered { return workloads.Layered{} },
			Judge: func(o *checkers.JudgeOptions) { o.Linearizable.Model = model },
		}}
		made, err := d.makeWorkload()
		require.NoError(t, err)
		require.Equal(t, want, made.Type, model)
	}
}
