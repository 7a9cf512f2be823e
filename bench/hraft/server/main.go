// Command server is one node of a small key-value store on github.com/hashicorp/raft, with bbolt,
// snapshots in files and the library's TCP transport. It builds with every release from v1.1.2 on.
//
//	GET    /kv/KEY          200 with the value, or 404; with ?local, from this replica as it is
//	PUT    /kv/KEY          stores the body
//	POST   /kv/KEY?old=V    stores the body if the value is V, or absent for an empty V; otherwise 409 with the value
//	DELETE /kv/KEY
//	PUT    /members/ID      adds a voter whose Raft address is the body
//	DELETE /members/ID
//	POST   /transfer/ID     asks this node, the leader, to transfer its leadership
//	POST   /snapshot        takes a snapshot on this node
//	GET    /status          this node's view of the cluster
//	GET    /entries         the latest applied entries by index
//	GET    /leaders         the leaders of the latest terms
//
// Followers forward requests for keys and members to the leader. The status 503 means that the request
// had no effect. After any other error it may have had one.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
)

var (
	id           = flag.String("id", "", "this node's name")
	address      = flag.String("raft", "", "this node's host:port for Raft")
	port         = flag.String("port", "8080", "the HTTP port of every node")
	dir          = flag.String("data", "/data", "the data directory, which must exist")
	bootstrap    = flag.String("bootstrap", "", "the first members, as ID=host:port,...; empty for a node that joins later")
	timeout      = flag.Duration("timeout", 300*time.Millisecond, "the heartbeat and election timeout; the leader's lease is half of it")
	rpcTimeout   = flag.Duration("rpc-timeout", 10*time.Second, "the time limit of a call to another node")
	preVote      = flag.Bool("pre-vote", true, "use pre-votes, in releases that have them")
	replicaReads = flag.Bool("replica-reads", false, "answer reads from this replica once it has caught up with the leader")
)

func main() {
	config := raft.DefaultConfig()
	flag.DurationVar(&config.CommitTimeout, "commit-timeout", config.CommitTimeout, "how soon an idle leader sends its commit index")
	flag.DurationVar(&config.SnapshotInterval, "snapshot-interval", config.SnapshotInterval, "how often to check the snapshot threshold")
	flag.Uint64Var(&config.SnapshotThreshold, "snapshot-threshold", config.SnapshotThreshold, "entries between snapshots")
	flag.Uint64Var(&config.TrailingLogs, "trailing-logs", config.TrailingLogs, "entries that remain in the log after a snapshot")
	flag.IntVar(&config.MaxAppendEntries, "max-append-entries", config.MaxAppendEntries, "entries in one message")
	flag.Parse()
	config.LocalID = raft.ServerID(*id)
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = *timeout, *timeout, *timeout/2
	config.ShutdownOnRemove = false
	if field := reflect.ValueOf(config).Elem().FieldByName("PreVoteDisabled"); field.IsValid() { // since v1.7.0
		field.SetBool(!*preVote)
	}
	s, err := start(config)
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.ListenAndServe(":"+*port, s.handler()))
}

func start(config *raft.Config) (*server, error) {
	logs, errLogs := openStore("log.db")
	stable, errStable := openStore("stable.db")
	snapshots, errSnapshots := raft.NewFileSnapshotStore(*dir, 2, os.Stderr)
	tcp, errTCP := raft.NewTCPTransport(*address, nil, 3, *rpcTimeout, os.Stderr)
	if err := errors.Join(errLogs, errStable, errSnapshots, errTCP, syncDir(*dir)); err != nil {
		return nil, err
	}
	s := &server{store: newStore()}
	transport := observedTransport{tcp, &s.store.leaders}
	if *bootstrap != "" {
		var first raft.Configuration
		for member := range strings.SplitSeq(*bootstrap, ",") {
			id, address, _ := strings.Cut(member, "=")
			first.Servers = append(first.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(address)})
		}
		err := raft.BootstrapCluster(config, logs, stable, snapshots, transport, first)
		if err != nil && !errors.Is(err, raft.ErrCantBootstrap) { // that is, after a restart
			return nil, fmt.Errorf("bootstrap: %w", err)
		}
	}
	var err error
	s.raft, err = raft.NewRaft(config, s.store, logs, stable, snapshots, transport)
	return s, err
}

func openStore(name string) (*raftboltdb.BoltStore, error) {
	return raftboltdb.New(raftboltdb.Options{Path: filepath.Join(*dir, name), BoltOptions: &bbolt.Options{Timeout: time.Second}})
}

// syncDir makes the names of new files durable, which the stores leave to their caller.
func syncDir(name string) error {
	d, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
