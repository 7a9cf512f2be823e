//go:build chaos

package testcontainers_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/subject/adopt"
	"github.com/assay-chaos/assay/workloads"
)

func TestRedisWithoutPersistenceLosesWrites(t *testing.T) {
	t.Parallel()
	store := adopt.Subject(t, adopt.Config{Connect: connect, Port: 6379}, startRedis(t))
	store.Settings[0].Duration = 4 * time.Second
	assay.Test(t, store, "register", assay.Nemesis("kill"), assay.Breaks(checkers.Linearizable))
}

// client shows how to use your own client library instead of a driver.
type client struct{ redis.Conn }

func connect(ctx context.Context, addr string) (workloads.KV, error) {
	conn, err := redis.DialContext(ctx, "tcp", addr)
	return client{conn}, err
}

func (c client) Get(ctx context.Context, key string) (string, error) {
	value, err := redis.String(redis.DoContext(c.Conn, ctx, "GET", key))
	if errors.Is(err, redis.ErrNil) {
		return "", nil
	}
	return value, err
}

func (c client) Put(ctx context.Context, key, value string) error {
	_, err := redis.DoContext(c.Conn, ctx, "SET", key, value)
	return err
}

func (client) CAS(context.Context, string, string, string) (bool, error) {
	return false, errors.ErrUnsupported
}
