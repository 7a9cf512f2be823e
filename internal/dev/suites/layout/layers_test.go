package layout

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	module = "github.com/assay-chaos/assay"
	root   = "../../../.."
)

// layers lists the folders from the bottom up. A package belongs to the longest folder that contains
// it, and may import only its own folder and lower layers. Folders of one layer are thus independent.
var layers = [][]string{
	{"internal/base"},
	{"internal/domain", "internal/campaign/tally", "internal/campaign/confidence"},
	{"harness/history", "store"},
	{"harness/watch", "internal/domain/uptime"},
	{"internal/domain/watchop"},
	{"internal/domain/etcdreport"},
	{"internal/domain/optext"},
	{"harness", "harness/history/exchange"},
	{"internal/domain/leaderrule", "internal/domain/zonelist"},
	{"harness/driver/http"},
	{"harness/driver/grpc"},
	{"harness/program/instrument", "internal/domain/crashpoint"},
	{"internal/domain/linked", "internal/campaign/leadership"},
	{"harness/internal/realworld/namespaces"},
	{"harness/sim", "harness/program", "harness/docker", "harness/local", "nemesis", "checkers"},
	{"harness/cluster", "workloads", "internal/domain/failure", "internal/diagnose/violation"},
	{"subject", "results/rundir", "internal/campaign/ledger"},
	{"internal/diagnose/timeline", "subject/subjectfile", "subject/adopt", "store/theory"},
	{"internal/simstore"},
	{"results", "store/sut"},
	{"internal/run"},
	{"internal/diagnose/life"},
	{"internal/campaign"},
	{"internal/diagnose", "results/serve"},
	{"internal/cli", "internal/gotest"},
	{"."},
}

// folderOf returns the folder of a package and its layer, or -1 for a package that no layer may import.
func folderOf(pkg string) (folder string, layer int) {
	if moved[pkg] != "" || pkg == "results/claims" {
		return pkg, -1
	}
	layer = -1
	for i, folders := range layers {
		for _, f := range folders {
			if within(pkg, f) && len(f) > len(folder) {
				folder, layer = f, i
			}
		}
	}
	return folder, layer
}

func within(pkg, folder string) bool { return strings.HasPrefix(pkg+"/", folder+"/") }

// outside are the folders that may import anything, as may tests and main packages.
var outside = []string{".git", "bench", "examples", "internal/dev", "checkers/internal/checktest"}

// eachImport calls visit for every import of one of our packages by a file that the layers apply to.
func eachImport(t *testing.T, visit func(file, pkg string)) {
	imports := 0
	require.NoError(t, fs.WalkDir(os.DirFS(root), ".", func(file string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && (d.Name() == "testdata" || slices.Contains(outside, file)) {
			return fs.SkipDir
		}
		if err != nil || path.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") {
			return err
		}
		source, err := parser.ParseFile(token.NewFileSet(), filepath.Join(root, file), nil, parser.ImportsOnly)
		if err != nil || source.Name.Name == "main" {
			return err
		}
		from, upper := folderOf(path.Dir(file))
		require.NotEmpty(t, from, "%s belongs to no layer", file)
		for _, spec := range source.Imports {
			pkg, ours := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), module)
			if !ours || upper < 0 || path.Base(file) == "vendored.go" { // That file is never built.
				continue
			}
			imports++
			visit(file, path.Clean("."+pkg))
		}
		return nil
	}))
	require.Greater(t, imports, 1000)
}

func TestImportsPointDown(t *testing.T) {
	eachImport(t, func(file, pkg string) {
		from, upper := folderOf(path.Dir(file))
		to, lower := folderOf(pkg)
		if to != from && (lower < 0 || lower >= upper) {
			t.Errorf("%s imports %s, which is not in a lower layer", file, pkg)
		}
	})
}

// treeOf returns the top-level folder of a file. Each folder of internal counts as one.
func treeOf(file string) string {
	parts := strings.Split(path.Dir(file), "/")
	if parts[0] == "internal" {
		return path.Join(parts[:2]...)
	}
	return parts[0]
}

func TestDomainPackagesAreShared(t *testing.T) {
	users := map[string][]string{}
	eachImport(t, func(file, pkg string) {
		if within(pkg, "internal/domain") && !slices.Contains(users[pkg], treeOf(file)) {
			users[pkg] = append(users[pkg], treeOf(file))
		}
	})
	require.NotEmpty(t, users)
	for pkg, trees := range users {
		if len(trees) == 1 {
			t.Errorf("only %s imports %s: move the package next to its owner", trees[0], pkg)
		}
	}
}
