package build

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/modproxy"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// goFile returns a Go file with a build constraint, which may be "". Its code is on line 4.
func goFile(constraint, pkg, code string) string {
	if constraint != "" {
		constraint = "//go:build " + constraint
	}
	return constraint + "\n\npackage " + pkg + "\n" + code + "\n"
}

// programOf serves modules, given without a go.mod, and returns a program that requires them.
func programOf(t *testing.T, modules map[string]modproxy.Files, main modproxy.Files) Program {
	main["go.mod"] = "module example.org/program\n\ngo 1.22\n"
	for _, module := range slices.Sorted(maps.Keys(modules)) {
		path, version, _ := strings.Cut(module, "@")
		modules[module]["go.mod"] = "module " + path + "\n\ngo 1.22\n"
		main["go.mod"] += "require " + path + " " + version + "\n"
	}
	modproxy.Serve(t, modules)
	return Program{Package: ".", Dir: modproxy.Module(t, main)}
}

// buildAgain builds as another process would, and returns the program.
func buildAgain(t *testing.T, p Program) string {
	built.Clear()
	name, _, err := Build(t.Context(), p, nil)
	require.NoError(t, err)
	program, err := os.ReadFile(name)
	require.NoError(t, err)
	return string(program)
}

// countBuilds puts a go command into PATH that counts how often it has to compile.
func countBuilds(t *testing.T) func() int {
	actual, err := exec.LookPath("go")
	require.NoError(t, err)
	need.Program(t, "sh")
	dir := t.TempDir()
	log := filepath.Join(dir, "log")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go"), []byte("#!/bin/sh\necho $1 >>'"+log+"'\nexec '"+actual+"' \"$@\"\n"), 0o755))
	t.Setenv("PATH", dir+string(filepath.ListSeparator)+os.Getenv("PATH"))
	return func() int {
		text, _ := os.ReadFile(log)
		require.NoError(t, os.RemoveAll(log))
		return strings.Count(string(text), "build\n")
	}
}

