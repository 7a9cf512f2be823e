package adopt

import (
	"context"
	"errors"
	"io"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/workloads"
)

// connector is the driver of [Config.Connect].
type connector struct {
	connect func(ctx context.Context, addr string) (workloads.KV, error)
	cas     bool
	deletes bool
}

func (d connector) Describe() (driver.Info, error) {
	info := driver.Info{Name: "the test's client", CAS: d.cas, Deletes: d.deletes}
	for _, w := range workloads.All() {
		if !w.NeedsTxn && (d.cas || !w.NeedsCAS) {
			info.Workloads = append(info.Workloads, w.Name)
		}
	}
	return info, nil
}

func (d connector) Ready(ctx context.Context, c driver.Cluster, node int) error {
	own, err := d.connect(ctx, c[node].Addr)
	if err != nil {
		return err
	}
	defer store{own}.Close()
	_, err = own.Get(ctx, "assay-ready")
	return err
}

func (connector) Setup(context.Context, driver.Cluster) error { return nil }

func (d connector) Open(ctx context.Context, c driver.Cluster, node int) (harness.Client, error) {
	own, err := d.connect(ctx, c[node].Addr)
	if err != nil {
		return nil, err
	}
	if complete, ok := own.(harness.Client); ok {
		return complete, nil
	}
	adapted := kv.New(store{own})
	if clock, ok := own.(workloads.Clock); ok {
		return struct {
			harness.Client
			workloads.KV
			workloads.Clock
		}{adapted, adapted.(workloads.KV), clock}, nil
	}
	return adapted, nil
}

func (connector) Inspect(context.Context, driver.Cluster, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

// store makes a [kv.Store] of the user's client.
type store struct{ workloads.KV }

func (s store) Swap(ctx context.Context, key, old, value string) (bool, string, error) {
	done, err := s.CAS(ctx, key, old, value)
	return done, kv.Untold, err
}

func (s store) Delete(ctx context.Context, key string) error {
	deleter, ok := s.KV.(interface {
		Delete(ctx context.Context, key string) error
	})
	if !ok {
		return harness.Definite(errors.New("the client has no method Delete(ctx, key)"))
	}
	return deleter.Delete(ctx, key)
}

func (s store) Close() error {
	if closer, ok := s.KV.(io.Closer); ok {
		return closer.Close()
	}
	return nil
}
