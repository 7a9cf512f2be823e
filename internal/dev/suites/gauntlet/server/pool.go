package main

import (
	"encoding/json"
	"net"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

const peerTimeout = 2 * time.Second

// A peerPool keeps connections to the primary, because simulating a new one costs more than a request.
type peerPool struct {
	addr string

	mu   sync.Mutex
	idle []*peerConn
}

type peerConn struct {
	net.Conn
	replies *json.Decoder
}

// call sends a message once.
func (p *peerPool) call(m store.Message) (reply store.Reply, err error) {
	conn, err := p.take()
	if err != nil {
		return reply, err
	}

	conn.SetDeadline(time.Now().Add(peerTimeout))
	if err = json.NewEncoder(conn).Encode(m); err == nil {
		err = conn.replies.Decode(&reply)
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, conn)
	if err == nil {
		return reply, reply.Err()
	}

	// The primary may have restarted, and then the other connections are broken too.
	for _, c := range p.idle {
		c.Close()
	}
	p.idle = nil
	return reply, err
}

func (p *peerPool) take() (*peerConn, error) {
	p.mu.Lock()
	if last := len(p.idle) - 1; last >= 0 {
		defer p.mu.Unlock()
		conn := p.idle[last]
		p.idle = p.idle[:last]
		return conn, nil
	}
	p.mu.Unlock()

	conn, err := net.DialTimeout("tcp", p.addr, peerTimeout)
	if err != nil {
		return nil, err
	}
	return &peerConn{conn, json.NewDecoder(conn)}, nil
}
