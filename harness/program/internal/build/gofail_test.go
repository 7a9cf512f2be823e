package build

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

// The failpoints whose names begin with "yes" can be enabled.
const withFailpoints = `package p

func assayFailpoint(string) {}

// gofail: var noOutside struct{}
func f(n int, c chan int) int {
	// gofail: var yesFirst string
	// return len(yesFirst)
	var text = []string{
		// gofail: var noLiteral struct{}
		` + "`\n// gofail: var noString struct{}\n`" + `,
	}
	n++ // gofail: var noTrailing struct{}
	// gofail: label:
	switch n {
	// gofail: var noClause struct{}
	case 1:
		// gofail: var yesClause struct{}
		fallthrough
		// gofail: var noFallthrough struct{}
	case 2:
		// gofail: var yesEmptyClause struct{}
	}
	select {
	case <-c:
		if n > 0 {
			return 1
		}
		// gofail: var yesAfterIf struct{}
	}
	func() {
		// gofail: var yesClosure struct{}
		// gofail:var yesUnspaced struct{}
		// gofail:	var	yesTabs	struct{}
	}()
	if n > 0 {
		return len(text)
	} else {
		panic(n)
		// gofail: var noPanic struct{}
	}
	// gofail: var noEnd struct{}
}
`

func typeCheck(source []byte) error {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", source, 0)
	if err == nil {
		_, err = new(types.Config).Check("p", files, []*ast.File{file}, nil)
	}
	return err
}

func TestEnableFailpoints(t *testing.T) {
	var names []string
	for _, m := range regexp.MustCompile(`assayFailpoint\("(\w+)"\)`).FindAllSubmatch(enableFailpoints([]byte(withFailpoints)), -1) {
		names = append(names, string(m[1]))
	}
	want := []string{"yesFirst", "yesClause", "yesEmptyClause", "yesAfterIf", "yesClosure", "yesUnspaced", "yesTabs"}
	require.Equal(t, want, names)
	require.NoError(t, typeCheck([]byte(withFailpoints)))
	require.Nil(t, enableFailpoints([]byte("package p\n// gofail: var outside int\n")))
}

// A file that compiles still does with its failpoints, and keeps its lines.
func FuzzEnableFailpoints(f *testing.F) {
	f.Add([]byte(withFailpoints))
	f.Add(bytes.ReplaceAll([]byte(withFailpoints), []byte("\n"), []byte("\r\n")))
	f.Fuzz(func(t *testing.T, source []byte) {
		enabled := enableFailpoints(source)
		if enabled == nil {
			return
		}
		require.Equal(t, bytes.Count(source, []byte("\n")), bytes.Count(enabled, []byte("\n")))
		if typeCheck(source) == nil && bytes.Contains(source, []byte("\nfunc assayFailpoint(string) {}")) {
			require.NoError(t, typeCheck(enabled))
		}
	})
}
