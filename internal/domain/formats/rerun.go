package formats

import "fmt"

// HistoryChange compares the history of a saved failure that was run again with the recorded
// one, by their hashes in hexadecimal. It returns a remark for the user, or "" if they are equal.
func HistoryChange(recorded, now string) string {
	switch recorded {
	case now:
		return ""
	case "":
		return "it records no history hash, so its history may differ from the one that failed; the new history was checked"
	}
	return fmt.Sprintf("its history differs from the recorded one (%.12q, was %.12q), "+
		"because assay or the system under test has changed; the new history was checked", now, recorded)
}
