package assay_test

import (
	"os"
	"os/exec"
	"reflect"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

// go doc shows no fields of an alias, so the comments have them: all that there are.
func TestFieldsAreDocumented(t *testing.T) {
	documented(t, "assay.go", assay.Subject{}, assay.Setting{}, assay.Promise{})
	documented(t, "harness/program/program.go", program.Program{}, program.Fix{})
}

func documented(t *testing.T, file string, structs ...any) {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	for _, of := range structs {
		for _, f := range reflect.VisibleFields(reflect.TypeOf(of)) {
			if f.IsExported() && f.Name != "Beside" { // Main sets it
				require.Regexp(t, regexp.MustCompile(`(?m)^//\t(\w+, )?`+f.Name+`\b`), string(text))
			}
		}
	}
}

// Main exits, so its examples cannot have an output comment. Each runs in a child process instead.
func TestExamplesOfMain(t *testing.T) {
	testsize.Long(t)
	const childEnv = "ASSAY_TEST_EXAMPLE"
	examples := map[string]struct {
		run      func()
		prints   string
		statuses []int
	}{
		"chaos":   {ExampleMain_chaos, "HELD", []int{results.ExitHeld}},
		"quorums": {ExampleMain_quorums, `(?s)3/1/1 +no +✗.*3/2/2 +yes +✓`, []int{results.ExitHeld}},
		// The machine's load decides whether the budget is enough for a verdict.
		"nightly": {ExampleMain_nightly, "HELD|UNKNOWN", []int{results.ExitHeld, results.ExitUnknown}},
	}
	if name := os.Getenv(childEnv); name != "" {
		examples[name].run()
		t.Fatal("Main returned")
	}
	self, err := os.Executable()
	require.NoError(t, err)
	for name, example := range examples {
		t.Run(name, func(t *testing.T) {
			child := exec.CommandContext(t.Context(), self, "-test.run=^TestExamplesOfMain$")
			child.Dir = t.TempDir()
			child.Env = append(os.Environ(), childEnv+"="+name)
			output, err := child.CombinedOutput()
			require.Contains(t, example.statuses, child.ProcessState.ExitCode(), "%v\n%s", err, output)
			require.Regexp(t, example.prints, string(output))
		})
	}
}
