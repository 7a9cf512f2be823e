// Store is a key-value store with primary-backup replication and an in-sync set.
//
// The primary acknowledges a write when every in-sync replica has it on disk. Node 0 also
// runs the master, which stores the name of the primary and the in-sync set.
package main

import (
	"context"
	"flag"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

const (
	port         = ":8080"
	maxValueSize = 128 << 10

	heartbeat      = 100 * time.Millisecond
	leaseTime      = 400 * time.Millisecond // The primary may read for this long after a heartbeat.
	leaseWait      = 500 * time.Millisecond // A successor waits for this long after a heartbeat.
	failureTimeout = 700 * time.Millisecond // A peer that is silent for this long has failed.
	drainTimeout   = 300 * time.Millisecond
	peerTimeout    = time.Second
	slowTimeout    = 3 * time.Second // For calls that need several syncs.
)

var (
	bug             string
	dataDir         string
	checkpointEvery int
	backlogSize     int
	maxBatch        int
)

func main() {
	id := flag.Int("id", 0, "this node's position in -hosts")
	hosts := flag.String("hosts", "127.0.0.1", "the addresses of all nodes, separated by commas")
	flag.StringVar(&bug, "bug", "none", "the mistake to make")
	flag.StringVar(&dataDir, "data", "/data", "the data directory")
	flag.IntVar(&checkpointEvery, "checkpoint-every", 200, "log entries between checkpoints")
	flag.IntVar(&backlogSize, "backlog", 100, "checkpointed entries kept for lagging replicas")
	flag.IntVar(&maxBatch, "max-batch", 32, "entries per sync and per message")
	flag.Parse()
	log.SetFlags(log.Ltime | log.Lmicroseconds)

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, os.Interrupt)

	n := newNode(*id, strings.Split(*hosts, ","))
	mux := n.routes()
	if *id == 0 {
		openMaster(len(n.hosts)).register(mux)
	}
	server := &http.Server{Addr: port, Handler: mux}
	go func() {
		if err := server.ListenAndServe(); err != http.ErrServerClosed {
			log.Fatal(err)
		}
	}()
	go n.writeLoop()
	go n.controlLoop()

	<-signals
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	n.stop(ctx)

	ctx, cancel = context.WithTimeout(context.Background(), drainTimeout)
	defer cancel()
	if err := server.Shutdown(ctx); err != nil {
		log.Printf("closing connections: %v", err)
	}
}
