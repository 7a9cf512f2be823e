package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"

	"github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/docker/images"
	"github.com/assay-chaos/assay/harness/kv"
)

// Redis is node 0 as the primary, and the others as its replicas. Fsync is their appendfsync.
type Redis struct{ Fsync string }

func (r Redis) Name() string { return "Redis, appendfsync " + r.Fsync }

// Image would be docker.Image{Ref: "redis:7"} where there is a registry.
func (Redis) Image(ctx context.Context, arch string) (docker.Image, error) {
	server, err := exec.LookPath("redis-server")
	if err != nil {
		return docker.Image{}, fmt.Errorf("%w (on Debian: apt-get install redis-server)", err)
	}
	image, err := images.Source{Programs: []string{server}}.Image(ctx, arch)
	image.Entrypoint = []string{server}
	return image, err
}

func (r Redis) Container(node int, peers []docker.Peer) docker.Container {
	args := []string{
		"--dir", "/data", "--protected-mode", "no", "--appendonly", "yes", "--appendfsync", r.Fsync,
		"--repl-diskless-sync-delay", "0", "--replica-serve-stale-data", "no",
	}
	if node > 0 {
		args = append(args, "--replicaof", peers[0].Addr.String(), "6379")
	}
	return docker.Container{Cmd: args, Ports: []int{6379}, DataDir: "/data"}
}

func (Redis) Ready(ctx context.Context, addr string) error { return dialRedis(addr).Ready(ctx, addr) }

func (Redis) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return dialRedis(harness.Addr(w, 0)).Open(harness.Addr(w, node))
}

// ClientsFailOver declares that writes do not go to the client's own node.
func (Redis) ClientsFailOver() bool { return true }

func (Redis) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	addr := harness.Addr(w, node)
	return dialRedis(addr).Inspect(ctx, addr, keys)
}

// redisClient is a kv.Store that writes to the primary, and reads from its own node.
type redisClient struct{ primary, own *redis.Pool }

func dialRedis(primary string) kv.Dial {
	return func(own string) (kv.Store, error) { return redisClient{pool(primary), pool(own)}, nil }
}

func pool(addr string) *redis.Pool {
	return &redis.Pool{MaxIdle: 1, DialContext: func(ctx context.Context) (redis.Conn, error) {
		return redis.DialContext(ctx, "tcp", addr)
	}}
}

// do sends a command once. Without a connection nothing was sent, for certain.
func do(ctx context.Context, to *redis.Pool, command string, args ...any) (any, error) {
	conn, err := to.GetContext(ctx)
	if err != nil {
		return nil, harness.Definite(err)
	}
	defer conn.Close()
	return redis.DoContext(conn, ctx, command, args...)
}

func (c redisClient) Get(ctx context.Context, key string) (string, error) {
	value, err := redis.String(do(ctx, c.own, "GET", key))
	if errors.Is(err, redis.ErrNil) {
		return "", nil
	}
	return value, err
}

func (c redisClient) Put(ctx context.Context, key, value string) error {
	_, err := do(ctx, c.primary, "SET", key, value)
	return err
}

func (c redisClient) Delete(ctx context.Context, key string) error {
	_, err := do(ctx, c.primary, "DEL", key)
	return err
}

func (redisClient) Swap(context.Context, string, string, string) (bool, string, error) {
	return false, "", harness.Definite(errors.ErrUnsupported)
}

func (c redisClient) Close() error { return errors.Join(c.primary.Close(), c.own.Close()) }
