package exec

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/harness/watch"
)

// watchable returns the client with those interfaces of package watch that its program implements.
func (c *client) watchable() kv.Store {
	switch {
	case !slices.Contains(c.driver.Native, "watch"):
		return c
	case c.driver.supports("read-at"):
		return revisionReader{feed{c}}
	}
	return feed{c}
}

// feed is a [watch.Store].
type feed struct{ *client }

func (f feed) Features() watch.Features {
	return watch.Features{
		Transactions: f.driver.supports("watch-txn"),
		FutureStart:  f.driver.supports("watch-future"),
		Coalesces:    f.driver.supports("watch-coalescing"),
	}
}

func (f feed) Write(ctx context.Context, changes []watch.Change) (watch.Written, error) {
	r, err := f.do(ctx, request{Op: "write", Changes: changes})
	if err != nil {
		return watch.Written{}, err
	}
	return watch.Written{Revision: r.Revision, Absent: r.Absent}, nil
}

func (f feed) Watch(ctx context.Context, w watch.Request) (watch.Stream, error) {
	_, err := f.read(ctx, request{Op: "watch", Key: w.Key, Prefix: &w.Prefix, Revision: &w.From, Progress: &w.Progress})
	if f.watching = err == nil; err != nil {
		return nil, err
	}
	if f.driver.supports("progress") {
		return progressStream{stream{f}}, nil
	}
	return stream{f}, nil
}

// read performs a request that changes nothing, and that may need a revision that was discarded.
func (f feed) read(ctx context.Context, q request) (*reply, error) {
	r, err := f.do(ctx, q)
	if r != nil && r.Compacted != nil {
		return nil, watch.Compacted{Oldest: *r.Compacted}
	}
	return r, harness.Definite(err)
}

// revisionReader is a [watch.Reader].
type revisionReader struct{ feed }

func (f revisionReader) ReadAt(ctx context.Context, key string, revision int64) (string, error) {
	r, err := f.read(ctx, request{Op: "read-at", Key: key, Revision: &revision})
	if err != nil {
		return "", err
	}
	return r.Value.text, nil
}

// stream is a [watch.Stream].
type stream struct{ feed feed }

func (s stream) do(ctx context.Context, q request) (*reply, error) {
	if !s.feed.watching {
		return nil, harness.Definite(errors.New("the watch ended with its connection"))
	}
	return s.feed.read(ctx, q)
}

func (s stream) Receive(ctx context.Context, wait time.Duration) (watch.Response, error) {
	r, err := s.do(ctx, request{Op: "receive", WaitMS: max(wait.Milliseconds(), 1)})
	if err != nil {
		return watch.Response{}, err
	}
	response := watch.Response{Progress: r.Progress}
	for _, e := range r.Events {
		change := watch.Change{Key: e.Key, Delete: e.Delete}
		if !e.Delete {
			change.Value = e.Value.text
		}
		response.Events = append(response.Events, watch.Event{Change: change, Revision: e.Revision})
	}
	return response, nil
}

// Close sends nothing: the program ends its watch at the next watch or close request.
func (s stream) Close() error { return nil }

// progressStream is a [watch.ProgressRequester].
type progressStream struct{ stream }

func (s progressStream) RequestProgress(ctx context.Context) error {
	_, err := s.do(ctx, request{Op: "progress"})
	return err
}
