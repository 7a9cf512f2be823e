package remote

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

type echo struct{ plain }

func (*echo) InvokeOpen(_ context.Context, key, input string) (string, error) {
	if key == "closed" {
		return "", harness.Definite(errors.New("refused"))
	}
	return input, nil
}

func TestOpenOperations(t *testing.T) {
	clients := []harness.Client{&echo{}, &plain{}}
	connected(t, store{func(node int) (harness.Client, error) { return clients[node], nil }}, func(t *testing.T, s *System) {
		ask := func(node int, key string) (string, error) {
			c, err := s.Open(t.Context(), nil, node)
			require.NoError(t, err)
			defer c.Close()
			return harness.InvokeOpen(t.Context(), c, key, `{"a":"ü"}`)
		}
		out, err := ask(0, "k")
		require.NoError(t, err)
		require.Equal(t, `{"a":"ü"}`, out)
		_, err = ask(0, "closed")
		require.True(t, harness.IsDefinite(err))
		_, err = ask(1, "k")
		require.ErrorIs(t, err, harness.ErrNotOpen)
	})
}
