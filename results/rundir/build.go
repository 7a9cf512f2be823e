package rundir

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strings"
	"sync"
)

// Build identifies the build of assay that ran the test.
type Build struct {
	Version  string `json:"version"`
	Revision string `json:"revision,omitempty"` // of the version control system
	Modified bool   `json:"modified,omitempty"` // with changes that no revision has
	Go       string `json:"go"`
	// Executable distinguishes builds that no version or revision identifies, such as those of
	// go run and go test. It is "" for all others.
	Executable string `json:"executable,omitempty"`
}

// ThisBuild describes the running program.
func ThisBuild() Build { return thisBuild() }

var thisBuild = sync.OnceValue(func() Build {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return Build{Version: "unknown", Executable: fingerprint()}
	}
	b := Build{Version: info.Main.Version, Go: info.GoVersion}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			b.Revision = s.Value
		case "vcs.modified":
			b.Modified = s.Value == "true"
		}
	}
	if b.Modified || b.Revision == "" && !strings.HasPrefix(b.Version, "v") {
		b.Executable = fingerprint()
	}
	return b
})

// fingerprint hashes the start of the running executable, or returns "" if it cannot be read.
// The linker puts the build ID there, which is a hash of the whole content. Reading all of the
// file would slow down every command.
func fingerprint() string {
	path, err := os.Executable()
	if err != nil {
		return ""
	}
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, io.LimitReader(f, 64<<10)); err != nil {
		return ""
	}
	return fmt.Sprintf("%.8x", sum.Sum(nil))
}

func (b Build) String() string {
	s := "assay " + b.Version
	if b.Revision != "" {
		s += " " + b.Revision[:min(12, len(b.Revision))]
	}
	if b.Modified {
		s += " with local changes"
	}
	return s
}
