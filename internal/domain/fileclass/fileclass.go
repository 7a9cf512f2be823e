// Package fileclass groups the files whose names differ only in numbers, such as the segments of a log.
package fileclass

import "regexp"

var numbered = regexp.MustCompile(`[[:alnum:]]*\d[[:alnum:]]*([-_.][[:alnum:]]*\d[[:alnum:]]*)*`)

// Of returns a name or a path with the placeholder in place of each run of words that contain digits.
func Of(name, placeholder string) string { return numbered.ReplaceAllLiteralString(name, placeholder) }

// NoDataDir is the empty directory on the faulty disk of a node whose role has no data.
const NoDataDir = "/assay-no-data"
