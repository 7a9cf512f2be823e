package warm

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

type resource struct{ discards int }

func (r *resource) Discard() { r.discards++ }

func TestIdleResourcesAreBoundedAndReleased(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, release := With(t.Context())
		all := make([]resource, maxIdle+1)
		for i := range all {
			require.True(t, Keep(ctx, &all[i]))
		}
		synctest.Wait()
		require.Equal(t, 1, all[0].discards, "the oldest")

		nested, releaseNested := With(ctx)
		releaseNested()
		taken, _ := Take(nested, func(*resource) bool { return true })
		require.Same(t, &all[maxIdle], taken)

		release()
		require.False(t, Keep(ctx, taken))
		require.Zero(t, taken.discards)
		for _, r := range all[:maxIdle] {
			require.Equal(t, 1, r.discards)
		}
	})
}
