package checkers

import (
	"slices"

	"github.com/assay-chaos/assay/harness"
)

// withoutMisread removes the replicas' states if none of their values could be parsed, so that the clients'
// reads decide the claims about values. If the final reads are garbled too, the data is corrupt, and the
// states remain.
func withoutMisread(in Input) Input {
	garbled := func(row []harness.Replica) bool {
		return slices.ContainsFunc(row, func(r harness.Replica) bool { return r.Garbled() })
	}
	if harness.AllGarbled(in.Replicas) && !slices.ContainsFunc(in.FinalReads, garbled) {
		in.Replicas = nil
	}
	return in
}
