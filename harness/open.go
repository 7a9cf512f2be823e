package harness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// An OpenClient is a Client that performs open operations, which a user-defined model describes:
// [history.Update] and [history.Query]. Package model converts their JSON to and from Go values.
type OpenClient interface {
	// InvokeOpen applies an input to the key and returns the output. Errors are as for Invoke. A
	// rejection that carries information, such as "taken", is an output and not an error.
	InvokeOpen(ctx context.Context, key, input string) (output string, err error)
}

// ErrNotOpen is returned by a wrapper whose underlying client is not an [OpenClient].
var ErrNotOpen = errors.New("the workload has open operations, but the client does not implement harness.OpenClient")

// InvokeOpen forwards an open operation to a client. It returns [ErrNotOpen] if the client is not
// an [OpenClient].
func InvokeOpen(ctx context.Context, client any, key, input string) (string, error) {
	c, ok := client.(OpenClient)
	if !ok {
		return "", Definite(fmt.Errorf("%w (it is a %T)", ErrNotOpen, client))
	}
	return c.InvokeOpen(ctx, key, input)
}

// openCall is the JSON of a worker's open operation.
type openCall struct{ input, output string }

// checkOpen validates an open operation from the generator.
func (l *load) checkOpen(op gen.Op) error {
	if request, _ := op.Input.(gen.Request); request.Kind == "" || !json.Valid([]byte(request.JSON)) {
		return l.generatorError("offered an open operation without a kind or an input: create it with its model's Op")
	}
	if l.test.Workload.Model == "" {
		return l.generatorError("offered an open operation, but Workload.Model names no model")
	}
	return nil
}

// recordOpen records the input of a worker's operation.
func (cs *clients) recordOpen(s *slot, request gen.Request) {
	s.open = openCall{input: request.JSON}
	s.op.Arg, s.op.Arg2 = cs.rec.Text(request.JSON), cs.rec.Text(request.Kind)
}

// doOpen is the part of [clients.do] that performs an open operation.
func (cs *clients) doOpen(ctx context.Context, s *slot, op *history.Op) error {
	var output string
	err := guard("Client.InvokeOpen", func() (err error) {
		output, err = InvokeOpen(ctx, s.client, cs.keys()[op.Key], s.open.input)
		return err
	})
	switch {
	case errors.Is(err, ErrNotOpen):
		return clientBug{err}
	case errors.Is(err, ErrGarbled): // checkers would ignore a failed operation
		return clientBug{fmt.Errorf("%v: return an output that the model rejects instead", err)}
	case err != nil:
		return err
	case !json.Valid([]byte(output)):
		return clientBug{fmt.Errorf("the output is not valid JSON: %q", output)}
	}
	s.open.output, op.Out = output, cs.rec.Text(output)
	return nil
}
