package budgetclock

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOnlyFirstBuildsPostponeADeadline(t *testing.T) {
	clear(clock.built)
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		ctx, cancel := WithDeadline(t.Context(), Now().Add(time.Minute))
		defer cancel()

		serverBuilt := Build("server")
		time.Sleep(time.Hour)
		imageBuilt := Build("image")
		time.Sleep(time.Hour)
		serverBuilt()
		time.Sleep(time.Hour)
		imageBuilt()
		defer Build("server")()

		<-ctx.Done()
		require.Equal(t, 3*time.Hour+time.Minute, time.Since(began))
		require.ErrorIs(t, context.Cause(ctx), context.DeadlineExceeded)
	})
}
