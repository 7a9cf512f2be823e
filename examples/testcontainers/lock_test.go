//go:build chaos

package testcontainers_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/subject/adopt"
)

// A lock holder is cut off until its lease has expired. Its late release must not free the next holder's lock.
func TestLateUnlock(t *testing.T) {
	t.Parallel()
	server := adopt.Subject(t, adopt.Config{Port: 6379}, startRedis(t))
	for unlock, stolen := range map[string]bool{
		`return redis.call("DEL", KEYS[1])`:                                           true, // faulty
		`return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1])`: false,
	} {
		assay.Script(t, server, func(c *assay.Cluster) {
			first, second := c.Client(0, 6379), c.Client(0, 6379)
			lock := func(via assay.Client, owner string, ms int) bool {
				return command(via.Addr, "SET", "lock", owner, "NX", "PX", ms) == "OK"
			}
			require.True(t, lock(first, "a", 500))
			heal := first.Inject("partition")
			unlocked := make(chan any)
			go func() { unlocked <- command(first.Addr, "EVAL", unlock, 1, "lock", "a") }()
			require.Eventually(t, func() bool { return lock(second, "b", 600_000) }, time.Minute, 50*time.Millisecond)
			heal()
			<-unlocked
			require.Equal(t, stolen, lock(second, "c", 1))
			command(second.Addr, "FLUSHALL")
		})
	}
}
