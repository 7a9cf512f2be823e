package subjectfile

import (
	"path/filepath"

	"github.com/assay-chaos/assay/subject"
)

// Load returns a subject without settings. This build is a test that serves the clients of another subject in
// the program world, and has no access to the file. The clients of a subject file run elsewhere.
func Load(path string) (*subject.Subject, error) {
	return &subject.Subject{File: filepath.Base(path), Path: path}, nil
}