func TestUnixFilesAreChosen(t *testing.T) {
	testsize.Long(t)
	p := programOf(t, map[string]modproxy.Files{
		"example.org/db@v1.0.0": {
			"lock/lock.go":       goFile("", "lock", "var Text = text"),
			"lock/lock_unix.go":  goFile("unix", "lock", `import "syscall"; var text, _ = "<lock unix>", syscall.FcntlFlock`),
			"lock/placeholder.s": "// Permits functions without a body.\n",
			"only/only_linux.go": goFile("", "only", `const Text = "<only linux>"`),
			"poll/poll.go":       goFile("", "poll", "const Text = text"),
			"poll/poll_linux.go": goFile("", "poll", `import "syscall"; const text, _ = "<poll linux>", syscall.EPOLLIN`),
			"poll/poll_bsd.go":   goFile("freebsd || darwin", "poll", `const text = "<poll bsd>"`),
			"last/last.go":       goFile("", "last", "const Text = text"),
			"last/last_linux.go": goFile("", "last", `import "syscall"; const text, _ = "<last linux>", syscall.EPOLLIN`),
			"last/last_bsd.go":   goFile("freebsd || darwin", "last", `import "syscall"; var text, _ = "<last bsd>", syscall.Kqueue`),
			"size/size.go":       goFile("", "size", "const Text = text"),
			"size/size_64.go":    goFile("amd64 || arm64", "size", `const text = "<size 64>"`),
			"part/part.go":       goFile("", "part", ""),
			"part/part_linux.go": goFile("", "part", `const Text = "<part linux>"`),
			"via/via.go":         goFile("", "via", "const Text = text"),
			"via/via_linux.go":   goFile("", "via", `import _ "example.org/db/c"; const text = "<via linux>"`),
			"via/via_darwin.go":  goFile("", "via", `const text = "<via darwin>"`),
			"c/c.go":             goFile("", "c", `import "C"`),
			"fine/fine_linux.go": goFile("", "fine", `const Text = "<fine linux>"`),
			"fine/fine_other.go": goFile("!linux", "fine", `const Text = "<fine other>"`),
			"fine/optional.go":   goFile("", "fine", `import "C"; func Unused() {}`),
		},
		// The built-in fix for this module names a file that this version lacks.
		"github.com/gofrs/flock@v0.0.1": {
			"posix.go": goFile("unix", "flock", `const Text = "<flock unix>"`),
			"stub.go":  goFile("!unix", "flock", `const Text = "<flock stub>"`),
		},
	}, modproxy.Files{
		"main.go": goFile("", "main", `import ("example.org/db/lock"; "example.org/db/only"; "example.org/db/poll"; "example.org/db/size"
			"example.org/db/last"; "example.org/db/part"; "example.org/db/via"; "example.org/db/fine"; "example.org/program/own"; "github.com/gofrs/flock")
			func main() { print(last.Text + lock.Text + only.Text + poll.Text + size.Text + part.Text + via.Text + fine.Text + own.Text + flock.Text) }`),
		"own/own_linux.go": goFile("", "own", `const Text = "<own linux>"`),
	})
	check := func(program string) {
		for _, want := range []string{"last linux", "lock unix", "only linux", "poll bsd", "size 64", "part linux", "via darwin", "fine other", "own linux", "flock unix"} {
			require.True(t, strings.Contains(program, "<"+want+">"), "the program lacks %q", want)
		}
	}
	builds := countBuilds(t)
	var reported []string
	_, _, err := Build(t.Context(), p, func(doing string) { reported = append(reported, doing) })
	require.NoError(t, err)
	require.Contains(t, reported, "built example.org/db/poll with its files for freebsd")
	require.Equal(t, 1, builds(), "the type check has made all choices")
	first := buildAgain(t, p)
	check(first)
	builds()

	require.NoError(t, os.Chtimes(filepath.Join(p.Dir, "main.go"), time.Now(), time.Now()))
	require.True(t, first == buildAgain(t, p))
	require.Equal(t, 1, builds(), "the choices are remembered")

	path, _ := FindSources(t.Context(), p).Locate("example.org/db@v1.0.0/lock/lock_unix" + forced)
	require.FileExists(t, path)

	vendor := exec.CommandContext(t.Context(), "go", "mod", "vendor")
	vendor.Dir = p.Dir
	require.NoError(t, vendor.Run())
	check(buildAgain(t, p))

	require.NoError(t, os.WriteFile(filepath.Join(p.Dir, "own", "own_wasip1.go"), []byte(goFile("", "own", `const Text = "<own wasip1>"`)), 0o644))
	require.True(t, strings.Contains(buildAgain(t, p), "<own wasip1>"), "a choice is void once its package changes")
}

func TestErrorsNameRealFiles(t *testing.T) {
	testsize.Long(t)
	p := programOf(t, map[string]modproxy.Files{"example.org/db@v1.0.0": {
		"db.go":      goFile("", "db", "var _ = lock"),
		"db_unix.go": goFile("unix", "db", `import "syscall"; var lock = syscall.Kqueue`),
	}}, modproxy.Files{"main.go": goFile("", "main", `import _ "example.org/db"; func main() {}`)})
	const dir = `\S+/example.org/db@v1.0.0/`
	for _, x := range []struct {
		fix  Fix
		want string
	}{
		{Fix{}, dir + `db.go:4:9: undefined: lock\nIts files for linux do not build either:\n\t` + dir + `db_unix.go:4:38: undefined: syscall.Kqueue`},
		{Fix{Build: []string{"db_unix.go"}}, `example.org/db, imported by \S+\n\t` + dir + `db_unix.go:4:38: undefined: syscall.Kqueue`},
		{Fix{Add: map[string]string{"more.go": goFile("", "db", "var lock = typo")}}, `\t\[added to example.org/db by a Fix\] more.go:4:12: undefined: typo`},
	} {
		x.fix.Module = "example.org/db@"
		p.Fixes = []Fix{x.fix}
		_, _, err := Build(t.Context(), p, nil)
		require.Error(t, err)
		require.Regexp(t, x.want, filepath.ToSlash(err.Error()))
		require.NotRegexp(t, `work-\d|\.assay`, err.Error())
	}
}

