package cli

import (
	"encoding/json"
	"io"
)

// printIndented prints the output of --json for a command that has a single result.
func printIndented(w io.Writer, result any) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	return enc.Encode(result)
}
