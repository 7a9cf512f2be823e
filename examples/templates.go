// Package examples holds the example subject files, which are also the templates of assay init.
// This package is outside assay's supported API.
package examples

import "embed"

// Templates has a directory for each example with a subject file, and in it the files that the
// example needs.
//
//go:embed */assay.yaml */assay-accepted.yaml */client.py */node.py */*.proto
var Templates embed.FS
