package weak

import (
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
)

// finalStates returns what was seen at the end, for lostElements.
func finalStates(in verdict.Input) ([][]harness.Replica, source) { return in.Replicas, atReplicas }

func (s source) none(_ [][]harness.Replica, keys []view.KeyView) string {
	return s.noneMissing(0, len(keys))
}
