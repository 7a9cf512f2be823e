package program

import (
	"context"
	"slices"

	"github.com/assay-chaos/assay/harness"
)

// Invariants returns the invariants to use in a test in this world. They forward Read to the
// invariant of the same name in the client program. Those of a [Direct] system are returned unchanged.
func Invariants(s System, all []harness.Invariant) []harness.Invariant {
	if _, ok := s.(Direct); ok {
		return all
	}
	forwarded := slices.Clone(all)
	for i, x := range all {
		forwarded[i].Read = func(ctx context.Context, w harness.World, node int) (harness.Facts, error) {
			p, ok := w.(*World)
			if !ok {
				return nil, errWorld
			}
			return p.remote.Facts(ctx, x.Name, node)
		}
	}
	return forwarded
}
