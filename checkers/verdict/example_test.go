package verdict_test

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/verdict"
)

func ExampleWorst() {
	fmt.Println(verdict.Worst(verdict.Held, verdict.Unknown))
	fmt.Println(verdict.Worst(verdict.Unknown, verdict.Broken))
	// Output:
	// unknown
	// broken
}

// Fifty runs without a violation still allow a violation rate of 7 %.
func ExampleWilson() {
	_, high := verdict.Wilson(0, 50)
	fmt.Printf("below %.1f %%\n", 100*high)
	// Output: below 7.1 %
}

func ExampleRateOf() {
	fmt.Println(verdict.RateOf(12, 430, "read"))
	// Output: 12 of 430 reads broken
}
