package need

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// skippedVariable names the file in which .ci/bare collects the tests that need a program that it has hidden. The name
// differs each time, so go test does not reuse the result of a package that has such a test.
const skippedVariable = "ASSAY_TEST_SKIPPED"

// packageDir is read before a test can change the directory.
var packageDir, _ = filepath.Abs(".")

// Program returns the path of an installed program, or of the first alternative that is installed. An absolute name
// may be a pattern. A test that runs in a child process must call Program in the parent.
func Program(t testing.TB, name string, alternatives ...string) string {
	t.Helper()
	for _, candidate := range append([]string{name}, alternatives...) {
		if matches, _ := filepath.Glob(candidate); filepath.IsAbs(candidate) && len(matches) > 0 {
			candidate = matches[len(matches)-1]
		}
		if path, err := exec.LookPath(candidate); err == nil {
			return path
		}
	}

	if list := os.Getenv(skippedVariable); list != "" {
		if err := recordSkip(list, t.Name()); err != nil {
			t.Fatal(err)
		}
		t.Skipf("needs %s, which is hidden", name)
	} else {
		Facility(t, name, exec.ErrNotFound)
	}
	return ""
}

// recordSkip appends a line with the top-level test and its directory.
func recordSkip(list, test string) error {
	file, err := os.OpenFile(list, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()

	topLevel, _, _ := strings.Cut(test, "/")
	_, err = fmt.Fprintf(file, "%s\t%s\n", topLevel, packageDir)
	return err
}
