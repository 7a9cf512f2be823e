package store

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
)

// A Kind says what a message asks for.
type Kind int

// The kinds of messages.
const (
	Execute Kind = iota // the request, at the primary
	Inspect             // the receiver's own copy of the request's keys
	Follow              // the primary's records after Index
)

// A Message is what a node receives from another one, or from a client that is written in Go.
type Message struct {
	Kind Kind `json:",omitempty"`
	Request
	Index int `json:",omitempty"`
}

// A Reply answers a message.
type Reply struct {
	Answer  Answer   `json:",omitempty"`
	Records []Record `json:",omitempty"`
	Error   string   `json:",omitempty"`
}

// Err returns the error of a reply, or nil.
func (r Reply) Err() error {
	if r.Error == "" {
		return nil
	}
	return errors.New(r.Error)
}

// Call sends a message to the node at an address.
func Call(ctx context.Context, addr string, m Message) (Reply, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return Reply{}, err
	}

	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	return Exchange(conn, m)
}

// Exchange sends a message, reads the reply and closes the connection.
func Exchange(conn io.ReadWriteCloser, m Message) (r Reply, err error) {
	defer conn.Close()
	if err := json.NewEncoder(conn).Encode(m); err != nil {
		return r, err
	}
	if err := json.NewDecoder(conn).Decode(&r); err != nil {
		return r, err
	}
	return r, r.Err()
}
