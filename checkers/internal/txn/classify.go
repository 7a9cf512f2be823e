package txn

import (
	"strings"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
)

var codes = map[verdict.AnomalyName]code.Code{
	verdict.G0:                 code.G0,
	verdict.G1a:                code.G1a,
	verdict.G1b:                code.G1b,
	verdict.G1c:                code.G1c,
	verdict.GSingle:            code.GSingle,
	verdict.GNonadjacent:       code.GNonadjacent,
	verdict.G2Item:             code.G2Item,
	verdict.LostUpdate:         code.LostUpdate,
	verdict.DirtyUpdate:        code.DirtyUpdate,
	verdict.Internal:           code.Internal,
	verdict.IncompatibleOrder:  code.IncompatibleOrder,
	verdict.FutureRead:         code.FutureRead,
	verdict.GarbageRead:        code.UnwrittenValue,
	verdict.DuplicateElements:  code.Duplicate,
	verdict.FracturedRead:      code.FracturedRead,
	verdict.NonRepeatableRead:  code.NonRepeatableRead,
	verdict.StaleRead:          code.StaleRead,
	verdict.CausalityViolation: code.CausalityViolation,
	verdict.CyclicVersions:     code.NoVersionOrder,
	verdict.NoVersionOrder:     code.NoVersionOrder,
}

// classify returns the code of an anomaly, and "process" or "realtime" if it needs that order.
func classify(a verdict.Anomaly) (c code.Code, order string) {
	if a.Name == verdict.G2Item && len(a.Cycle) == 2 {
		return code.WriteSkew, ""
	}
	base := a.Name.Base()
	return codes[base], strings.TrimPrefix(string(a.Name[len(base):]), "-")
}
