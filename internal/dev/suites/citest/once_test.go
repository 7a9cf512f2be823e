//go:build linux

package citest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// sampleTests returns a test file with a test that passes, followed by further code.
func sampleTests(name, imports, code string) *fstest.MapFile {
	const format = "package %s\nimport (\"testing\"; %s)\nfunc TestIn_%[1]s(*testing.T) {}\n%[3]s\n"
	return &fstest.MapFile{Data: fmt.Appendf(nil, format, name, imports, code)}
}

// sampleModule has a package for each reason to repeat a test, and one without a reason.
var sampleModule = fstest.MapFS{
	"go.mod":          {Data: []byte("module sample\ngo 1.27\n")},
	"plain/a_test.go": sampleTests("plain", "", ""),
	"sized/a_test.go": sampleTests("sized", "", `func TestLong(t *testing.T) { t.Run("part", (*testing.T).SkipNow) }`),
	"child/a_test.go": sampleTests("child", "", `const flag = "-test.run"`),
	"user/a_test.go":  sampleTests("user", `_ "sample/library"`, ""),
	"library/a.go":    {Data: []byte("package library\n")},
	"library/b.go":    {Data: []byte("//go:build chaos\n\npackage library\n")},
}

// onSample runs bash commands in a module, with the scripts of .ci on the PATH.
func onSample(t *testing.T, module fstest.MapFS, commands string) (string, error) {
	testsize.Long(t)
	need.Program(t, "bash")
	need.Program(t, "python3")
	scripts, err := filepath.Abs(root + "/.ci")
	require.NoError(t, err)

	bash := exec.CommandContext(t.Context(), "bash", "-eo", "pipefail", "-c", commands)
	bash.Dir = t.TempDir()
	bash.Env = append(bash.Environ(), "GOFLAGS=-vet=off", "PATH="+os.Getenv("PATH")+":"+scripts)
	require.NoError(t, os.CopyFS(bash.Dir, module))
	out, err := bash.CombinedOutput()
	return string(out), err
}

func TestOnlyTestsThatMayDifferAreRepeated(t *testing.T) {
	out, err := onSample(t, sampleModule, `
		go test -json ./... >/dev/null # A cached result must report its skips too.
		go test -json ./... | once record passed
		once plan passed >plan
		go test -v -tags chaos -exec "remaining '$PWD/plan'" ./...`)
	require.NoError(t, err, out)
	require.Contains(t, out, "sample/sized\t(cached)")

	var repeated []string
	for _, m := range regexp.MustCompile(`(?m)^--- PASS: (\w+)`).FindAllStringSubmatch(out, -1) {
		repeated = append(repeated, m[1])
	}
	require.ElementsMatch(t, []string{"TestLong", "TestIn_child", "TestIn_user"}, repeated, out)
}

func TestRecordPrintsFailures(t *testing.T) {
	module := fstest.MapFS{
		"go.mod":            sampleModule["go.mod"],
		"failing/a_test.go": sampleTests("failing", "", `func TestFails(t *testing.T) { t.Error("the reason") }`),
		"invalid/a_test.go": sampleTests("invalid", "", `var _ = missing`),
	}
	out, err := onSample(t, module, `go test -json ./... | once record passed`)

	require.Error(t, err)
	require.Contains(t, out, "the reason")
	require.Contains(t, out, "undefined: missing")
	require.NotContains(t, out, "TestIn_failing")
}
