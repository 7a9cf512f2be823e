package docs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const module = "github.com/assay-chaos/assay"

// A source is what one Go file declares. The files are parsed instead of built, because the examples
// are modules with dependencies of their own, and many tests are behind build tags.
type source struct {
	isTest    bool
	imports   []string // directories of this repository
	flags     []string
	goFlags   bool // it imports the package flag, whose flags go test passes on
	functions []string
}

// sources are the Go files of the repository by directory.
type sources map[string][]source

var definesFlag = regexp.MustCompile(`^((Bool|Count|Duration|Float64|U?[Ii]nt(64)?|String|Text)(Slice|Array)?)?(Var|Func)?P?$`)

func parseSources(t *testing.T) sources {
	all := sources{}
	require.NoError(t, walk(func(path string) error {
		if filepath.Ext(path) != ".go" || slices.Contains(strings.Split(pageName(path), "/"), "testdata") {
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err == nil {
			all[filepath.Dir(path)] = append(all[filepath.Dir(path)], sourceOf(file, strings.HasSuffix(path, "_test.go")))
		}
		return err
	}))
	return all
}

func sourceOf(file *ast.File, isTest bool) source {
	s := source{isTest: isTest}
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.ImportSpec:
			path := stringOf(node.Path)
			s.goFlags = s.goFlags || path == "flag"
			if dir, ours := strings.CutPrefix(path, module); ours {
				s.imports = append(s.imports, filepath.Join("..", dir))
			}
		case *ast.FuncDecl:
			s.functions = append(s.functions, node.Name.Name)
		case *ast.CallExpr:
			method, ok := node.Fun.(*ast.SelectorExpr)
			if ok && len(node.Args) >= 3 && definesFlag.MatchString(method.Sel.Name) {
				if i := slices.IndexFunc(node.Args[:2], func(e ast.Expr) bool { return stringOf(e) != "" }); i >= 0 {
					s.flags = append(s.flags, stringOf(node.Args[i]))
				}
			}
		}
	}
	return s
}

// stringOf returns the value of a string literal, and "" for any other expression.
func stringOf(e ast.Expr) (s string) {
	if literal, ok := e.(*ast.BasicLit); ok {
		s, _ = strconv.Unquote(literal.Value)
	}
	return s
}

// linked returns the files of the program in dir, or of its test binary.
func (all sources) linked(dir string, test bool) (files []source) {
	seen := map[string]bool{dir: true}
	for queue := []string{dir}; len(queue) > 0; queue = queue[1:] {
		for _, s := range all[queue[0]] {
			if s.isTest && (!test || queue[0] != dir) {
				continue
			}
			files = append(files, s)
			for _, imported := range s.imports {
				if !seen[imported] {
					seen[imported], queue = true, append(queue, imported)
				}
			}
		}
	}
	return files
}

// testFlags returns the flags of the test binary of dir, without those of go test itself.
func (all sources) testFlags(dir string) (names []string) {
	for _, s := range all.linked(dir, true) {
		if s.goFlags {
			names = append(names, s.flags...)
		}
	}
	return names
}

// hasTest reports whether dir has a test function that has one of the prefixes and matches.
func (all sources) hasTest(dir string, matches *regexp.Regexp, prefixes []string) bool {
	return slices.ContainsFunc(all[dir], func(s source) bool {
		return s.isTest && slices.ContainsFunc(s.functions, func(name string) bool {
			return matches.MatchString(name) && slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(name, p) })
		})
	})
}

// packages returns the directories that a pattern such as ./store/... selects from dir.
func (all sources) packages(dir, pattern string) (dirs []string) {
	pattern, recursive := strings.CutSuffix(pattern, "/...")
	top := filepath.Join(dir, pattern)
	for d := range all {
		if d == top || recursive && strings.HasPrefix(d, top+string(filepath.Separator)) {
			dirs = append(dirs, d)
		}
	}
	slices.Sort(dirs)
	return dirs
}
