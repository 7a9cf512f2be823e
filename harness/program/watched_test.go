package program

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestInvariantsAreReadInTheClientProgram(t *testing.T) {
	c := start(t, Config{Nodes: 2, Seed: 1})
	require.NoError(t, c.put(1, "fact", "7"))
	forwarded := Invariants(kv{}, []harness.Invariant{{Name: "stored"}, {Name: "other"}})
	read := func(x harness.Invariant) (facts harness.Facts, err error) {
		err = c.Await(t.Context(), func(ctx context.Context) error {
			facts, err = x.Read(ctx, c.World, 1)
			return err
		})
		return facts, err
	}
	facts, err := read(forwarded[0])
	require.NoError(t, err)
	require.Equal(t, harness.Facts{"\xff": "7"}, facts)
	_, err = read(forwarded[1])
	require.ErrorIs(t, err, errors.ErrUnsupported)
}
