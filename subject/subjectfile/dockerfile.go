//go:build !wasip1

package subjectfile

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/assay-chaos/assay/subject/subjectfile/internal/assemble"
)

// outsideDir holds, in a run directory, the Dockerfiles from outside the subject file's directory.
const outsideDir = "outside"

// readsContext matches the instructions of a Dockerfile that can read its build context.
var readsContext = regexp.MustCompile(`(?im)^\s*(COPY|ADD)\s|--mount\b`)

// build locates a Dockerfile and its context. A run directory keeps a copy of only the Dockerfile.
func (f *folder) build(dockerfile, context string) (b assemble.Build, err error) {
	kept := keptName(dockerfile)
	isCopy := len(f.dirs) > 1
	if b.Dockerfile = filepath.Join(f.dirs[0], kept); !isCopy || !exists(b.Dockerfile) {
		if b.Dockerfile, err = f.locate(dockerfile); err != nil {
			return b, err
		}
	}
	text, err := os.ReadFile(b.Dockerfile)
	if err != nil {
		return b, err
	}
	if b.Text = string(text); len(text) <= maxCopy {
		f.files[kept] = text
	}
	if ignored, err := os.ReadFile(b.Dockerfile + ".dockerignore"); err == nil && len(ignored) <= maxCopy {
		f.files[kept+".dockerignore"] = ignored
	}

	context = cmp.Or(context, filepath.Dir(dockerfile))
	if !isCopy || filepath.IsAbs(context) {
		b.Context, err = f.locate(context)
		return b, err
	}
	// A context such as "." exists everywhere. The Dockerfile identifies the original directory.
	for _, dir := range f.dirs[1:] {
		b.Context = filepath.Join(dir, context)
		if dir != f.dirs[0] && exists(b.Context) &&
			(filepath.IsAbs(dockerfile) || exists(filepath.Join(dir, dockerfile))) {
			return b, nil
		}
	}
	if readsContext.Match(text) {
		return b, fmt.Errorf("a run directory keeps the Dockerfile but not its build context, and %s is not here: "+
			"in %s, set the image's context to the absolute path of those files, or name a built image",
			filepath.Join(f.dirs[1], context), f.rolesFile())
	}
	b.Context = filepath.Dir(b.Dockerfile)
	return b, nil
}

// rolesFile names the file that defines the roles of a copy.
func (f *folder) rolesFile() string {
	if f.files[composedFile] != nil {
		return filepath.Join(f.dirs[0], composedFile)
	}
	return "the subject file"
}

// keptName returns the name of a Dockerfile's copy in a run directory.
func keptName(dockerfile string) string {
	name := filepath.ToSlash(filepath.Clean(strings.TrimPrefix(dockerfile, filepath.VolumeName(dockerfile))))
	if filepath.IsLocal(dockerfile) {
		return name
	}
	return path.Join(outsideDir, strings.ReplaceAll(name, "../", "up/"))
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
