package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
)

// monitor queries one of a node's monitoring endpoints through the system account.
func monitor[T any](ctx context.Context, addr, endpoint string, options any) (T, error) {
	var response struct{ Data T }
	conn, err := connect(ctx, addr, systemUser)
	if err != nil {
		return response.Data, err
	}
	defer conn.Close()
	err = request(ctx, conn, "$SYS.REQ.SERVER."+conn.ConnectedServerId()+"."+endpoint, options, &response)
	return response.Data, err
}

// Ready passes when the node is current with the leaders of the metadata and of its stream.
func (System) Ready(ctx context.Context, addr string) error {
	health, err := monitor[struct{ Status, Error string }](ctx, addr, "HEALTHZ", nil)
	if err == nil && health.Status != "ok" {
		return fmt.Errorf("%s: %s", health.Status, health.Error)
	}
	return err
}

func (System) Version(ctx context.Context, w harness.World, node int) (string, error) {
	server, err := monitor[struct{ Version string }](ctx, harness.Addr(w, node), "VARZ", nil)
	return "nats-server " + server.Version, err
}

// view is what one node knows of JetStream. A leader is -1 if the node knows of none.
type view struct {
	hasStream          bool
	leader, metaLeader int
}

func (s System) viewOf(ctx context.Context, addr string) (view, error) {
	type group struct{ Leader string }
	info, err := monitor[struct {
		Disabled bool
		Meta     group `json:"meta_cluster"`
		Accounts []struct {
			Streams []struct {
				Name    string
				Cluster group
			} `json:"stream_detail"`
		} `json:"account_details"`
	}](ctx, addr, "JSZ", map[string]bool{"accounts": true, "streams": true})
	if err == nil && info.Disabled {
		err = errors.New("the node has disabled JetStream")
	}
	v := view{leader: -1, metaLeader: nodeNamed(info.Meta.Leader)}
	for _, account := range info.Accounts {
		for _, stream := range account.Streams {
			if stream.Name == s.stream() {
				v.hasStream, v.leader = true, nodeNamed(stream.Cluster.Leader)
			}
		}
	}
	return v, err
}

// Leader returns the leader of the stream. Only its replicas know it.
func (s System) Leader(ctx context.Context, w harness.World, node int) (int, error) {
	if node >= s.copies() {
		return -1, fmt.Errorf("node %d is not a replica of the stream", node)
	}
	v, err := s.viewOf(ctx, harness.Addr(w, node))
	return v.leader, err
}

// metaLeader is the state of the node that leads the Raft group that assigns streams to nodes.
const metaLeader = "meta-leader"

func (s System) States() []string {
	if s.nodes == 1 {
		return nil
	}
	return []string{metaLeader}
}

func (s System) InState(ctx context.Context, w harness.World, node int, _ string) (bool, error) {
	v, err := s.viewOf(ctx, harness.Addr(w, node))
	return v.metaLeader == node, err
}
