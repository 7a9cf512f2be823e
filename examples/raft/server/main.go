// Command server is one node of a small key-value store on etcd's raft library. It knows
// nothing of being tested. Every node answers:
//
//	PUT /kv/KEY   store the body; 204
//	GET /kv/KEY   200 with the value, 404; ?local: what this node has itself
//	GET /leader   200 with the number of the node that this one follows, or -1
//	GET /entries  200 with the latest applied entries: index, term and checksum on each line
//
// 503 means that nothing was done; after any other error it may have been.
//
// Nodes talk in datagrams, as raft minds neither loss nor order.
package main

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

const (
	tick     = 25 * time.Millisecond  // between heartbeats; without ten of them there is an election
	patience = 200 * time.Millisecond // until a request fails
)

type server struct {
	node    raft.Node
	storage *raft.MemoryStorage
	journal *journal
	alone   bool // the leader answers reads without asking the others whether it still is one
	conn    net.PacketConn
	peers   []net.Addr // by number, from 0; raft counts from 1

	mu      sync.Mutex
	data    map[string]string
	written map[uint64]bool          // the ids of the writes in data
	applied uint64                   // the last entry that is in data
	waiting map[uint64]chan struct{} // requests, by an id that each gets
}

// entry is a write in the log.
type entry struct {
	ID         uint64
	Key, Value string
}

func main() {
	id := flag.Int("id", 0, "this node's number")
	peers := flag.String("peers", "", "host:port of all nodes, by number")
	listen := flag.String("listen", ":8080", "where clients come")
	dir := flag.String("data", "/data", "where the journal is")
	reads := flag.String("reads", "index", "who answers them: index, the leader when a majority confirms that it is; lease, when one did lately; leader, whoever takes itself for it")
	flag.Parse()
	s := &server{
		storage: raft.NewMemoryStorage(), alone: *reads == "leader",
		data: map[string]string{}, written: map[uint64]bool{}, waiting: map[uint64]chan struct{}{},
	}
	if err := s.start(*id, strings.Split(*peers, ","), *dir, *reads == "lease"); err != nil {
		log.Fatal(err)
	}
	go func() { log.Fatal(s.receive()) }()
	go func() { log.Fatal(s.run()) }()
	http.HandleFunc("PUT /kv/{key}", s.put)
	http.HandleFunc("GET /kv/{key}", s.get)
	http.HandleFunc("GET /leader", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, int(s.node.Status().Lead)-1) })
	http.HandleFunc("GET /entries", s.entries)
	log.Fatal(http.ListenAndServe(*listen, nil))
}

func (s *server) start(id int, peers []string, dir string, lease bool) (err error) {
	members := &raftpb.ConfState{}
	for i, peer := range peers {
		addr, err := net.ResolveUDPAddr("udp", peer)
		if err != nil {
			return err
		}
		s.peers = append(s.peers, addr)
		members.Voters = append(members.Voters, uint64(i+1))
	}
	first := &raftpb.SnapshotMetadata{Index: new(uint64(1)), Term: new(uint64(1)), ConfState: members}
	if err := s.storage.ApplySnapshot(&raftpb.Snapshot{Metadata: first}); err != nil {
		return err
	}
	if s.journal, err = openJournal(dir, s.storage); err != nil {
		return err
	}
	if s.conn, err = net.ListenPacket("udp", s.peers[id].String()); err != nil {
		return err
	}
	c := &raft.Config{
		ID: uint64(id + 1), ElectionTick: 10, HeartbeatTick: 1, CheckQuorum: lease, PreVote: true,
		Storage: s.storage, MaxSizePerMsg: 32 << 10, MaxInflightMsgs: 64,
	}
	if lease {
		c.ReadOnlyOption = raft.ReadOnlyLeaseBased
	}
	s.node = raft.RestartNode(c)
	return nil
}

