package rundir

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/assay-chaos/assay/internal/base/atomicfile"
)

// ComposedFile, in [SubjectDir], holds the roles that a compose file was converted to.
const ComposedFile = "compose-roles.yaml"

// WriteSubject copies a subject's files, by relative name, into [SubjectDir]. A file that starts
// with "#!" becomes executable.
func (d *Dir) WriteSubject(files map[string][]byte) error {
	for name, content := range files {
		if !filepath.IsLocal(name) {
			return fmt.Errorf("the subject's file %q is outside its directory", name)
		}
		path := d.SubjectPath(name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return explain("making the directory for the subject's files", err)
		}
		if err := d.write(filepath.Join(SubjectDir, name), atomicfile.Bytes(content)); err != nil {
			return err
		}
		if !bytes.HasPrefix(content, []byte("#!")) {
			continue
		}
		if err := os.Chmod(path, 0o755); err != nil {
			return explain("making "+name+" executable", err)
		}
	}
	return nil
}

// SubjectPath is where the copy of one of the subject's files is, or will be.
func (d *Dir) SubjectPath(name string) string { return filepath.Join(d.path, SubjectDir, name) }

// UseCopy makes the test's commands load the directory's copy of the subject file.
func (d *Dir) UseCopy(t *Test) {
	for _, command := range []*[]string{&t.Replay, &t.Standalone} {
		if i := slices.Index(*command, "-f") + 1; t.SubjectFile != "" && i > 0 && i < len(*command) {
			*command = slices.Clone(*command)
			(*command)[i] = d.SubjectPath(t.SubjectFile)
		}
	}
}
