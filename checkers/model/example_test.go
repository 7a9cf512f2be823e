package model_test

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/model"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// seats models a room with ten seats. The input is the number of seats to reserve, and the output
// reports whether the reservation succeeded.
var seats = model.Define(model.Spec[int, int, bool]{
	Name: "seats",
	Init: func() int { return 10 },
	Apply: func(free, n int) (int, bool) {
		if n > free {
			return free, false
		}
		return free - n, true
	},
})

// A server that accepts every reservation overbooks the room. In a run, the harness records the
// history; see workloads.Open.
func ExampleDefine() {
	r := history.NewRecorder(nil)
	r.SetModel(seats.Name())
	for i, n := range []int{6, 6} {
		op := seats.Op(n)
		request := op.Input.(gen.Request)
		output, _ := seats.Serve(request.JSON, func(int) (bool, error) { return true, nil })
		call := int64(2 * i)
		id := r.Invoke(history.Op{F: op.F, Key: r.Key("room"), Call: call, Arg: r.Text(request.JSON), Arg2: r.Text(request.Kind)})
		r.Complete(id, r.Text(output), history.OK, call+1, "")
	}
	if err := r.Flush(); err != nil {
		panic(err)
	}
	fmt.Println(checkers.CheckModel(r.History(), seats.Name(), checkers.Options{}, checkers.Budget{}).Verdict)
	// Output: broken
}
