//go:build chaos

package testcontainers_test

import (
	"testing"

	"github.com/gomodule/redigo/redis"
	"github.com/jackc/pgx/v5"
	"github.com/moby/moby/api/types/container"
	"github.com/stretchr/testify/require"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/network"
	"github.com/testcontainers/testcontainers-go/wait"

	"github.com/assay-chaos/assay/harness/docker/images"
	"github.com/assay-chaos/assay/internal/dev/testutil/localimage"
)

// start runs a server on a network of its own. Nothing in it is specific to assay.
func start(t *testing.T, image, port string, options ...testcontainers.ContainerCustomizer) testcontainers.Container {
	own, err := network.New(t.Context())
	require.NoError(t, err)
	testcontainers.CleanupNetwork(t, own)
	server, err := testcontainers.Run(t.Context(), image, append(options,
		network.WithNetwork([]string{"server"}, own),
		testcontainers.WithExposedPorts(port),
		testcontainers.WithHostConfigModifier(localimage.KeepLocal(port)))...)
	testcontainers.CleanupContainer(t, server, testcontainers.StopTimeout(0))
	require.NoError(t, err)
	return server
}

func startRedis(t *testing.T) testcontainers.Container {
	return start(t, localimage.Of(t, "redis-server"), "6379/tcp",
		testcontainers.WithCmd("redis-server", "--protected-mode", "no", "--save", ""))
}

func startPostgres(t *testing.T) testcontainers.Container {
	image := localimage.From(t, images.Source{
		Programs: []string{"sh", "/usr/lib/postgresql/*/bin/initdb", "/usr/lib/postgresql/*/bin/postgres"},
		Paths: []string{
			"/usr/share/postgresql", "/usr/lib/postgresql/*/lib/plpgsql.so", "/usr/lib/postgresql/*/lib/dict_snowball.so",
		},
	})
	const script = `cd /usr/lib/postgresql/*/bin && ./initdb --no-sync --locale=C --wal-segsize=1 -A trust /dev/shm/pg &&
		echo host all all all trust >>/dev/shm/pg/pg_hba.conf &&
		exec ./postgres -D /dev/shm/pg -h '*' -k '' -c shared_buffers=8MB`
	return start(t, image, "5432/tcp", testcontainers.WithCmd("sh", "-c", script),
		testcontainers.WithConfigModifier(func(c *container.Config) { c.User = "postgres" }),
		testcontainers.WithWaitStrategy(wait.ForLog("ready to accept connections")))
}

// dialPostgres opens a connection to PostgreSQL for the rest of the test.
func dialPostgres(t *testing.T, addr string) *pgx.Conn {
	conn, err := pgx.Connect(t.Context(), "postgres://postgres@"+addr+"?sslmode=disable")
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close(t.Context()) })
	return conn
}

// command sends one command to Redis on a new connection, and returns the reply or the error.
func command(addr, name string, args ...any) any {
	conn, err := redis.Dial("tcp", addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	reply, err := conn.Do(name, args...)
	if err != nil {
		return err
	}
	return reply
}