func TestWhatCannotRunFailsBeforeCompiling(t *testing.T) {
	testsize.Long(t)
	importing := func(path, code string) string {
		return goFile("", "main", `import x "`+path+`"; func main() { `+code+` }`)
	}
	p := programOf(t, map[string]modproxy.Files{
		"example.org/c@v1.0.0": {
			"all/c.go":           goFile("", "all", `import "C"; func Open() {}`),
			"inner/c.go":         goFile("", "inner", `import "C"; func open() {}`),
			"inner/go.go":        goFile("", "inner", `func Open() { open() }`),
			"outer/c.go":         goFile("", "outer", `import "C"; func Open() {}`),
			"outer/go.go":        goFile("", "outer", `const Version = 1`),
			"go-sqlite3/c.go":    goFile("", "sqlite3", `import "C"; func Open() {}`),
			"go-sqlite3/stub.go": goFile("!cgo", "sqlite3", `func Open() {}`),
		},
		"modernc.org/libc@v1.0.0": {"libc_linux.go": goFile("", "libc", "func Open() {}")},
	}, modproxy.Files{
		"all/main.go":    importing("example.org/c/all", "x.Open()"),
		"inner/main.go":  importing("example.org/c/inner", "x.Open()"),
		"outer/main.go":  importing("example.org/c/outer", "x.Open()"),
		"unused/main.go": importing("example.org/c/outer", "print(x.Version)"),
		"stub/main.go":   importing("example.org/c/go-sqlite3", "x.Open()"),
		"libc/main.go":   importing("modernc.org/libc", "x.Open()"),
	})
	builds := countBuilds(t)
	for name, want := range map[string]string{"all": "uses cgo", "inner": "uses cgo", "outer": "uses cgo", "stub": "is a stub", "libc": "modernc.org/sqlite"} {
		p.Package = "./" + name
		_, _, err := Build(t.Context(), p, nil)
		for _, part := range []string{want, "imported by example.org/program/" + name, "--world local"} {
			require.ErrorContains(t, err, part)
		}
	}
	require.Zero(t, builds())

	p.Package = "./unused"
	buildAgain(t, p)
	p.Package, p.Fixes = "./stub", []Fix{{Module: "example.org/c@"}}
	buildAgain(t, p)
}

func TestAllObstaclesAreReportedBeforeCompiling(t *testing.T) {
	testsize.Long(t)
	p := programOf(t, map[string]modproxy.Files{"example.org/db@v1.0.0": {
		"low/low.go":   goFile("", "low", `import "syscall"; func Open() { syscall.Kqueue() }`),
		"high/high.go": goFile("", "high", `import ("syscall"; "example.org/db/low"); func Open() { low.Open(); syscall.Kevent() }`),
		"c/c.go":       goFile("", "c", `import "C"; func Open() {}`),
	}}, modproxy.Files{"main.go": goFile("", "main", `import ("syscall"; "example.org/db/c"; "example.org/db/high")
		func main() { c.Open(); high.Open(); syscall.Setsid(); syscall.Revoke("") }`)})
	builds := countBuilds(t)
	_, _, err := Build(t.Context(), p, nil)
	for _, part := range []string{
		"4 packages cannot be built", "syscall.Kqueue", "syscall.Kevent", "syscall.Revoke", "uses cgo",
		"fixes: [{module: example.org/db@,", "//go:build !wasip1", "--world local",
	} {
		require.ErrorContains(t, err, part)
	}
	require.NotContains(t, err.Error(), "Setsid")
	require.Zero(t, builds())
}

func TestObstaclesHaveRemediesThatApply(t *testing.T) {
	p := programOf(t, map[string]modproxy.Files{"example.org/db@v1.0.0": {
		"asm/a.go":         goFile("", "asm", "func Sum()"),
		"asm/a_amd64.s":    "\n",
		"linked/a.go":      goFile("", "linked", "import _ \"unsafe\"\n//go:linkname now runtime.nanotime\nfunc now() int64"),
		"linked/a_amd64.s": "\n",
		"c/c.go":           goFile("", "c", `import "C"`),
	}}, modproxy.Files{"main.go": goFile("", "main",
		`import (_ "example.org/db/asm"; _ "example.org/db/linked"; _ "example.org/db/c"); func main() {}`)})
	p.Fixes = []Fix{{Module: "example.org/program@"}}
	_, _, err := Build(t.Context(), p, nil)
	require.Error(t, err)
	require.Regexp(t, `(?s)own module.*Edit the files.*2 packages cannot be built.*Sum has assembly.*fixes: .*`+
		`uses cgo.*image: \{programs:`, err.Error())
}

