//go:build chaos

package adopt

import (
	"net"
	"os"
	"os/exec"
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

// The script runs in a child process, because the notice is printed.
func TestAPartitionOfAllClientsSaysThatDialsSucceed(t *testing.T) {
	t.Parallel()
	image := localimage.Of(t, "redis-server") // The parent must skip whenever the child would.
	const childVariable = "ASSAY_TEST_SCRIPT"
	if os.Getenv(childVariable) == "" {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), childVariable+"=1")
		out, err := child.CombinedOutput()
		require.NoError(t, err, "%s", out)
		require.Contains(t, string(out), "connect timeouts were not tested")
		return
	}
	redis := newRedis(t, image, unmodified, onNewNetwork(t))
	assay.Script(t, Subject(t, Config{Port: 6379}, redis), func(c *assay.Cluster) {
		app := c.Client(0, 6379)
		heal := c.Isolate(0)
		require.Error(t, ping(app.Addr, time.Second))
		heal()
		require.NoError(t, ping(app.Addr, patience))
	})
}
