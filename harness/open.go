package harness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// An OpenClient is a Client that performs the operations of a user's model: [history.Update]
// and [history.Query]. Package model turns their JSON into Go values and back.
type OpenClient interface {
	// InvokeOpen performs an input on the key and returns its output. For its error
	// Invoke's rules hold. A refusal that tells something, such as "taken", is an output.
	InvokeOpen(ctx context.Context, key, input string) (output string, err error)
}

// ErrNotOpen is the error of a client that stands in front of one that is no [OpenClient].
var ErrNotOpen = errors.New("the workload has operations of its own, and the client is no harness.OpenClient")

// InvokeOpen passes an open operation on to a client. The error is [ErrNotOpen] if that
// cannot perform any.
func InvokeOpen(ctx context.Context, client any, key, input string) (string, error) {
	c, ok := client.(OpenClient)
	if !ok {
		return "", Definite(fmt.Errorf("%w, but a %T", ErrNotOpen, client))
	}
	return c.InvokeOpen(ctx, key, input)
}

// openCall is the JSON of a worker's open operation.
type openCall struct{ input, output string }

// checkOpen says what is wrong with an open operation that a generator offers.
func (r *run) checkOpen(op gen.Op) error {
	if request, _ := op.Input.(gen.Request); request.Kind == "" || !json.Valid([]byte(request.JSON)) {
		return r.generatorError("offered an open operation without a kind or an input: make it with its model's Op")
	}
	if r.test.Workload.Model == "" {
		return r.generatorError("offered an open operation, but Workload.Model names no model")
	}
	return nil
}

// recordOpen keeps the input of a worker's operation.
func (r *run) recordOpen(s *slot, request gen.Request) {
	s.open = openCall{input: request.JSON}
	s.op.Arg, s.op.Arg2 = r.rec.Text(request.JSON), r.rec.Text(request.Kind)
}

// doOpen performs an open operation, as a worker.
func (r *run) doOpen(ctx context.Context, s *slot, op *history.Op) error {
	var output string
	err := guard("Client.InvokeOpen", func() (err error) {
		output, err = InvokeOpen(ctx, s.client, r.test.Workload.Keys[op.Key], s.open.input)
		return err
	})
	switch {
	case errors.Is(err, ErrNotOpen):
		return clientBug{err}
	case errors.Is(err, ErrGarbled): // as a failure it would be judged by nobody
		return clientBug{fmt.Errorf("%v: return an output for that which the model refuses", err)}
	case err != nil:
		return err
	case !json.Valid([]byte(output)):
		return clientBug{fmt.Errorf("its output is no JSON: %q", output)}
	}
	s.open.output, op.Out = output, r.rec.Text(output)
	return nil
}
