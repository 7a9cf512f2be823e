package rundir

import (
	"encoding/hex"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/formats"
)

// hashVersion accompanies a history hash in a file. Files without it have a hash of version 1 or 2.
type hashVersion struct {
	HashVersion int `json:"history_hash_version,omitempty"`
}

func versionOf(hash string) hashVersion {
	if hash == "" {
		return hashVersion{}
	}
	return hashVersion{formats.HistoryHash.Current}
}

// check refuses a hash that this assay cannot compute, which would look like a changed history.
func (v hashVersion) check(path string) error {
	if v.HashVersion == 0 {
		return nil
	}
	return formats.HistoryHash.Check(path, v.HashVersion)
}

// Judged reports whether h is the history that the verdicts are about.
func (v *Verdicts) Judged(h *history.History) bool { return hasHash(h, v.HistoryHash) }

func hasHash(h *history.History, text string) bool {
	sum, err := hex.DecodeString(text)
	return err == nil && len(sum) == 32 && h.HasHash([32]byte(sum))
}
