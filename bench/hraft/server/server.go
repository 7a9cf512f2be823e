package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// enqueueTimeout bounds the wait until the library accepts a command.
const enqueueTimeout = time.Second

// maxBody is the size limit of a request.
const maxBody = 1 << 20

type server struct {
	raft  *raft.Raft
	store *store
}

func (s *server) handler() http.Handler {
	mux := http.NewServeMux()
	handle := func(pattern string, serve func(r *http.Request, body []byte) result) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody))
			if err != nil {
				http.Error(w, err.Error(), http.StatusBadRequest)
				return
			}
			answer := serve(r, body)
			w.WriteHeader(answer.Status)
			_, _ = io.WriteString(w, answer.Text) // the client may have gone
		})
	}
	for pattern, op := range map[string]string{
		"PUT /kv/{key}": opPut, "POST /kv/{key}": opSwap, "DELETE /kv/{key}": opDelete, "PUT /members/{key}": opAdd, "DELETE /members/{key}": opRemove,
	} {
		handle(pattern, func(r *http.Request, body []byte) result {
			return s.execute(r.Context(), command{Op: op, Key: r.PathValue("key"), Old: r.URL.Query().Get("old"), Value: string(body)})
		})
	}
	handle("GET /kv/{key}", s.get)
	handle("POST /forwarded", s.forwarded)
	handle("POST /transfer/{id}", s.transfer)
	handle("POST /snapshot", s.snapshot)
	handle("GET /status", s.status)
	handle("GET /entries", func(*http.Request, []byte) result { return encoded(s.store.entries()) })
	handle("GET /leaders", func(*http.Request, []byte) result { return encoded(s.store.leaders.list()) })
	return mux
}

// get reads through the log, which makes it linearizable.
func (s *server) get(r *http.Request, _ []byte) result {
	key := r.PathValue("key")
	if r.URL.Query().Has("local") {
		return s.store.read(r.Context(), key, 0)
	}
	answer := s.execute(r.Context(), command{Op: opGet, Key: key})
	if *replicaReads && answer.Index > 0 {
		return s.store.read(r.Context(), key, answer.Index)
	}
	return answer
}

// execute performs a command, here or at the leader.
func (s *server) execute(ctx context.Context, c command) result {
	answer, err := s.submit(c)
	if leader := s.raft.Leader(); errors.Is(err, raft.ErrNotLeader) && leader != "" {
		answer, err = forward(ctx, leader, c)
	}
	if err != nil {
		return failure(err)
	}
	return answer
}

// submit appends a command to the log and waits for its result. A follower returns raft.ErrNotLeader.
func (s *server) submit(c command) (result, error) {
	switch c.Op {
	case opAdd:
		return result{Status: http.StatusOK}, s.raft.AddVoter(raft.ServerID(c.Key), raft.ServerAddress(c.Value), 0, enqueueTimeout).Error()
	case opRemove:
		return result{Status: http.StatusOK}, s.raft.RemoveServer(raft.ServerID(c.Key), 0, enqueueTimeout).Error()
	}
	c.Leader = *address
	data, err := json.Marshal(c)
	if err != nil {
		return result{}, err
	}
	future := s.raft.Apply(data, enqueueTimeout)
	if err := future.Error(); err != nil {
		return result{}, err
	}
	return future.Response().(result), nil
}

// peers never repeats a POST that may have arrived.
var peers = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}

func forward(ctx context.Context, leader raft.ServerAddress, c command) (answer result, err error) {
	host, _, errAddress := net.SplitHostPort(string(leader))
	body, errBody := json.Marshal(c)
	request, errRequest := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+net.JoinHostPort(host, *port)+"/forwarded", bytes.NewReader(body))
	if err := errors.Join(errAddress, errBody, errRequest); err != nil {
		return answer, err
	}
	response, err := peers.Do(request)
	if err != nil {
		return answer, err
	}
	defer response.Body.Close()
	if body, err = io.ReadAll(response.Body); err != nil {
		return answer, err
	}
	err = json.Unmarshal(body, &answer)
	return answer, err
}

// forwarded performs a follower's command, and never forwards it again.
func (s *server) forwarded(_ *http.Request, body []byte) result {
	var c command
	if err := json.Unmarshal(body, &c); err != nil {
		return result{Status: http.StatusBadRequest, Text: err.Error()}
	}
	answer, err := s.submit(c)
	if err != nil {
		answer = failure(err)
	}
	return encoded(answer)
}

// transfer succeeds if the library has attempted the transfer. The text has the outcome.
func (s *server) transfer(r *http.Request, _ []byte) result {
	members := s.raft.GetConfiguration().Configuration().Servers
	i := slices.IndexFunc(members, func(m raft.Server) bool { return string(m.ID) == r.PathValue("id") })
	if i < 0 {
		return result{Status: http.StatusNotFound, Text: "no such member"}
	}
	switch err := s.raft.LeadershipTransferToServer(members[i].ID, members[i].Address).Error(); {
	case err == nil:
		return result{Status: http.StatusOK, Text: fmt.Sprintf("%s yielded to %s", *id, members[i].ID)}
	case refused(err):
		return failure(err)
	default:
		return result{Status: http.StatusOK, Text: fmt.Sprintf("%s abandoned the transfer to %s: %v", *id, members[i].ID, err)}
	}
}

func (s *server) snapshot(*http.Request, []byte) result {
	if err := s.raft.Snapshot().Error(); err != nil {
		return failure(err)
	}
	return result{Status: http.StatusOK, Text: "the latest snapshot ends at index " + s.raft.Stats()["last_snapshot_index"]}
}

func (s *server) status(*http.Request, []byte) result {
	var status struct {
		Address  string
		Leader   raft.ServerID
		Members  []raft.ServerID
		Changing bool // this node has not applied the latest configuration
	}
	members, leader := s.raft.GetConfiguration().Configuration().Servers, s.raft.Leader()
	status.Address, status.Changing = *address, !slices.Equal(members, s.store.members())
	for _, m := range members {
		if status.Members = append(status.Members, m.ID); m.Address == leader {
			status.Leader = m.ID
		}
	}
	return encoded(status)
}

// refused reports whether the library has rejected a request before acting on it.
func refused(err error) bool {
	return errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrEnqueueTimeout) || errors.Is(err, raft.ErrLeadershipTransferInProgress)
}

func failure(err error) result {
	if refused(err) {
		return result{Status: http.StatusServiceUnavailable, Text: err.Error()}
	}
	return result{Status: http.StatusInternalServerError, Text: err.Error()}
}

func encoded(v any) result {
	text, err := json.Marshal(v)
	if err != nil {
		return failure(err)
	}
	return result{Status: http.StatusOK, Text: string(text)}
}