// receive hands the other nodes' messages to raft.
func (s *server) receive() error {
	for buf := make([]byte, 64<<10); ; {
		n, _, err := s.conn.ReadFrom(buf)
		if err != nil {
			return err
		}
		m := &raftpb.Message{}
		if err := proto.Unmarshal(buf[:n], m); err != nil {
			return err
		}
		if m.GetType() == raftpb.MsgProp {
			go s.stepProposal(m)
			continue
		}
		_ = s.node.Step(context.Background(), m) // what raft has no use for it drops
	}
}

// stepProposal hands a forwarded proposal to raft. Step blocks on one while this node knows no
// leader, so it must not run in receive: the node would never hear of the next leader.
func (s *server) stepProposal(m *raftpb.Message) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	_ = s.node.Step(ctx, m) // the proposer times out
}

// run does what raft asks for.
func (s *server) run() error {
	var reads []raft.ReadState
	for ticks := time.Tick(tick); ; {
		select {
		case <-ticks:
			s.node.Tick()
		case todo := <-s.node.Ready():
			if err := errors.Join(s.journal.save(todo), s.storage.Append(todo.Entries)); err != nil {
				return err
			}
			for _, m := range todo.Messages {
				b, err := proto.Marshal(m)
				if err != nil {
					return err
				}
				_, _ = s.conn.WriteTo(b, s.peers[m.GetTo()-1]) // raft says it again
			}
			s.apply(todo.CommittedEntries)
			reads = slices.DeleteFunc(append(reads, todo.ReadStates...), func(r raft.ReadState) bool {
				return r.Index <= s.applied && s.done(binary.LittleEndian.Uint64(r.RequestCtx))
			})
			s.node.Advance()
		}
	}
}

func (s *server) apply(committed []*raftpb.Entry) {
	for _, c := range committed {
		var e entry
		// A new leader's first entry is empty. A forwarded proposal is in the log twice if the network
		// has duplicated it, and its second copy would undo later writes.
		if json.Unmarshal(c.Data, &e) == nil && !s.written[e.ID] {
			s.mu.Lock()
			s.data[e.Key], s.written[e.ID] = e.Value, true
			s.mu.Unlock()
			s.done(e.ID)
		}
		s.applied = c.GetIndex()
	}
}

// await begins a request, and waits until it is done.
func (s *server) await(ctx context.Context, id uint64, begin func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	done := make(chan struct{})
	s.mu.Lock()
	s.waiting[id] = done
	s.mu.Unlock()
	defer s.done(id)
	if err := begin(ctx); err != nil {
		return err
	}
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// done ends the wait for a request, if somebody at this node waits for it.
func (s *server) done(id uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if done := s.waiting[id]; done != nil {
		close(done)
		delete(s.waiting, id)
	}
	return true
}

func (s *server) put(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	e := entry{rand.Uint64(), r.PathValue("key"), string(value)}
	data, err := json.Marshal(e)
	if err == nil {
		err = s.await(r.Context(), e.ID, func(ctx context.Context) error { return s.node.Propose(ctx, data) })
	}
	switch {
	case errors.Is(err, raft.ErrProposalDropped):
		http.Error(w, "there is no leader", http.StatusServiceUnavailable)
	case err != nil:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	default:
		w.WriteHeader(http.StatusNoContent)
	}
}

func (s *server) get(w http.ResponseWriter, r *http.Request) {
	if !r.URL.Query().Has("local") && !(s.alone && s.node.Status().RaftState == raft.StateLeader) {
		id := rand.Uint64()
		ask := func(ctx context.Context) error {
			return s.node.ReadIndex(ctx, binary.LittleEndian.AppendUint64(nil, id))
		}
		if err := s.await(r.Context(), id, ask); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
	}
	s.mu.Lock()
	value, ok := s.data[r.PathValue("key")]
	s.mu.Unlock()
	if !ok {
		http.Error(w, "no such key", http.StatusNotFound)
		return
	}
	_, _ = io.WriteString(w, value) // the client may have gone
}
