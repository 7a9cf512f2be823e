package main

import (
	"context"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/assay-chaos/assay/harness"
)

// Leader lets faults target the leader. A node reports the leader's ID, which its list of members resolves.
func (System) Leader(ctx context.Context, w harness.World, node int) (int, error) {
	return ask(w, node, func(c client) (int, error) {
		members, err := c.members(ctx, w, clientv3.WithSerializable())
		if err != nil {
			return 0, err
		}
		status, err := c.status(ctx)
		if err != nil {
			return 0, err
		}
		for _, m := range members {
			if m.id == status.Leader {
				return m.node, nil
			}
		}
		return -1, nil
	})
}

// maintenance uses the client's connection. The methods of clientv3.Maintenance open a second one.
func (c client) maintenance() etcdserverpb.MaintenanceClient {
	return etcdserverpb.NewMaintenanceClient(c.ActiveConnection())
}

func (c client) status(ctx context.Context) (*etcdserverpb.StatusResponse, error) {
	return c.maintenance().Status(ctx, &etcdserverpb.StatusRequest{})
}