func TestReplaceDirectivesOfAModuleWithAVersion(t *testing.T) {
	testsize.Long(t)
	module := func(name, goMod, code string) modproxy.Files {
		return modproxy.Files{"go.mod": "module example.org/" + name + "\n\ngo 1.22\n" + goMod, "code.go": code}
	}
	modproxy.Serve(t, map[string]modproxy.Files{
		"example.org/server@v1.5.0": module("server", `require (
				example.org/server/api v1.0.0
				example.org/lib v1.0.0
			)
			replace example.org/server/api => ./api
			replace example.org/unused => ./absent
			replace example.org/lib => example.org/fork v1.0.0
			`, `package main; import ("example.org/lib"; "example.org/server/api"); func main() { print(lib.Text + api.Text) }`),
		"example.org/lib@v1.0.0":        module("lib", "", "package lib"),
		"example.org/fork@v1.0.0":       module("lib", "", `package lib; const Text = "fork"`),
		"example.org/server/api@v1.0.0": module("server/api", "", "package api"),
		"example.org/server/api@v1.1.0": module("server/api", "", "package api"),
		"example.org/server/api@v1.2.0": module("server/api", "", `package api; const Text = "api"`),
		"example.org/server/api@v1.3.0": module("server/api", "", "package api"),
	})
	proxy := strings.TrimPrefix(os.Getenv("GOPROXY"), "file://") + "/example.org/server/"
	require.NoError(t, os.WriteFile(proxy+"api/@v/list", []byte("v1.0.0\nv1.1.0\nv1.2.0\nv1.3.0\n"), 0o644))
	for name, year := range map[string]string{
		"api/@v/v1.0.0": "2020", "api/@v/v1.1.0": "2021", "@v/v1.5.0": "2022", "api/@v/v1.2.0": "2023", "api/@v/v1.3.0": "2024",
	} {
		info := `{"Version":"` + filepath.Base(name) + `","Time":"` + year + `-01-01T00:00:00Z"}`
		require.NoError(t, os.WriteFile(proxy+name+".info", []byte(info), 0o644))
	}
	dir, path, err := cache{t.TempDir()}.requiring(t.Context(), "example.org/server@v1.5.0")
	require.NoError(t, err)
	require.True(t, strings.Contains(buildAgain(t, Program{Package: path, Dir: dir}), "forkapi"))
}

func TestBuiltInEdit(t *testing.T) {
	m := module{Path: "github.com/dgraph-io/badger/v4", Version: "v4.0.0", Dir: t.TempDir()}
	require.NoError(t, os.WriteFile(filepath.Join(m.Dir, "options.go"), []byte("\t\tValueLogFileSize: 1<<30 - 1,\n"), 0o644))
	fix, err := fixOf(m, nil)
	require.NoError(t, err)
	o := newOverlay(t.TempDir())
	require.NoError(t, o.mend(*fix, m, m.Dir))
	shown, err := os.ReadFile(o.Replace[filepath.Join(m.Dir, "options.go")])
	require.NoError(t, err)
	require.Equal(t, "\t\tValueLogFileSize: 32 << 20,\n", string(shown))
}

func TestOldVersionOfXSys(t *testing.T) {
	testsize.Long(t)
	modproxy.Serve(t, map[string]modproxy.Files{"golang.org/x/sys@v0.0.1": {
		"go.mod":             "module golang.org/x/sys\n\ngo 1.12\n",
		"unix/unix_linux.go": "package unix\n",
	}})
	buildAgain(t, Program{Package: ".", Dir: modproxy.Module(t, modproxy.Files{
		"go.mod":  "module example.org/program\n\ngo 1.22\n\nrequire golang.org/x/sys v0.0.1\n",
		"main.go": goFile("", "main", `import "golang.org/x/sys/unix"; func main() { unix.Msync(nil, 0) }`),
	})})
}
