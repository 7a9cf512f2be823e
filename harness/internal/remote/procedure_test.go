package remote

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// operable is a store with one action, which the test supplies.
type operable struct {
	store
	do func(ctx context.Context) (string, error)
}

func (operable) Actions() []harness.Action { return nil }

func (o operable) Act(ctx context.Context, _ harness.World, _ string, _ int) (string, error) {
	return o.do(ctx)
}

// slowWorld needs a second to stop a node.
type slowWorld struct{ hostWorld }

func (*slowWorld) Terminate(_ context.Context, node int, grace, lease time.Duration) (harness.Ending, error) {
	time.Sleep(time.Second)
	return harness.Ending{How: fmt.Sprint(node, grace, lease)}, nil
}

func TestConcurrentControlsAllArrive(t *testing.T) {
	connected(t, operable{do: func(ctx context.Context) (string, error) {
		var wg sync.WaitGroup
		errs := make([]error, 4)
		for node := range errs {
			wg.Go(func() { errs[node] = Controls{}.Start(ctx, node) })
		}
		wg.Wait()
		return "three of four", errors.Join(errs...)
	}}, func(t *testing.T, s *System) {
		var w hostWorld
		evidence, err := s.Act(timeout(t, time.Minute), &w, "start", 0)
		require.EqualError(t, err, harness.ErrClosed.Error())
		require.Equal(t, "three of four", evidence)
		require.ElementsMatch(t, []int{0, 1, 2}, w.started)
	})
}

func TestControlOutlastsAShorterContext(t *testing.T) {
	connected(t, operable{do: func(ctx context.Context) (string, error) {
		ctx, cancel := context.WithTimeout(ctx, time.Millisecond)
		defer cancel()
		ending, err := Controls{}.Terminate(ctx, 1, time.Second, time.Minute)
		return ending.How, err
	}}, func(t *testing.T, s *System) {
		evidence, err := s.Act(timeout(t, time.Minute), new(slowWorld), "stop", 0)
		require.NoError(t, err)
		require.Equal(t, "1 1s 1m0s", evidence)

		_, err = s.Act(timeout(t, time.Millisecond), new(slowWorld), "stop", 0)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorIs(t, s.Setup(t.Context(), nil), errors.ErrUnsupported)
	})
}
