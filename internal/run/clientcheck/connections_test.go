package clientcheck

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// pool is a system whose clients each occupy a worker.
type pool struct {
	harness.System
	workers int
	leaks   bool // a closed client keeps its worker
	failsAt int  // the number of the only request that fails otherwise

	busy, requests int
}

func (p *pool) Open(context.Context, harness.World, int) (harness.Client, error) {
	p.busy++
	return p, nil
}

func (p *pool) Invoke(context.Context, string, *history.Op) error {
	p.requests++
	if p.busy > p.workers || p.requests == p.failsAt {
		return errors.New("no answer")
	}
	return nil
}

func (p *pool) Close() error {
	if !p.leaks {
		p.busy--
	}
	return nil
}

func TestConnectionLimit(t *testing.T) {
	for name, c := range map[string]struct {
		pool   pool
		driver string
		want   int
	}{
		"one worker":      {pool{workers: 1}, "http", 1},
		"a large pool":    {pool{workers: 128}, "redis", 128},
		"no limit":        {pool{workers: 1000}, "http", 0},
		"a passing error": {pool{workers: 1000, failsAt: 7}, "http", 0},
		"leaked workers":  {pool{workers: 20, leaks: true}, "http", 0},
		"another driver":  {pool{workers: 20}, "exec", 0},
	} {
		a := attempt{
			Check:    &Check{Plan: Plan{Read: history.Read}, System: &c.pool, Disposable: true},
			world:    new(world),
			readBack: true,
			last:     &reply{exchange: exchange{raw: replylog.Entry{Driver: c.driver}}},
		}

		require.Equal(t, c.want, a.connectionLimit(t.Context()), name)
		require.True(t, c.pool.leaks || c.pool.busy == 0, name)
	}
}
