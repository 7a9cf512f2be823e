package kv

import (
	"context"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/valueform"
)

// EmptyValue is what [Store.Get] returns for a key whose value is empty, since "" means that the key is absent.
const EmptyValue = valueform.EmptyText

// HeldFor is [Held] for the text of a given key. Use it in the Inspect of a system whose clients come from [New],
// because those store the numbers of some keys in unusual forms, such as empty or binary values.
func HeldFor(r *harness.Replica, key, text string) { Held(r, valueform.Plain(key, text)) }

// encode returns what a write stores. In a form, the number comes last, so that a truncated value is garbled.
func encode(ctx context.Context, key string, number history.Value) string {
	if !valueform.InForm(key) {
		return harness.OpOptionsOf(ctx).Pad(number.String())
	}
	if number == 0 && valueform.Empty.Has(key) {
		return ""
	}

	text := valueform.Prefix(key) + number.String()
	padding := max(0, harness.OpOptionsOf(ctx).Size-len(text))
	return strings.Repeat(" ", padding) + text
}
