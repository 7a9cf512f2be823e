// Command raftwal is one node of a key-value store on HashiCorp's raft library, with its log in raft-wal.
// Followers forward requests to the leader. Besides the API of package kv, it serves:
//
//	GET  /local/KEY    this replica's value
//	GET  /leader       the leader's Raft address, or nothing
//	POST /snapshot     takes a snapshot on this node
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"

	"github.com/assay-chaos/assay/bench/engines/internal/kv"
)

var (
	address     = flag.String("raft", "", "this node's host:port for Raft, which is also its ID")
	peers       = flag.String("peers", "", "the Raft addresses of all nodes, separated by commas")
	dir         = flag.String("data", "/data", "the data directory, which must exist")
	segmentSize = flag.Int("segment-size", wal.DefaultSegmentSize, "bytes in one file of the log")
	timeout     = flag.Duration("timeout", 300*time.Millisecond, "the heartbeat and election timeout")
)

func main() {
	c := raft.DefaultConfig()
	flag.DurationVar(&c.SnapshotInterval, "snapshot-interval", c.SnapshotInterval, "how often to check the threshold")
	flag.Uint64Var(&c.SnapshotThreshold, "snapshot-threshold", c.SnapshotThreshold, "entries between snapshots")
	flag.Uint64Var(&c.TrailingLogs, "trailing-logs", c.TrailingLogs, "entries that remain after a snapshot")
	flag.Parse()
	c.LocalID = raft.ServerID(*address)
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = *timeout, *timeout, *timeout/2
	s, err := start(c)
	if err != nil {
		log.Fatal("starting the node: ", err)
	}
	mux := http.NewServeMux()
	mux.Handle("/kv/", atLeader(s.raft, kv.Handler(s)))
	mux.Handle("GET /local/{key}", kv.Reader(s.replica.get))
	mux.HandleFunc("GET /leader", func(w http.ResponseWriter, _ *http.Request) {
		leader, _ := s.raft.LeaderWithID()
		fmt.Fprint(w, leader)
	})
	mux.HandleFunc("POST /snapshot", func(w http.ResponseWriter, _ *http.Request) {
		if err := s.raft.Snapshot().Error(); err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	log.Fatal(http.ListenAndServe(":"+kv.Port, mux))
}

func start(c *raft.Config) (*store, error) {
	logs, errLogs := wal.Open(*dir, wal.WithSegmentSize(*segmentSize))
	snapshots, errSnapshots := raft.NewFileSnapshotStore(*dir, 2, os.Stderr)
	transport, errTransport := raft.NewTCPTransport(*address, nil, 3, 10*time.Second, os.Stderr)
	if err := errors.Join(errLogs, errSnapshots, errTransport); err != nil {
		return nil, err
	}
	var first raft.Configuration
	for peer := range strings.SplitSeq(*peers, ",") {
		first.Servers = append(first.Servers, raft.Server{ID: raft.ServerID(peer), Address: raft.ServerAddress(peer)})
	}
	err := raft.BootstrapCluster(c, logs, logs, snapshots, transport, first)
	if err != nil && !errors.Is(err, raft.ErrCantBootstrap) { // that is, after a restart
		return nil, err
	}
	s := &store{replica: &replica{data: map[string]string{}}}
	s.raft, err = raft.NewRaft(c, s.replica, logs, logs, snapshots, transport)
	return s, err
}

// atLeader forwards a request once if another node leads, and otherwise passes it to next.
func atLeader(node *raft.Raft, next http.Handler) http.HandlerFunc {
	transport := &http.Transport{MaxIdleConnsPerHost: 64}
	return func(w http.ResponseWriter, r *http.Request) {
		leader, _ := node.LeaderWithID()
		host, _, err := net.SplitHostPort(string(leader))
		if err != nil || string(leader) == *address || r.Header.Get("X-Forwarded-For") != "" {
			next.ServeHTTP(w, r)
			return
		}
		proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: net.JoinHostPort(host, kv.Port)})
		proxy.Transport = transport
		proxy.ServeHTTP(w, r)
	}
}
