package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/kv"
)

// directGet, followed by a stream's name, is the subject of requests that any replica can answer.
const directGet = "$JS.API.DIRECT.GET."

// A query selects the last message of a subject, or its first one from a sequence number on.
type query struct {
	LastOf string `json:"last_by_subj,omitempty"`
	NextOf string `json:"next_by_subj,omitempty"`
	From   uint64 `json:"seq,omitempty"`
}

// A message is a stored message. The zero value means that there is none.
type message struct {
	Seq  uint64
	Data []byte
	// deletes means that the message is a deletion marker.
	deletes bool
}

// value returns what a key holds whose last message this is. Neither a marker nor an empty value has data.
func (m message) value() string {
	if m.Seq == 0 || m.deletes {
		return ""
	}
	return cmp.Or(string(m.Data), kv.EmptyValue)
}

// A reader answers a query. The client library's own methods cannot be used, because they send
// every read to a random replica if the stream allows that.
type reader func(context.Context, query) (message, error)

// fromLeader is the reader that asks the stream's leader.
func (c *client) fromLeader(ctx context.Context, q query) (message, error) {
	var response struct {
		Message struct {
			Seq     uint64
			Data    []byte
			Headers []byte `json:"hdrs"`
		}
	}
	err := request(ctx, c.conn, "$JS.API.STREAM.MSG.GET."+c.stream(), q, &response)
	if hasCode(err, jetstream.JSErrCodeMessageNotFound) {
		return message{}, nil
	}

	m := response.Message
	return message{Seq: m.Seq, Data: m.Data, deletes: bytes.Contains(m.Headers, []byte(operationHeader))}, err
}

// fromAnyReplica is the reader with which client libraries get a key. It supports only LastOf.
func (c *client) fromAnyReplica(ctx context.Context, q query) (message, error) {
	return c.direct(ctx, directGet+c.stream()+"."+q.LastOf, nil)
}

// fromOwnReplica is the reader that asks only the connected node; see [System.config].
func (c *client) fromOwnReplica(ctx context.Context, q query) (message, error) {
	body, err := json.Marshal(q)
	if err != nil {
		return message{}, err
	}
	return c.direct(ctx, directGet+c.stream(), body)
}

// direct performs a direct get, whose response is the message itself.
func (c *client) direct(ctx context.Context, subject string, body []byte) (message, error) {
	reply, err := c.conn.RequestWithContext(ctx, subject, body)
	if err != nil {
		return message{}, err
	}
	switch status := reply.Header.Get("Status"); status {
	case "":
		seq, err := strconv.ParseUint(reply.Header.Get(jetstream.SequenceHeader), 10, 64)
		return message{Seq: seq, Data: reply.Data, deletes: reply.Header.Get(operationHeader) != ""}, err
	case "404":
		return message{}, nil
	default:
		return message{}, fmt.Errorf("direct get: %s %s", status, reply.Header.Get("Description"))
	}
}

// records returns alternating sequence numbers and values of a subject's messages: up to limit of
// them, from a sequence number on.
func (read reader) records(ctx context.Context, subject string, from uint64, limit int) (list history.List, err error) {
	for range limit {
		m, err := read(ctx, query{NextOf: subject, From: from})
		if err != nil {
			return nil, err
		}
		if m.Seq == 0 {
			break
		}
		value, err := kv.DecodeNumber(string(m.Data))
		if err != nil {
			value = history.Garbage
		}
		list, from = append(list, history.Value(m.Seq), value), m.Seq+1
	}
	return list, nil
}
