package results_test

import (
	"os"
	"reflect"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/results"
)

// go doc does not show the fields of an alias, so the comments have to list them.
func TestCommentsListTheFieldsOfAMatrix(t *testing.T) {
	source, err := os.ReadFile("results.go")
	require.NoError(t, err)

	for _, typ := range []reflect.Type{
		reflect.TypeFor[results.Matrix](), reflect.TypeFor[results.Row](), reflect.TypeFor[results.Cell](),
	} {
		comment := regexp.MustCompile(`(//.*\n)+type ` + typ.Name() + ` =`).Find(source)
		var listed, fields []string
		for _, m := range regexp.MustCompile(`//\t(\w+) `).FindAllSubmatch(comment, -1) {
			listed = append(listed, string(m[1]))
		}
		for field := range typ.Fields() {
			fields = append(fields, field.Name)
		}
		require.ElementsMatch(t, fields, listed, typ.Name())
	}
}
