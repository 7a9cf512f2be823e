package workloads

import (
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/kv"
)

// Decode parses the value of a key: a number or a list.
//
// Deprecated: Use [kv.Decode].
func Decode(text string) (value history.Value, list history.List, err error) { return kv.Decode(text) }
