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
