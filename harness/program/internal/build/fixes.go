package build

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/assay-chaos/assay/harness/internal/antithesis/gosdk"
)

// Fix makes a module build for the simulated host which by itself does not, most
// often because it lists the systems that it knows. The module is not touched: the
// go command is shown another one.
//
// A replace line in your go.mod that leads to a directory, with a mended copy, does
// the same.
type Fix struct {
	// Module is what the module's path and version begin with, such as
	// "go.etcd.io/bbolt@" or "go.etcd.io/bbolt@v1.3.". The longest counts.
	Module string
	// Build are files that are built whatever their names and build constraints say.
	// Each stands for all files whose path ends in it. Skip are files that are not built.
	Build, Skip []string
	// Add are more files: their paths in the module, and their content.
	Add map[string]string

	optional   bool   // it is skipped, and no error, if the module lacks a file of Build
	preferUnix bool   // the module's files for wasip1 may compile and not work, so they are tried last
	lenient    bool   // its files for Linux work, although they name calls that the simulator refuses
	edits      []edit // each applies if its text is there
	onlyWith   string // it applies only to programs that import this package
	surface    bool   // package unix gets its surface for Linux
}

// Optional returns copies of fixes that are skipped for a version of their module that they do not fit.
func Optional(fixes []Fix) []Fix {
	fixes = slices.Clone(fixes)
	for i := range fixes {
		fixes[i].optional = true
	}
	return fixes
}

// knownFixes are for what the choice of a system (port.go) cannot repair, or would take long to find.
var knownFixes = []Fix{
	{Module: "golang.org/x/sys@", surface: true, Add: map[string]string{
		"unix/assay_wasip1.go": source("unix/assay_wasip1.go"), "unix/" + callsFile: source("unix/" + callsFile),
	}},
	// UDP servers, such as those of DNS, ask for control messages. They work without getting any.
	{Module: "golang.org/x/net@", onlyWith: "golang.org/x/net/ipv4", edits: []edit{{"ipv4/control_stub.go",
		"on bool) error {\n\treturn errNotImplemented", "on bool) error {\n\treturn nil"}}},
	sdkWithoutCgo,
	{Module: "go.etcd.io/bbolt@", Build: []string{"bolt_amd64.go"}},
	{Module: "github.com/boltdb/bolt@", Build: []string{"bolt_amd64.go"}},
	{Module: "github.com/cockroachdb/pebble@", Build: pebbleUnix, Skip: []string{"vfs/file_lock_generic.go"}},
	{Module: "github.com/cockroachdb/pebble/v2@", Build: pebbleUnix, Skip: []string{"vfs/file_lock_generic.go"}},
	// Badger maps twice this size, which is all the addresses that a process has.
	{Module: "github.com/dgraph-io/badger", preferUnix: true, edits: []edit{{"options.go", "ValueLogFileSize: 1<<30 - 1,", "ValueLogFileSize: 32 << 20,"}}},
	{Module: "github.com/dgraph-io/ristretto", preferUnix: true},
	{Module: "github.com/edsrzf/mmap-go@", preferUnix: true},
	{Module: "github.com/gofrs/flock@", Build: []string{"flock_unix.go"}, Skip: []string{"flock_others.go"}},
	{Module: "github.com/hashicorp/go-sockaddr@", Build: []string{"route_info_linux.go"}},
	{Module: "github.com/hashicorp/go-syslog@", Build: []string{"unix.go"}},
	{Module: "github.com/bgentry/speakeasy@", Add: map[string]string{"assay_wasip1.go": "package speakeasy\n\nvar getPassword = readline\n"}},
	{Module: "github.com/mattn/go-isatty@", Add: map[string]string{"assay_wasip1.go": source("isatty/assay_wasip1.go")}, Skip: []string{"isatty_others.go"}},
	// Each connection reserves this number of 64 KiB pages.
	{Module: "github.com/ncruces/go-sqlite3@", preferUnix: true, lenient: true,
		edits: []edit{{"wrap.go", "{Max: 4096}", "{Max: 1024}"}}},
	{Module: "github.com/sirupsen/logrus@", Build: []string{"terminal_check_js.go"}, Skip: []string{"terminal_check_wasip1.go"}},
	{Module: "github.com/sirupsen/logrus@v1.1"}, // from v1.10 on it builds as it is
}

