// Package internal writes assertions. Like the real SDK before v0.8.0, it needs to truncate its file.
package internal

import (
	"encoding/json"
	"os"
)

var (
	file    = open()
	written = map[[2]any]bool{}
)

func open() *os.File {
	f, err := os.OpenFile(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil || f.Truncate(0) != nil {
		return nil
	}
	return f
}

// Write writes the first pass and the first failure of an assertion.
func Write(kind string, mustHit, condition bool, message string, details map[string]any, source string, line int) {
	if key := [2]any{message, condition}; file != nil && !written[key] {
		written[key] = true
		json.NewEncoder(file).Encode(map[string]any{"antithesis_assert": map[string]any{
			"id": message, "message": message, "assert_type": kind, "hit": true, "must_hit": mustHit, "condition": condition,
			"details": details, "location": map[string]any{"file": source, "begin_line": line},
		}})
	}
}
