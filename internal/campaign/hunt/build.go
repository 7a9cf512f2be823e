package hunt

import (
	"fmt"
	"os"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/internal/base/filehash"
	"github.com/assay-chaos/assay/results"
)

// Build is the program that has hunted.
type Build struct {
	results.Build
	// Hash is that of its file, where no version or revision says what it was built from, as
	// with go run or local changes. It is "" otherwise, and if the file cannot be read.
	Hash string `json:"hash,omitempty"`
}

// ThisBuild describes the running program.
func ThisBuild() Build { return thisBuild() }

var thisBuild = sync.OnceValue(func() Build { return identify(results.ThisBuild(), os.Executable) })

func identify(b results.Build, file func() (string, error)) Build {
	b.Executable = "" // a report has Hash in its place
	if !b.Modified && (b.Revision != "" || strings.HasPrefix(b.Version, "v")) {
		return Build{Build: b} // the same for every kind of processor
	}
	path, _ := file()                // without one, reading fails
	hash, _ := filehash.SHA256(path) // see Build.Hash
	return Build{b, fmt.Sprintf("%.16s", hash)}
}

func (b Build) String() string {
	s := b.Build.String() + " of " + b.Go
	if b.Hash != "" {
		s += " (program " + b.Hash + ")"
	}
	return s
}
