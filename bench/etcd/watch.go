package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/watch"
)

// withWatches adds the promises about watches and revisions, which do not depend on how a node reads.
func withWatches(promises []assay.Promise) []assay.Promise {
	for _, c := range checkers.FeedClaims() {
		promises = append(promises, assay.Promise{Claim: c})
	}
	return promises
}

// Features makes the client a watch.Store, together with Write and Watch.
func (client) Features() watch.Features { return watch.Features{Transactions: true, FutureStart: true} }

func (c client) Write(ctx context.Context, changes []watch.Change) (watch.Written, error) {
	var ops []clientv3.Op
	for _, change := range changes {
		if change.Delete {
			ops = append(ops, clientv3.OpDelete(change.Key))
		} else {
			ops = append(ops, clientv3.OpPut(change.Key, c.pad(ctx, change.Value)))
		}
	}
	r, err := c.Txn(ctx).Then(ops...).Commit()
	if err != nil {
		return watch.Written{}, err
	}
	done := watch.Written{Revision: r.Header.Revision}
	for i, result := range r.Responses {
		if d := result.GetResponseDeleteRange(); d != nil && d.Deleted == 0 {
			done.Absent = append(done.Absent, changes[i].Key)
		}
	}
	return done, nil
}

// ReadAt makes the client a watch.Reader.
func (c client) ReadAt(ctx context.Context, key string, revision int64) (string, error) {
	r, err := c.Do(ctx, c.read(key, revision))
	if errors.Is(err, rpctypes.ErrCompacted) {
		err = watch.Compacted{}
	}
	return text(r.Get()), err
}

// Watch uses the gRPC stream directly, because the Watch of etcd's client resumes by itself and buffers
// without limit. The stream has its own connection with a fixed window, so that a slow consumer soon
// blocks the server.
func (c client) Watch(ctx context.Context, r watch.Request) (watch.Stream, error) {
	conn, err := grpc.NewClient("passthrough:///"+c.Endpoints()[0], grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithStaticStreamWindowSize(64<<10), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(math.MaxInt32)))
	if err != nil {
		return nil, err
	}
	life, cancel := context.WithCancel(context.Background())
	s := &stream{conn: conn, cancel: cancel, responses: make(chan *etcdserverpb.WatchResponse)}
	stop := context.AfterFunc(ctx, cancel)
	err = s.create(life, r, c.option(ctx, "watch-prev-kv") == "true")
	if !stop() {
		err = ctx.Err()
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	go s.pump(life)
	return s, nil
}

// stream is a watch.Stream and a watch.ProgressRequester.
type stream struct {
	conn      *grpc.ClientConn
	rpc       etcdserverpb.Watch_WatchClient
	cancel    context.CancelFunc
	responses chan *etcdserverpb.WatchResponse
	err       error // set before responses is closed
}

// create returns when the node has registered the watch.
func (s *stream) create(ctx context.Context, r watch.Request, prevKV bool) (err error) {
	if s.rpc, err = etcdserverpb.NewWatchClient(s.conn).Watch(ctx); err != nil {
		return err
	}
	create := &etcdserverpb.WatchCreateRequest{Key: []byte(r.Key), StartRevision: r.From, ProgressNotify: r.Progress, PrevKv: prevKV}
	if r.Prefix {
		create.RangeEnd = []byte(clientv3.GetPrefixRangeEnd(r.Key))
	}
	if err := s.rpc.Send(&etcdserverpb.WatchRequest{RequestUnion: &etcdserverpb.WatchRequest_CreateRequest{CreateRequest: create}}); err != nil {
		return err
	}
	created, err := s.rpc.Recv()
	if err == nil && (!created.Created || created.Canceled) {
		err = fmt.Errorf("the node did not create the watch: %v", created)
	}
	return err
}

// pump stays one response ahead of Receive, because Recv has no time limit.
func (s *stream) pump(ctx context.Context) {
	defer close(s.responses)
	for s.err == nil {
		var r *etcdserverpb.WatchResponse
		if r, s.err = s.rpc.Recv(); s.err != nil {
			return
		}
		select {
		case s.responses <- r:
		case <-ctx.Done():
			s.err = ctx.Err()
		}
	}
}

func (s *stream) Receive(ctx context.Context, wait time.Duration) (watch.Response, error) {
	select {
	case r, open := <-s.responses:
		if !open {
			return watch.Response{}, s.err
		}
		return convert(r)
	case <-time.After(wait):
		return watch.Response{}, nil
	case <-ctx.Done():
		return watch.Response{}, ctx.Err()
	}
}

func convert(r *etcdserverpb.WatchResponse) (out watch.Response, err error) {
	switch {
	case r.CompactRevision != 0:
		return out, watch.Compacted{Oldest: r.CompactRevision}
	case r.Canceled:
		return out, fmt.Errorf("the node canceled the watch: %s", r.CancelReason)
	case len(r.Events) == 0:
		out.Progress = r.Header.Revision
	}
	for _, e := range r.Events {
		change := watch.Change{Key: string(e.Kv.Key), Value: unpad(e.Kv.Value), Delete: e.Type == mvccpb.Event_DELETE}
		out.Events = append(out.Events, watch.Event{Change: change, Revision: e.Kv.ModRevision})
	}
	return out, nil
}

func (s *stream) RequestProgress(context.Context) error {
	// Receive reports a broken stream, after the responses that have arrived.
	_ = s.rpc.Send(&etcdserverpb.WatchRequest{RequestUnion: &etcdserverpb.WatchRequest_ProgressRequest{ProgressRequest: &etcdserverpb.WatchProgressRequest{}}})
	return nil
}

func (s *stream) Close() error {
	s.cancel()
	return s.conn.Close()
}
