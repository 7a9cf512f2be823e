//go:build chaos

package adopt

import (
	"net"
	"testing"
	"time"

	redigo "github.com/gomodule/redigo/redis"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/internal/dev/testutil/localimage"
)

// ping returns nil if Redis answers, even that it is still loading.
func ping(addr string, timeout time.Duration) error {
	conn, err := redigo.Dial("tcp", addr, redigo.DialConnectTimeout(timeout), redigo.DialReadTimeout(timeout))
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = conn.Do("INFO")
	return err
}

func TestFaultsOfOneClientOnTheDefaultNetwork(t *testing.T) {
	t.Parallel()
	server := Subject(t, Config{Port: 6379}, newRedis(t, localimage.Of(t, "redis-server"), unmodified))
	assay.Script(t, server, func(c *assay.Cluster) {
		app := c.Client(0, 6379)
		for _, fault := range []string{"partition", "link:reset:100%", "link:reset:100%:replies"} {
			heal := app.Inject(fault)
			require.Error(t, ping(app.Addr, time.Second), fault)
			heal()
			require.NoError(t, ping(app.Addr, patience), fault)
		}
		restart := c.Crash(0)
		_, err := net.Dial("tcp", app.Addr)
		require.ErrorContains(t, err, "refused")
		restart()
		require.NoError(t, ping(app.Addr, patience))
	})
}
