package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/assay-chaos/assay/harness/watch"
)

// A watch ends after silentHeartbeats heartbeats without any message.
const (
	heartbeat        = time.Second
	silentHeartbeats = 3
)

// Features makes the client a watch.Store, together with Write and Watch. A bucket discards the
// older values of a key, and a plain stream keeps them.
func (c bucketClient) Features() watch.Features { return watch.Features{Coalesces: !c.plain()} }

// Write publishes one change. Its revision is the message's sequence number.
func (c bucketClient) Write(ctx context.Context, changes []watch.Change) (watch.Written, error) {
	header := nats.Header{}
	if changes[0].Delete {
		header = deletionMarker()
	}
	seq, err := c.publish(ctx, changes[0].Key, changes[0].Value, header)
	return watch.Written{Revision: int64(seq)}, err
}

// Watch creates an ordered consumer, as the client libraries do to watch a bucket. Their
// implementation is not used, because it recreates the consumer by itself.
func (c bucketClient) Watch(ctx context.Context, r watch.Request) (watch.Stream, error) {
	sub, err := c.conn.SubscribeSync(c.conn.NewInbox())
	if err != nil {
		return nil, err
	}
	config := jetstream.ConsumerConfig{
		DeliverSubject: sub.Subject, FilterSubject: c.subjectOf(r.Key), DeliverPolicy: jetstream.DeliverNewPolicy,
		AckPolicy: jetstream.AckNonePolicy, MaxDeliver: 1, Replicas: 1, MemoryStorage: true,
		FlowControl: true, IdleHeartbeat: heartbeat,
	}
	if r.Prefix {
		config.FilterSubject = c.subjectOf(">")
	}
	if r.From > 0 {
		config.DeliverPolicy, config.OptStartSeq = jetstream.DeliverByStartSequencePolicy, uint64(r.From)
	}
	create := map[string]any{"stream_name": c.stream(), "config": config}
	if err := request(ctx, c.conn, "$JS.API.CONSUMER.CREATE."+c.stream(), create, new(struct{})); err != nil {
		return nil, errors.Join(err, sub.Unsubscribe())
	}
	return &consumer{sub: sub, prefix: c.subjectOf(""), heard: time.Now()}, nil
}

// consumer is a watch.Stream. Messages may be dropped on their way to the client, so the server
// numbers its deliveries. A gap in these numbers ends the watch, and the workload resumes it.
type consumer struct {
	sub       *nats.Subscription
	prefix    string    // of the subjects of keys
	delivered uint64    // the number of the last delivery
	heard     time.Time // when the last message was received
}

func (c *consumer) Receive(ctx context.Context, wait time.Duration) (watch.Response, error) {
	limited, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	for {
		m, err := c.sub.NextMsgWithContext(limited)
		if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
			if time.Since(c.heard) > silentHeartbeats*heartbeat {
				return watch.Response{}, errors.New("the consumer sends no heartbeats")
			}
			return watch.Response{}, nil
		}
		if err != nil {
			return watch.Response{}, err
		}
		if c.heard = time.Now(); m.Header.Get("Status") == "" {
			return c.event(m)
		}
		if err := c.control(m); err != nil {
			return watch.Response{}, err
		}
	}
}

var errDropped = errors.New("a delivery of the consumer did not arrive")

func (c *consumer) event(m *nats.Msg) (watch.Response, error) {
	meta, err := m.Metadata()
	if err != nil {
		return watch.Response{}, err
	}
	if c.delivered++; meta.Sequence.Consumer != c.delivered {
		return watch.Response{}, errDropped
	}
	change := watch.Change{Key: strings.TrimPrefix(m.Subject, c.prefix), Value: string(m.Data), Delete: m.Header.Get(operationHeader) != ""}
	return watch.Response{Events: []watch.Event{{Change: change, Revision: int64(meta.Sequence.Stream)}}}, nil
}

// control handles a heartbeat or a flow control request.
func (c *consumer) control(m *nats.Msg) error {
	last := m.Header.Get("Nats-Last-Consumer")
	switch {
	case m.Header.Get("Status") != "100":
		return fmt.Errorf("the consumer ended: %s %s", m.Header.Get("Status"), m.Header.Get("Description"))
	case last != "" && last != strconv.FormatUint(c.delivered, 10):
		return errDropped
	case m.Reply != "":
		return m.Respond(nil)
	}
	return nil
}

// Close unsubscribes. The server then deletes the consumer.
func (c *consumer) Close() error { return c.sub.Unsubscribe() }
