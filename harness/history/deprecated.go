package history

import (
	"path/filepath"
	"slices"
	"strings"
)

// Sides returns the groups of nodes that a partition separates, or nil.
//
// Deprecated: Use f.Partition.Sides.
func (f *Fault) Sides() [][]int { return f.Partition.Sides() }

// Format names a file format of histories.
//
// Deprecated: Use Format of package exchange. A conversion keeps the meaning.
type Format string

// The values of [Format].
//
// Deprecated: Use Assay, JSONL, EDN and Log of package exchange.
const (
	FormatAssay Format = "assay"
	FormatJSONL Format = "jsonl"
	FormatEDN   Format = "edn"
	FormatLog   Format = "log"
)

// Formats returns the values of [Format].
//
// Deprecated: Use the constants of package exchange.
func Formats() []Format { return []Format{FormatAssay, FormatJSONL, FormatEDN, FormatLog} }

// FormatOf returns the format that a file's extension names.
//
// Deprecated: Use FormatOf of package exchange.
func FormatOf(name string) (Format, bool) {
	f := Format(strings.TrimPrefix(strings.ToLower(filepath.Ext(name)), "."))
	if f == "ndjson" {
		f = FormatJSONL
	}
	return f, slices.Contains(Formats(), f)
}
