package assemble

import (
	"errors"
	"fmt"
	"strings"
	"text/template"
)

// Work is counted in steps of roughly equal cost, so that a limit does not depend on the machine.
const (
	maxLoadSteps     = 1_000_000
	maxTemplateSteps = 100_000
	bytesPerStep     = 128
	// setupSteps is the cost of preparing a template, a node or a copied file.
	setupSteps = 20

	// maxValue and maxArguments bound what one call in a template can allocate.
	maxValue, maxArguments = 1 << 20, 100
	// maxCopied bounds the bytes of one entry of files.
	maxCopied = 1 << 30
)

var (
	errLoad = errors.New("the file is too much work to load: use fewer settings, nodes, files or loops")
	errLoop = errors.New("it exceeds 100,000 steps, 12 MiB of output or 1 MiB in one value: shorten its loops")

	errArguments = fmt.Errorf("a function has more than %d arguments: split the call", maxArguments)
)

// A Budget bounds the work for all settings of a file. A nil Budget has no limit.
type Budget struct{ steps int }

// Spend returns an error once the budget is exhausted.
func (b *Budget) Spend(steps int) error {
	if b == nil {
		return nil
	}
	if b.steps += steps; b.steps > maxLoadSteps {
		return errLoad
	}
	return nil
}

// expansion holds the output of one template, and bounds its work.
type expansion struct {
	out   strings.Builder
	steps int
}

func (e *expansion) spend(steps int) error {
	if steps > maxTemplateSteps-e.steps {
		return errLoop
	}
	e.steps += steps
	return nil
}

func (e *expansion) Write(text []byte) (int, error) {
	if err := e.spend(1 + len(text)/bytesPerStep); err != nil {
		return 0, err
	}
	return e.out.Write(text)
}

// metered accounts for the result of a command.
func (e *expansion) metered(v any) (any, error) {
	text, _ := v.(string)
	if len(text) > maxValue {
		return nil, errLoop
	}
	return v, e.spend(1 + len(text)/bytesPerStep)
}

// repeated accounts for the iterations of a loop before it begins.
func (e *expansion) repeated(v any) (int, error) {
	n, ok := typed(v).(int)
	if !ok {
		return 0, fmt.Errorf("range needs a whole number without quotes, not %#v", typed(v))
	}
	return n, e.spend(max(n, 0))
}

func (e *expansion) functions() template.FuncMap {
	return template.FuncMap{testedFunc: tested, meteredFunc: e.metered, repeatedFunc: e.repeated, "printf": printf}
}

func printf(pattern string, args ...any) (string, error) {
	if strings.Count(pattern, "%") > maxArguments { // verbs can repeat an argument
		return "", errArguments
	}
	return fmt.Sprintf(pattern, args...), nil
}
