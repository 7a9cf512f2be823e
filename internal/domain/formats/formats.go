package formats

import (
	"encoding/json"
	"errors"
	"fmt"
)

// Format is one versioned format.
type Format struct {
	Name string
	// Field is what the format calls its version.
	Field string
	// Oldest is the first version that a release wrote, and Current the latest one.
	Oldest, Current int
}

// The formats.
var (
	History      = Format{"binary history", "version", 1, 5}
	HistoryHash  = Format{"history hash", "history_hash_version", 1, 2}
	HistoryLines = Format{"JSON-lines history", "version", 1, 3}

	Test       = Format{"test", "schema", 1, 1}
	Verdicts   = Format{"verdicts", "schema", 1, 1}
	Replicas   = Format{"replica states", "schema", 1, 1}
	Account    = Format{"run manifest", "schema", 1, 1}
	Trace      = Format{"trace", "schema", 1, 1}
	Statements = Format{"statements", "schema", 1, 1}
	Stacks     = Format{"stacks", "schema", 1, 1}
	Logs       = Format{"log description", "schema", 1, 1}
	Rerun      = Format{"rerun baseline", "schema", 1, 1}

	Explanation = Format{"explanation", "schema", 1, 1}

	Matrix        = Format{"matrix", "schema", 1, 1}
	Nightly       = Format{"nightly summary", "schema", 1, 1}
	KnownFailures = Format{"known failures", "schema", 1, 1}
	Hunt          = Format{"hunt report", "schema", 1, 1}
	Corpus        = Format{"hunt corpus", "schema", 1, 1}
	Case          = Format{"regression case", "schema", 1, 1}

	DataDirectory = Format{"data directory", "layout", 2, 2}
	NodeConfig    = Format{"node configuration", "version", 1, 1}
	ContextToken  = Format{"context token", "version", 1, 1}
	Peer          = Format{"peer protocol", "version", 1, 1}
)

// All lists the formats in the order of docs/reference/formats.md.
var All = []Format{
	History, HistoryHash, HistoryLines, Test, Verdicts, Replicas, Account, Trace, Statements, Stacks, Logs, Rerun,
	Explanation, Matrix, Nightly, KnownFailures, Hunt, Corpus, Case, DataDirectory, NodeConfig, ContextToken, Peer,
}

// ErrLater is wrapped by the error for a version that only a later assay reads.
var ErrLater = errors.New("upgrade assay, or read it with the version that wrote it")

// Check returns an error unless this assay reads the version. The error begins with source,
// which names the file or the sender.
func (f Format) Check(source string, version int) error {
	if f.Oldest <= version && version <= f.Current {
		return nil
	}
	remedy := ErrLater
	if version < f.Oldest {
		remedy = errors.New("it is damaged, or was not written by a release of assay")
	}
	return fmt.Errorf("%s has %s %d, and this assay reads %s of the %s format: %w", source, f.Field, version, f.Versions(), f.Name, remedy)
}

// Versions names the versions that this assay reads, as in "versions 1 to 2".
func (f Format) Versions() string {
	if f.Oldest == f.Current {
		return fmt.Sprintf("version %d", f.Current)
	}
	return fmt.Sprintf("versions %d to %d", f.Oldest, f.Current)
}

// DecodeJSON fills v from a JSON object that has its version in the field "schema". It checks
// the version first, because a later one may not fit v. Errors begin with path.
func (f Format) DecodeJSON(path string, data []byte, v any) error {
	var head struct {
		Schema int `json:"schema"`
	}
	if err := json.Unmarshal(data, &head); err != nil {
		return fmt.Errorf("%s is damaged: %w", path, err)
	}
	if err := f.Check(path, head.Schema); err != nil {
		return err
	}
	if err := json.Unmarshal(data, v); err != nil {
		return fmt.Errorf("%s is damaged: %w", path, err)
	}
	return nil
}
