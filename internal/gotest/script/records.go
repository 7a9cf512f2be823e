package script

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/assay-chaos/assay/harness"
)

// records is the history of the calls that a script makes with its own clients, in the JSON-lines format. The order of
// the lines is the clock. It is safe for concurrent use.
type records struct {
	mu        sync.Mutex
	model     string
	lines     bytes.Buffer
	processes int // each call has its own
}

type event struct {
	Type    string `json:"type"`
	Process int    `json:"process"`
	F       string `json:"f"`
	Key     string `json:"key"`
	Value   any    `json:"value"`
	Error   string `json:"error,omitempty"`
}

// add appends an event. It gives an invocation a new process.
func (r *records) add(model string, e *event) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.model = cmp.Or(r.model, model)
	if model != r.model {
		return fmt.Errorf("the model is %q, but earlier calls have %q: use one model in a script", model, r.model)
	}
	if e.Type == "invoke" {
		e.Process = r.processes
		r.processes++
	}
	return json.NewEncoder(&r.lines).Encode(e)
}

// Record is documented in the module's root package.
func (s *Session) Record(model, f, key string, input any, perform func() (any, error)) error {
	e := event{Type: "invoke", F: f, Key: key, Value: input}
	s.record(model, &e)
	output, err := perform()
	switch {
	case err == nil && output == nil:
		e.Type = "ok"
	case err == nil:
		e.Type, e.Value = "ok", output
	case harness.IsDefinite(err):
		e.Type, e.Error = "fail", err.Error()
	default:
		e.Type, e.Error = "info", err.Error()
	}
	s.record(model, &e)
	return err
}

func (s *Session) record(model string, e *event) {
	if err := s.records.add(model, e); err != nil {
		s.noteFailure(fmt.Errorf("%s: record %s: %w", caller(), e.F, err))
		s.exit()
	}
}

// Records returns the model and the history of the recorded calls, which is empty if there were none.
func (s *Session) Records() (model string, lines []byte) {
	s.records.mu.Lock()
	defer s.records.mu.Unlock()
	return s.records.model, bytes.Clone(s.records.lines.Bytes())
}