var pebbleUnix = []string{
	"internal/rawalloc/rawalloc_64bit.go",
	"vfs/default_unix.go",
	"vfs/disk_usage_unix.go",
	"vfs/errors_unix.go",
	"vfs/file_lock_unix.go",
}

// longestFix returns the fix with the longest Module that matches path@version, or nil.
func longestFix(module string, fixes []Fix) (best *Fix) {
	for i, f := range fixes {
		if strings.HasPrefix(module, f.Module) && (best == nil || len(f.Module) > len(best.Module)) {
			best = &fixes[i]
		}
	}
	return best
}

// fixOf returns the fix for a module whose files are in m.Dir, or nil. A user's own fix has precedence.
func fixOf(m module, own []Fix) (*Fix, error) {
	name := m.Path + "@" + m.Version
	if fix := longestFix(name, own); fix != nil {
		switch missing, err := fix.missing(m.Dir); {
		case err != nil || missing == "":
			return fix, err
		case !fix.optional:
			return nil, fmt.Errorf("the fix for %s does not apply to %s, which has no file %s: correct or remove the Fix", fix.Module, name, missing)
		}
	}
	fix := longestFix(name, knownFixes)
	if fix == nil || fix.Module == sdkWithoutCgo.Module && !gosdk.NeedsCgo(m.Version) {
		return nil, nil
	}
	missing, err := fix.missing(m.Dir)
	if missing != "" { // this version keeps its Unix code in other files
		fix = &Fix{Module: fix.Module, preferUnix: true}
	}
	return fix, err
}

// missing returns an element of Build that matches no file below dir, or "".
func (f *Fix) missing(dir string) (string, error) {
	left := slices.Clone(f.Build)
	if len(left) == 0 {
		return "", nil
	}
	err := walkModule(dir, func(name, _ string) error {
		left = slices.DeleteFunc(left, endOf(name))
		return nil
	})
	if err != nil || len(left) == 0 {
		return "", err
	}
	return left[0], nil
}

// adds reports whether the fix, which may be nil, adds a file to a directory of the module.
func (f *Fix) adds(dir string) bool {
	return f != nil && slices.ContainsFunc(slices.Collect(maps.Keys(f.Add)), func(name string) bool { return path.Dir(name) == path.Clean(dir) })
}

// walkModule calls visit with the name in the module, and the path, of each file that can be built.
func walkModule(dir string, visit func(name, file string) error) error {
	return fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fmt.Errorf("%s: %w", dir, err)
		case !d.IsDir():
			return visit(name, filepath.Join(dir, filepath.FromSlash(name)))
		case d.Name() == "testdata":
			return fs.SkipDir
		}
		return nil
	})
}

// nowhere is a directory of the module that is not there. Mended modules are seen below
// it, by a relative name, as programs contain the name.
const nowhere = "/.assay/"

// mend shows the go command a mended module at a directory, which may be the module's own.
func (o *overlay) mend(fix Fix, m module, at string) error {
	if at != m.Dir {
		o.origins[at] = m.Dir
	}
	err := walkModule(m.Dir, func(name, file string) error {
		shown := filepath.Join(at, filepath.FromSlash(name))
		switch i := slices.IndexFunc(fix.edits, func(e edit) bool { return e.file == name }); {
		case slices.ContainsFunc(fix.Build, endOf(name)):
			return o.force(shown, file)
		case slices.ContainsFunc(fix.Skip, endOf(name)):
			o.Replace[shown] = ""
		case i >= 0:
			b, err := os.ReadFile(file)
			if err != nil {
				return err
			}
			return o.derive(shown, file, bytes.Replace(b, []byte(fix.edits[i].old), []byte(fix.edits[i].new), 1))
		case at != m.Dir && isEmptyAssembly(file):
		case at != m.Dir && !strings.HasSuffix(name, "_test.go"):
			o.Replace[shown] = file
		}
		return nil
	})
	if err != nil {
		return err
	}
	for name, content := range fix.Add {
		if err := o.derive(filepath.Join(at, filepath.FromSlash(name)), addedName(m, name), []byte(content)); err != nil {
			return err
		}
	}
	if fix.surface {
		if err := o.unixSurface(m, at); err != nil {
			return err
		}
	}
	if mod := filepath.Join(at, "go.mod"); at != m.Dir && o.Replace[mod] == "" { // from before there were any
		return o.put(mod, []byte("module "+m.Path+"\n"))
	}
	return nil
}

