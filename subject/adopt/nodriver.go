package adopt

import (
	"context"
	"errors"
	"net"
	"os"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/history"
)

// noDriver stands in for a driver if only the test has clients. It is also its own client, which nothing invokes.
type noDriver struct{ connector }

func (noDriver) Describe() (driver.Info, error) {
	return driver.Info{Name: "the test's own clients", Workloads: []string{"register"}}, nil
}

// Ready requires that a connection stays open. Docker's proxy accepts one before the server does, and then closes it.
func (noDriver) Ready(ctx context.Context, c driver.Cluster, node int) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", c[node].Addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.SetReadDeadline(time.Now().Add(100 * time.Millisecond)); err != nil {
		return err
	}
	_, err = conn.Read(make([]byte, 1))
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return nil
	}
	return err
}

func (d noDriver) Open(context.Context, driver.Cluster, int) (harness.Client, error) { return d, nil }

func (noDriver) Invoke(context.Context, string, *history.Op) error {
	return harness.Definite(errors.ErrUnsupported)
}

func (noDriver) Close() error { return nil }
