package build

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

const assertingSource = `package p
import (
	a "` + assertPackage + `"
	"github.com/stretchr/testify/assert"
)
func f() {
	a.AlwaysLessThan[int](1, 2, "less" + (" than"), nil)
	a.AlwaysOrUnreachable(true, "or", nil)
	a.SometimesAll(nil, ` + "`all`" + `, nil)
	defer func() { a.Reachable("here", nil); a.Unreachable("there", nil) }()
	a.Always(true, variable, nil)
	assert.Always(true, "another package", nil)
}`

func TestCatalog(t *testing.T) {
	var found []string
	for _, a := range assertionsIn("p.go", []byte(assertingSource)) {
		found = append(found, fmt.Sprint(a.Kind, " ", a.Message, " ", a.Line))
	}
	require.Equal(t, []string{"always less than 7", "always-or-unreachable or 8", "sometimes all 9", "reachable here 10", "unreachable there 10"}, found)
}

func FuzzCatalog(f *testing.F) {
	f.Add(assertingSource)
	f.Fuzz(func(t *testing.T, text string) {
		for _, a := range assertionsIn("p.go", []byte(text)) {
			require.Positive(t, a.Line)
		}
	})
}
