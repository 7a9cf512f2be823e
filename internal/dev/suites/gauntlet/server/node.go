package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

// warmUp is how long a node loads its data, or lacks a leader, if it has one of those habits.
const warmUp = 1500 * time.Millisecond

// serviceTime bounds the throughput. Some scenarios send as much as a store accepts, and would dominate the cost.
const serviceTime = time.Millisecond

// The errors that clients may see. The texts are the server's own, which assay must not depend on.
var (
	errLoading   = errors.New("the data is being loaded")
	errNoLeader  = errors.New("an election is in progress")
	errFollower  = errors.New("this replica is passive")
	errGenerated = errors.New("generated failure")
)

// A node executes the requests of all protocols.
type node struct {
	id        int
	primary   string // its host, or "" if this node is the primary
	toPrimary peerPool
	warm      <-chan struct{}

	mu        sync.Mutex
	data      *durableStore
	committed chan struct{} // closed and replaced after each commit
	injector  injector
	accessLog *os.File // may be nil
}

func newNode(id int, primary string) *node {
	if config.Has(behavior.LockFile) {
		persistently(lock)
	}

	n := &node{id: id, primary: primary, committed: make(chan struct{})}
	n.toPrimary.addr = n.primaryAddr(store.PeerPort)

	data, found := recoverStore()
	n.data = data
	n.injector.start(id, data.Store, found)

	// The log may have been read from pages that are not on the disk, and its end may be torn.
	persistently(data.rewrite)

	if config.Has(behavior.AccessLog) {
		n.accessLog, _ = os.OpenFile(accessLogPath, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644) // It is optional.
	}

	warm := make(chan struct{})
	time.AfterFunc(warmUp, func() { close(warm) })
	n.warm = warm
	return n
}

func (n *node) isPrimary() bool { return n.primary == "" }

func (n *node) primaryAddr(port int) string { return net.JoinHostPort(n.primary, fmt.Sprint(port)) }

// isWarmingUp reports whether the node has a habit that lasts for a while after its start, and that time has not passed.
func (n *node) isWarmingUp(h behavior.Habit) bool {
	select {
	case <-n.warm:
		return false
	default:
		return config.Has(h)
	}
}

// request serves a client. It returns errFollower, and does nothing, if the client has to ask the primary.
func (n *node) request(ctx context.Context, steps []store.Step, transaction bool) (store.Answer, error) {
	if n.isWarmingUp(behavior.Loading) {
		return nil, errLoading
	}

	redirects := config.Has(behavior.Redirects) || config.Has(behavior.RedirectsWithoutScheme)
	if !n.isPrimary() && (redirects || config.Has(behavior.RefusesAsFollower)) {
		return nil, errFollower
	}

	kind := behavior.KindOf(steps, transaction)
	if n.accessLog != nil {
		fmt.Fprintln(n.accessLog, kind, steps[0].Key)
	}

	symptom := n.injector.symptomOf(kind, steps[0].Key)
	return n.perform(ctx, store.Request{Steps: steps, Symptom: symptom})
}

// perform shows the symptom of a request, or has the primary execute it.
func (n *node) perform(ctx context.Context, q store.Request) (store.Answer, error) {
	switch q.Symptom {
	case store.Panic:
		go func() { panic(errGenerated) }() // net/http would recover from a panic of this goroutine.
		select {}
	case store.Hang:
		<-ctx.Done()
		return nil, ctx.Err()
	case store.Error:
		return nil, errGenerated
	}

	if n.isPrimary() {
		return n.execute(q)
	}
	reply, err := n.toPrimary.call(store.Message{Request: q})
	return reply.Answer, err
}

func (n *node) execute(q store.Request) (store.Answer, error) {
	if n.isWarmingUp(behavior.LateLeader) {
		return nil, errNoLeader
	}

	n.mu.Lock()
	defer n.mu.Unlock()

	time.Sleep(serviceTime)
	answer, record := n.data.Prepare(q)
	if len(record.Changes) > 0 {
		if err := n.commit([]store.Record{record}, q.Symptom != store.Unsynced); err != nil {
			return nil, err
		}
	}

	for i := range answer {
		answer[i].Index = n.data.Index()
	}
	n.injector.checkAnswer(q, answer)
	return answer, nil
}

// commit requires n.mu.
func (n *node) commit(records []store.Record, sync bool) error {
	if err := n.data.commit(records, sync); err != nil {
		return err
	}

	n.injector.noteRecords(records)
	close(n.committed)
	n.committed = make(chan struct{})
	return nil
}

func (n *node) inspect(reads []store.Step) store.Answer {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.data.Inspect(reads)
}
