package assay_test

import (
	"os"
	"reflect"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/harness/program"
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
