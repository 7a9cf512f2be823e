package remote

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
)

// Facts calls Read of the client program's invariant with the given name.
func (s *System) Facts(ctx context.Context, invariant string, node int) (harness.Facts, error) {
	a, err := s.call(ctx, &request{Do: readFacts, Node: node, Key: invariant})
	if err != nil {
		return nil, err
	}
	facts := make(harness.Facts, len(a.Facts))
	for _, pair := range a.Facts {
		facts[string(pair[0])] = string(pair[1])
	}
	return facts, nil
}

// facts answers [System.Facts].
func (g *guest) facts(ctx context.Context, j *job, a *answer) error {
	for _, x := range g.invariants {
		if x.Name != j.Key {
			continue
		}
		facts, err := x.Read(ctx, g.world, j.Node)
		for key, value := range facts {
			a.Facts = append(a.Facts, [2][]byte{[]byte(key), []byte(value)})
		}
		return err
	}
	return fmt.Errorf("the client program has no invariant %s: %w", j.Key, errors.ErrUnsupported)
}
