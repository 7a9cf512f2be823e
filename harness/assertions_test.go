package harness

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestUnreachableAssertionUnderADiskError(t *testing.T) {
	const second = int64(time.Second)
	faults := []history.Fault{
		{ID: 0, Nodes: []int{0}, Start: 2 * second, End: 3 * second},
		{ID: 1, Nodes: []int{1}, Start: 2 * second, End: 3 * second},
		{ID: 2, Nodes: []int{2}, Start: 2 * second, End: history.Never},
	}
	planned := []PlannedFault{{ID: new(0), Traits: FailsDisk}, {ID: new(1), Traits: SlowsDisk}, {ID: new(2), Traits: FailsDisk}}
	for name, c := range map[string]struct {
		kind     AssertionKind
		at       Evaluation
		violated bool
	}{
		"during the fault":      {AssertUnreachable, Evaluation{At: 2 * second}, false},
		"just after it":         {AssertUnreachable, Evaluation{At: 4 * second}, false},
		"under an unhealed one": {AssertUnreachable, Evaluation{Node: 2, At: 9 * second}, false},
		"before it":             {AssertUnreachable, Evaluation{At: second}, true},
		"long after it":         {AssertUnreachable, Evaluation{At: 5 * second}, true},
		"on a slow disk":        {AssertUnreachable, Evaluation{Node: 1, At: 2 * second}, true},
		"an always assertion":   {AssertAlways, Evaluation{At: 2 * second}, true},
	} {
		a := Account{Planned: planned, Assertions: &AssertionScan{All: []Assertion{{Kind: c.kind, Failed: &c.at}}}}
		a.attributeAssertions(faults)
		require.Equal(t, c.violated, a.Assertions.FirstViolated() != nil, name)
	}
}
