package workpool

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestProcessorsAreShared(t *testing.T) {
	for range 2 { // the second round takes what the first has released
		var taken []func()
		for range cap(processors()) {
			release, err := TakeProcessor(t.Context())
			require.NoError(t, err)
			taken = append(taken, release)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		_, err := TakeProcessor(ctx)
		require.ErrorIs(t, err, context.Canceled)
		for _, release := range taken {
			release()
		}
	}
}