// addedName is what messages call a file that a fix adds.
func addedName(m module, name string) string {
	return fmt.Sprintf("[added to %s by a Fix] %s", m.Path, name)
}

// unixSurface adds the generated file to package unix of golang.org/x/sys.
func (o *overlay) unixSurface(m module, at string) error {
	s, err := surfaceOf(filepath.Join(m.Dir, "unix"), "unix", nil, o.syscall)
	if err != nil {
		return err
	}
	origin := addedName(m, "unix/"+generatedFile)
	return o.derive(filepath.Join(at, "unix", generatedFile), origin, []byte(s.code.String()))
}

// isEmptyAssembly reports whether a file is assembly that defines nothing. Packages have one to permit
// functions without a body, which go:linkname permits too. The assembler cannot run below nowhere.
func isEmptyAssembly(file string) bool {
	if filepath.Ext(file) != ".s" {
		return false
	}
	b, err := os.ReadFile(file)
	return err == nil && !bytes.Contains(b, []byte("(SB)"))
}

// forced ends the name of a file that is built in spite of its constraints. A name that ends in a
// system or an architecture is a constraint too.
const forced = "_assay.go"

// plainName returns the name that a file has if it is not forced.
func plainName(name string) string {
	if stem, ok := strings.CutSuffix(name, forced); ok {
		return stem + ".go"
	}
	return name
}

// force builds a file, which the go command knows as shown, whatever its constraints are.
func (o *overlay) force(shown, file string) error {
	b, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	o.Replace[shown] = ""
	return o.derive(strings.TrimSuffix(shown, ".go")+forced, file, unconstrained(b))
}

// endOf says whether a path ends in one that is asked for.
func endOf(name string) func(string) bool {
	return func(end string) bool { return strings.HasSuffix("/"+name, "/"+end) }
}

// unconstrained removes a Go file's build constraints, and keeps its line numbers.
func unconstrained(source []byte) []byte {
	var b strings.Builder
	header := true
	for line := range strings.Lines(string(source)) {
		header = header && !strings.HasPrefix(line, "package ")
		if header && (strings.HasPrefix(line, "//go:build ") || strings.HasPrefix(line, "// +build ")) {
			line = "\n"
		}
		b.WriteString(line)
	}
	return []byte(b.String())
}

// relocate changes a go.mod or go.work, so that it takes some modules from below nowhere.
func (o *overlay) relocate(root string, modules []string) error {
	if len(modules) == 0 {
		return nil
	}
	content, err := os.ReadFile(root)
	if err != nil {
		return err
	}
	file, err := parseRoot(root, content)
	if err != nil {
		return err
	}
	for _, path := range modules {
		if err := file.replace(path, "."+nowhere+path); err != nil {
			return err
		}
	}
	return o.put(root, file.format())
}

// rootFile is what decides which modules are built: a go.mod, or a go.work.
type rootFile struct {
	mod  *modfile.File
	work *modfile.WorkFile
}

func parseRoot(name string, content []byte) (f rootFile, err error) {
	if filepath.Base(name) == "go.mod" {
		f.mod, err = modfile.Parse(name, content, nil)
	} else {
		f.work, err = modfile.ParseWork(name, content, nil)
	}
	return f, err
}

func (f rootFile) replace(path, with string) error {
	if f.mod == nil {
		if err := dropReplace(f.work.Replace, path, f.work.DropReplace); err != nil {
			return err
		}
		return f.work.AddReplace(path, "", with, "")
	}
	if err := dropReplace(f.mod.Replace, path, f.mod.DropReplace); err != nil {
		return err
	}
	return f.mod.AddReplace(path, "", with, "")
}

// dropReplace removes the lines for a module, as one for a version would win.
func dropReplace(lines []*modfile.Replace, path string, drop func(path, version string) error) error {
	for _, r := range lines {
		if r.Old.Path == path {
			if err := drop(path, r.Old.Version); err != nil {
				return err
			}
		}
	}
	return nil
}

func (f rootFile) format() []byte {
	if f.mod == nil {
		f.work.Cleanup()
		return modfile.Format(f.work.Syntax)
	}
	f.mod.Cleanup()
	return modfile.Format(f.mod.Syntax)
}
