package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/kv"
)

func (s System) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	c, err := s.dial(ctx, harness.Addr(w, node))
	switch {
	case err != nil:
		return nil, err
	case s.workload == logWorkload:
		return logClient{c}, nil
	}
	return kv.New(bucketClient{c}), nil
}

// client is a connection to one node.
type client struct {
	System
	conn *nats.Conn
	js   jetstream.JetStream
}

func (s System) dial(ctx context.Context, addr string) (*client, error) {
	conn, err := connect(ctx, addr, appUser)
	if err != nil {
		return nil, err
	}
	js, err := jetstream.New(conn)
	if err != nil {
		conn.Close()
		return nil, err
	}
	return &client{s, conn, js}, nil
}

func (c *client) Close() error {
	c.conn.Close()
	return nil
}

// publish appends a message to the stream, and returns its sequence number.
func (c *client) publish(ctx context.Context, key, value string, header nats.Header) (uint64, error) {
	if c.conn.IsClosed() { // the library returns the same error if the connection closes later
		return 0, harness.Definite(nats.ErrConnectionClosed)
	}
	padding := c.padding
	if drawn, varies := harness.OpOptionsOf(ctx).Modes["padding"]; varies {
		padding, _ = strconv.Atoi(drawn) // the default is "", and means none
	}
	if padding > 0 {
		header.Set("Padding", strings.Repeat("x", padding))
	}
	ack, err := c.js.PublishMsg(ctx, &nats.Msg{Subject: c.subjectOf(key), Header: header, Data: []byte(value)}, jetstream.WithRetryAttempts(0))
	if errors.Is(err, jetstream.ErrNoStreamResponse) { // the node knew of no leader to forward it to
		return 0, harness.Definite(err)
	}
	if err != nil {
		return 0, err
	}
	return ack.Sequence, nil
}

// bucketClient is a kv.Store. The value of a key is the last message of its subject.
type bucketClient struct{ *client }

// latest returns the last message of a key. A missing stream is an error and not an absent key,
// because a node that is still recovering may report one.
func (c bucketClient) latest(ctx context.Context, key string) (message, error) {
	if c.Direct {
		return c.fromAnyReplica(ctx, query{LastOf: c.subjectOf(key)})
	}
	return c.fromLeader(ctx, query{LastOf: c.subjectOf(key)})
}

func (c bucketClient) Get(ctx context.Context, key string) (string, error) {
	m, err := c.latest(ctx, key)
	return m.value(), err
}

func (c bucketClient) Put(ctx context.Context, key, value string) error {
	_, err := c.publish(ctx, key, value, nats.Header{})
	return err
}

const operationHeader = "KV-Operation"

// deletionMarker returns the header of a message that deletes its key. Such a message has no data.
func deletionMarker() nats.Header { return nats.Header{operationHeader: {"DEL"}} }

func (c bucketClient) Delete(ctx context.Context, key string) error {
	_, err := c.publish(ctx, key, "", deletionMarker())
	return err
}

// errCodeConcurrentUpdate rejects an update while another one of the same key is being replicated.
const errCodeConcurrentUpdate jetstream.ErrorCode = 10164

// Swap changes a key if it still has the revision in which it had the value old.
func (c bucketClient) Swap(ctx context.Context, key, old, value string) (done bool, seen string, err error) {
	m, err := c.latest(ctx, key)
	if err != nil || m.value() != old {
		return false, m.value(), harness.Definite(err)
	}
	_, err = c.publish(ctx, key, value, nats.Header{jetstream.ExpectedLastSubjSeqHeader: {fmt.Sprint(m.Seq)}})
	if hasCode(err, jetstream.JSErrCodeStreamWrongLastSequence) || hasCode(err, errCodeConcurrentUpdate) {
		return false, kv.Untold, nil
	}
	return err == nil, "", err
}

// logClient performs the workload log. A log is a subject of the stream, and the offset of a record
// is its sequence number.
type logClient struct{ *client }

func (c logClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	if op.F != history.Send {
		return harness.Definite(fmt.Errorf("a stream has no %v: use send and poll", op.F))
	}
	seq, err := c.publish(ctx, key, op.Arg.String(), nats.Header{})
	if err == nil {
		op.Out = history.Value(seq)
	}
	return err
}

// InvokeAll performs a poll.
func (c logClient) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	list, err := reader(c.fromLeader).records(ctx, c.subjectOf(key), uint64(op.Arg), max(int(op.Arg2), 1))
	return list, harness.Definite(err)
}
