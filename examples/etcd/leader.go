package main

import (
	"context"
	"strconv"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/assay-chaos/assay/harness"
)

// Leader lets faults be aimed at the leader. etcd tells its ID; its name has its number.
func (s System) Leader(ctx context.Context, w harness.World, node int) (int, error) {
	addr := harness.Addr(w, node)
	store, err := s.dial(addr)
	if err != nil {
		return 0, err
	}
	c := store.(client)
	defer c.Close()
	members, err := c.MemberList(ctx, clientv3.WithSerializable())
	if err != nil {
		return 0, err
	}
	status, err := c.Status(ctx, addr)
	if err != nil {
		return 0, err
	}
	for _, m := range members.Members {
		if m.ID == status.Leader {
			return strconv.Atoi(strings.TrimPrefix(m.Name, "node"))
		}
	}
	return -1, nil
}
