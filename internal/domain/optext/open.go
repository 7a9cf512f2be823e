package optext

import (
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// openForms describes an open operation with its model's Describe, or else by its JSON.
func openForms(h *history.History, o *history.Op) forms {
	input, output := Text(h, o.Arg), Text(h, o.Out)
	if f, ok := watchForms(h.Model, input, output); ok {
		return f
	}
	said := described(h.Model, input, output)
	if said == "" {
		said = h.KindName(o) + "(" + textfmt.Clip(input, 80) + ")"
		if output != "" {
			said += " → " + textfmt.Clip(output, 80)
		}
	}
	said = textfmt.Clip(textfmt.Printable(said), 200)
	return forms{said, "did " + said, "do " + said, briefly(said)}
}

// briefly shortens a call and its result separately, so that a long call does not hide the result.
func briefly(said string) string {
	if call, answer, ok := strings.Cut(said, " → "); ok {
		return textfmt.Clip(call, 12) + " → " + textfmt.Clip(answer, 12)
	}
	return textfmt.Clip(said, 15)
}

// described returns a model's own description of an operation, "" if it has none or panics.
func described(model, input, output string) string {
	m := openmodel.Named(model)
	if m == nil || m.Describe == nil {
		return ""
	}
	defer func() { _ = recover() }() // a panic in Describe must not suppress the verdict
	op, err := m.Decode(input, output)
	if err != nil {
		return ""
	}
	return m.Describe(op)
}
