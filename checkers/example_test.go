package checkers_test

import (
	"fmt"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
)

// register returns a history in which one key is written twice and then read.
func register(read history.Value) *history.History {
	const ms = int64(time.Millisecond)
	return &history.History{Keys: []string{"x"}, Ops: []history.Op{
		{Process: 0, F: history.Write, Arg: 1, Outcome: history.OK, Call: 1 * ms, Return: 2 * ms},
		{Process: 1, F: history.Write, Arg: 2, Outcome: history.OK, Call: 3 * ms, Return: 4 * ms},
		{Process: 2, F: history.Read, Out: read, Outcome: history.OK, Call: 5 * ms, Return: 6 * ms},
	}}
}

func ExampleCheck() {
	in := checkers.Input{History: register(1)}
	claims := []checkers.Claim{checkers.Linearizable, checkers.Sequential}
	results := checkers.Check(in, claims, checkers.Budget{}, checkers.JudgeOptions{})
	for _, r := range results {
		fmt.Println(r.Claim, r.Verdict)
	}
	fmt.Println(results[0].Code.Name())
	// Output:
	// linearizable broken
	// sequential-per-key held
	// stale read
}

// Three operations are too few for a run to count as a test.
func ExampleJudge() {
	in := checkers.Input{History: register(2)}
	for _, r := range checkers.Judge(in, []checkers.Claim{checkers.Linearizable}, checkers.Budget{}, checkers.JudgeOptions{}) {
		fmt.Println(r.Claim, r.Verdict)
	}
	// Output:
	// tested unknown
	// linearizable unknown
}

func ExampleJudgeOptions_Minimize() {
	in := checkers.Input{History: register(7)}
	var opts checkers.JudgeOptions
	results := checkers.Check(in, []checkers.Claim{checkers.Linearizable}, checkers.Budget{}, opts)
	opts.Minimize(in, results, checkers.MinimizeOptions{})
	fmt.Println(results[0].Code, results[0].Minimal)
	// Output: unwritten-value [2]
}

func ExampleWitness() {
	order, err := checkers.Witness(register(2), checkers.Linearizable, checkers.Options{}, checkers.Budget{})
	fmt.Println(order, err)
	// Output: [0 1 2] <nil>
}

func ExampleParseClaims() {
	fmt.Println(checkers.ParseClaims("linearizable,regular", nil))
	// Output: [linearizable no-stale-read] <nil>
}
