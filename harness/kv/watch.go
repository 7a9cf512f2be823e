package kv

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/watch"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// pollWait is how long a poll waits for each response. It exceeds a round trip in a local network, so
// that one poll can drain more than a window of flow control.
const pollWait = 5 * time.Millisecond

// watcher performs the operations of the workload "watch", and holds the stream between them.
type watcher struct {
	stream watch.Stream // nil if none is open
	id     int
}

func (w *watcher) invoke(ctx context.Context, store any, input string) (string, error) {
	s, ok := store.(watch.Store)
	if !ok {
		return "", harness.Definite(fmt.Errorf("%w: for the workload watch, "+
			"the store (a %T) must implement watch.Store", harness.ErrNotOpen, store))
	}
	in, _, err := watchop.Decode(input, "")
	if err != nil {
		return "", harness.Definite(err)
	}
	var out watchop.Output
	switch in.Kind {
	case watchop.Write:
		if out.Written, err = s.Write(ctx, in.Changes); len(in.Applied(&out)) == 0 {
			out.Revision = 0 // it may not exist yet, and must not be read
		}
	case watchop.Read:
		out.Value, err = readAt(ctx, s, in)
	case watchop.Open:
		out.Can, err = w.open(ctx, s, in)
	case watchop.Poll:
		out, err = w.poll(ctx, in)
	}
	var refusal watch.Compacted
	switch {
	case err == nil:
	case in.Kind != watchop.Write && errors.As(err, &refusal):
		out.Compacted = &refusal
	case len(out.Responses) > 0: // a failed operation has no output
		out.Ended = true
	default:
		return "", err
	}
	return watchop.Encode(out), nil
}

func readAt(ctx context.Context, s watch.Store, in watchop.Input) (string, error) {
	r, ok := s.(watch.Reader)
	if !ok {
		return "", harness.Definite(fmt.Errorf("the store (a %T) does not implement watch.Reader", s))
	}
	value, err := r.ReadAt(ctx, in.Key, in.At)
	return value, harness.Definite(err)
}

func (w *watcher) open(ctx context.Context, s watch.Store, in watchop.Input) (watchop.Abilities, error) {
	w.close()
	can := watchop.Abilities{Features: s.Features()}
	_, can.Reads = s.(watch.Reader)
	stream, err := s.Watch(ctx, in.Request)
	if err != nil {
		return can, err
	}
	w.stream, w.id = stream, in.Watch
	_, can.Progress = stream.(watch.ProgressRequester)
	return can, nil
}

// poll returns the responses that it has received, also with an error.
func (w *watcher) poll(ctx context.Context, in watchop.Input) (out watchop.Output, err error) {
	if w.stream == nil || w.id != in.Watch { // the runner has replaced the client
		return watchop.Output{Ended: true}, nil
	}
	if p, ok := w.stream.(watch.ProgressRequester); ok && in.Progress {
		err = p.RequestProgress(ctx)
	}
	for err == nil && len(out.Responses) < cmp.Or(in.Limit, watchop.MostResponses) {
		var r watch.Response
		if r, err = w.stream.Receive(ctx, pollWait); err != nil || len(r.Events) == 0 && r.Progress == 0 {
			break
		}
		out.Responses = append(out.Responses, r)
	}
	if err != nil {
		w.close()
	}
	return out, err
}

func (w *watcher) close() {
	if w.stream != nil {
		_ = w.stream.Close() // nothing more is read from it
		w.stream = nil
	}
}
