package program

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/program/internal/machine"
)

func TestInterruptedCompilationIsNotAwaited(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	endless := compiler(func(context.Context, string, string) (*machine.Executable, error) {
		cancel()
		<-t.Context().Done()
		return nil, nil
	})
	_, err := endless.untilDone(ctx, "", "")
	require.ErrorIs(t, err, context.Canceled)
}
