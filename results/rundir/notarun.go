package rundir

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// notARun returns the error for a path without a [TestFile]. It names the run directories that
// the user may have meant.
func notARun(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return fmt.Errorf("%s is not a run directory: it does not exist", path)
	}
	const deepest = 2 // as in logs/node-0.log
	for parent, up := filepath.Clean(path), 0; up < deepest; up++ {
		if parent = filepath.Dir(parent); isRun(parent) {
			return fmt.Errorf("%s is not a run directory, but a part of one: use %s", path, parent)
		}
	}
	if !info.IsDir() {
		return fmt.Errorf("%s is not a run directory: it is a file", path)
	}
	var runs []string
	entries, _ := os.ReadDir(path) // without them, there is nothing to suggest
	for _, e := range entries {
		if dir := filepath.Join(path, e.Name()); isRun(dir) {
			runs = append(runs, textfmt.Printable(dir))
		}
	}
	if runs == nil {
		return fmt.Errorf("%s is not a run directory: it holds no %s", path, TestFile)
	}
	const most = 5
	count := textfmt.Plural(len(runs), "run")
	if more := len(runs) - most; more > 0 {
		runs = append(runs[:most], "and "+textfmt.Count(more)+" more")
	}
	return fmt.Errorf("%s is not a run directory, but contains %s:\n  %s", path, count, strings.Join(runs, "\n  "))
}

func isRun(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, TestFile))
	return err == nil
}
