package foreign

import "strings"

var nameSeparators = strings.NewReplacer("-", "", "_", "", " ", "", "?", "")

// IsFinalMark reports whether a field is named like final?, final-read?, is_final or finalRead.
func IsFinalMark(name string) bool {
	if len(name) < len("final") || !strings.ContainsAny(name, "fF") { // It runs for every field of every read.
		return false
	}
	name = strings.TrimPrefix(nameSeparators.Replace(strings.ToLower(name)), "is")
	return name == "final" || name == "finalread"
}
