package subjectfile

import (
	_ "embed"
	"testing"

	"github.com/assay-chaos/assay/subject"
)

// Schema is the JSON Schema of a subject file.
//
//go:embed assay.schema.json
var Schema string

// DefaultName is the file that [Load] looks for in a directory.
const DefaultName = "assay.yaml"

// Must is [Load] for a test, which it ends on an error.
func Must(t testing.TB, path string) *subject.Subject {
	t.Helper()
	s, err := Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return s
}
