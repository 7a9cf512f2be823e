// Package runkey defines the prefix that separates the keys of a run from the other keys of a shared store.
package runkey

import "strings"

const marker = "assay-"

// Prefix returns the prefix of a run, whose ID must have no hyphen.
func Prefix(run string) string { return marker + run + "-" }

// Trim returns a key without its [Prefix], if it has one.
func Trim(key string) string {
	rest, marked := strings.CutPrefix(key, marker)
	_, name, found := strings.Cut(rest, "-")
	if marked && found {
		return name
	}
	return key
}
