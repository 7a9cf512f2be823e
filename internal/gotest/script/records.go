package script

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// records is the history of the calls that a script makes with its own clients, in the JSON-lines format. The order of
// the lines is the clock. It is safe for concurrent use.
type records struct {
	mu        sync.Mutex
	model     string
	lines     bytes.Buffer
	processes int // each call has its own
	// answered and unanswered count the calls that ended since the latest healing. An unanswered one has an unknown
	// outcome, and lastErr is the error of the latest.
	answered, unanswered int
	lastErr              string
}

func (r *records) noteHealing() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.answered, r.unanswered = 0, 0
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
	switch e.Type {
	case "invoke":
		e.Process = r.processes
		r.processes++
	case "info":
		r.unanswered++
		r.lastErr = e.Error
	default:
		r.answered++
	}
	return json.NewEncoder(&r.lines).Encode(e)
}

// Record is documented in the module's root package.
func (s *Session) Record(model, f, key string, input any, perform func() (any, error)) error {
	e := event{Type: "invoke", F: f, Key: key, Value: asText(input)}
	s.record(model, &e)
	output, err := perform()
	switch {
	case err == nil && output == nil:
		e.Type = "ok"
	case err == nil:
		e.Type, e.Value = "ok", asText(output)
	case harness.IsDefinite(err):
		e.Type, e.Error = "fail", err.Error()
	default:
		e.Type, e.Error = "info", err.Error()
	}
	s.record(model, &e)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls.add(fmt.Sprintf("%s: recorded %s %q: %s %s", caller(), f, key, e.Type,
		textfmt.Clip(textfmt.Printable(cmp.Or(e.Error, fmt.Sprint(e.Value))), 120)))
	return err
}

// asText converts bytes, which JSON would encode in base64.
func asText(value any) any {
	if raw, ok := value.([]byte); ok && raw != nil {
		return string(raw)
	}
	return value
}

func (s *Session) record(model string, e *event) {
	s.mu.Lock()
	ended := s.ended
	s.mu.Unlock()
	if ended {
		s.exit()
	}
	if err := s.records.add(model, e); err != nil {
		s.noteFailure(fmt.Errorf("%s: record %s: %w", caller(), e.F, err))
		s.exit()
	}
}

// Records returns the model and the history of the recorded calls, which is empty if there were none. It is an error
// if none was answered since the latest healing, because calls of unknown outcome fit every history.
func (s *Session) Records() (model string, lines []byte, err error) {
	r := &s.records
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.unanswered > 0 && r.answered == 0 {
		err = fmt.Errorf("the recorded calls show nothing, because each since the last healing returned an error, "+
			"such as %q; return nil without an error for an absent key", r.lastErr)
	} else if r.unanswered > 0 {
		s.notice(fmt.Sprintf("some of the last recorded calls have an unknown outcome, such as %q", r.lastErr))
	}
	return r.model, bytes.Clone(r.lines.Bytes()), err
}
