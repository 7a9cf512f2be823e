package etcdreport

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/assay-chaos/assay/harness/watch"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// Change returns what a put or a delete does to its key. Long values are hashes, as in events.
func (a Action) Change() watch.Change {
	if a.Type == ActionDelete {
		return watch.Change{Key: a.Delete.Key, Delete: true}
	}
	return watch.Change{Key: a.Put.Key, Value: a.Put.Value.AsRead().String()}
}

// recordedWatch is an entry of a client's watch.json. The previous values and creation flags of
// events are not read.
type recordedWatch struct {
	Request   json.RawMessage
	Responses []recordedResponse
}

type recordedResponse struct {
	Events []struct {
		Type, Key string
		Value     Value
		Revision  int64
	}
	IsProgressNotify bool
	Revision, Time   int64
	Error            string
}

// WatchStep is the opening of a watch or one of its responses, as an operation that takes no time.
type WatchStep struct {
	Time     int64
	Request  Request
	Response Response
}

// ReadWatches reads a client's watch.json, and numbers its watches from first. It omits watches without
// a response or with a request of unknown form.
// A report does not say when a watch was opened, so that step directly precedes the first response.
func ReadWatches(r io.Reader, first int) (watches [][]WatchStep, err error) {
	d := json.NewDecoder(r)
	for n := 1; ; n++ {
		var recorded recordedWatch
		var steps []WatchStep
		if err = d.Decode(&recorded); err == io.EOF {
			return watches, nil
		} else if err == nil {
			steps, err = recorded.steps(first + len(watches))
		}
		if err != nil {
			return nil, fmt.Errorf("entry %d: %w", n, err)
		}
		if steps != nil {
			watches = append(watches, steps)
		}
	}
}

// request returns false if the request has an unknown form, or is missing, as in reports from before July 2023.
func (w recordedWatch) request() (watch.Request, bool) {
	if w.Request == nil {
		return watch.Request{}, false
	}
	var r struct {
		Key                                        string
		Revision                                   int64
		WithPrefix, WithProgressNotify, WithPrevKV bool
	}
	d := json.NewDecoder(bytes.NewReader(w.Request))
	d.DisallowUnknownFields() // they may select other events
	if d.Decode(&r) != nil {
		return watch.Request{}, false
	}
	// A negative revision promises no particular start.
	return watch.Request{Key: r.Key, Prefix: r.WithPrefix, From: max(r.Revision, 0), Progress: r.WithProgressNotify}, true
}

func (w recordedWatch) steps(id int) ([]WatchStep, error) {
	request, known := w.request()
	if !known || len(w.Responses) == 0 { // the events that an unknown request selects cannot be checked
		return nil, nil
	}
	open := watchop.Input{Kind: watchop.Open, Watch: id, Request: request}
	steps := []WatchStep{{Time: w.Responses[0].Time - 1, Request: Request{Type: TypeWatch, Watch: open}}}
	received := 0
	for n, r := range w.Responses {
		out, err := r.output()
		if err == nil && (r.Time < 1 || r.Time < steps[n].Time) {
			err = errors.New("its Time is missing, or earlier than that of the previous response")
		}
		if err != nil {
			return nil, fmt.Errorf("response %d: %w", n+1, err)
		}
		poll := watchop.Input{Kind: watchop.Poll, Watch: id, After: received}
		steps = append(steps, WatchStep{r.Time, Request{Type: TypeWatch, Watch: poll}, Response{Watch: out}})
		received += len(out.Responses)
	}
	return steps, nil
}

func (r recordedResponse) output() (out watchop.Output, err error) {
	var response watch.Response
	for _, e := range r.Events {
		if e.Type != ActionPut && e.Type != ActionDelete {
			return out, fmt.Errorf("an event has the Type %q, which is neither %s nor %s", e.Type, ActionPut, ActionDelete)
		}
		a := Action{Type: e.Type, Put: Put{Key: e.Key, Value: e.Value}}
		a.Delete.Key = e.Key
		response.Events = append(response.Events, watch.Event{Change: a.Change(), Revision: e.Revision})
	}
	if r.IsProgressNotify {
		response.Progress = r.Revision
	}
	if response.Events != nil || response.Progress != 0 {
		out.Responses = []watch.Response{response}
	}
	if strings.Contains(r.Error, "compacted") {
		out.Compacted = new(watch.Compacted)
	} else {
		out.Ended = r.Error != ""
	}
	return out, nil
}
