package build

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/base/filehash"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

func TestBuild(t *testing.T) {
	testsize.Long(t)
	program := Program{Package: "./testdata/program"}
	file, hash, err := Build(t.Context(), program, nil)
	require.NoError(t, err)
	require.Equal(t, hash+".wasm", filepath.Base(file))
	got, err := filehash.SHA256(file)
	require.NoError(t, err)
	require.Equal(t, hash, got)
	b, err := os.ReadFile(file)
	require.NoError(t, err)
	for _, name := range []string{"listen", "connect", "connected", "addr", "udp", "sendto", "recvfrom", "fsync", "fsynced", "mmap", "munmap", "signals", "signal"} {
		require.True(t, bytes.Contains(b, []byte("\x03sim"+string(rune(len(name)))+name)), "it imports %s", name)
	}
	here, err := os.Getwd()
	require.NoError(t, err)
	require.False(t, bytes.Contains(b, []byte(here)), "a program is the same wherever its sources lie")

	built.Clear() // as in another process
	again, _, err := Build(t.Context(), program, func(doing string) { t.Error("there is nothing to do:", doing) })
	require.NoError(t, err)
	require.Equal(t, file, again)
}

// What is noted of a build spares the go command, and must not hide a change.
func TestChangesAreSeen(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	old := time.Now().Add(-time.Hour)
	write := func(name, content string) {
		file := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
		require.NoError(t, os.WriteFile(file, []byte(content), 0o644))
		old = old.Add(time.Second)
		require.NoError(t, os.Chtimes(file, old, old))
	}
	var reported []string
	files := map[string]string{}
	hash := func() string {
		built.Clear()
		announced.Clear()
		reported = nil
		file, hash, err := Build(t.Context(), Program{Package: ".", Dir: dir}, func(doing string) { reported = append(reported, doing) })
		require.NoError(t, err)
		files[file] = hash
		return hash
	}
	write("go.mod", "module example.org/program\n\ngo 1.27\n")
	write("main.go", "package main\n\nimport _ \"embed\"\n\n//go:embed data/text\nvar text string\n\nfunc main() { println(text) }\n")
	write("data/text", "one")
	first := hash()
	write("notes.txt", "nobody builds this")
	require.Equal(t, first, hash())
	require.Empty(t, reported, "there was nothing to do")
	for file := range files {
		require.NoError(t, os.Truncate(file, 100_000))
	}
	require.Equal(t, first, hash())
	require.NotEmpty(t, reported, "a damaged program is built again")
	write("data/text", "two")
	second := hash()
	require.NotEqual(t, first, second)
	write("init.go", "package main\n\nfunc init() { println(3) }\n")
	require.NotContains(t, []string{first, second}, hash())
	require.Len(t, files, 3)
	for file, hash := range files {
		got, err := filehash.SHA256(file)
		require.NoError(t, err)
		require.Equal(t, hash, got, "what was built before stays as it was")
	}
}

// The go command does not clean up when it is interrupted.
func TestInterruptedBuildLeavesNothing(t *testing.T) {
	testsize.Long(t)
	dir, tmp := t.TempDir(), t.TempDir()
	t.Setenv("TMPDIR", tmp)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module example.org/program\n\ngo 1.27\n"), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), fmt.Appendf(nil, "package main\n\nfunc main() { println(%d) }\n", time.Now().UnixNano()), 0o644))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	reported := ""
	_, _, err := Build(ctx, Program{Package: ".", Dir: dir}, func(doing string) {
		if reported = doing; strings.HasPrefix(doing, "building") {
			cancel()
		}
	})
	require.ErrorIs(t, err, context.Canceled)
	require.Equal(t, "building for the simulator, 1 package so far: "+filepath.Base(dir), reported)
	left, err := os.ReadDir(tmp)
	require.NoError(t, err)
	require.Empty(t, left)
}

// Other sources can be shown in place of some, and are looked at in every build.
func TestOverlay(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	write := func(name, content string) string {
		file := filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(file, []byte(content), 0o644))
		return file
	}
	write("go.mod", "module example.org/program\n\ngo 1.27\n")
	main := write("main.go", "package main\n\nfunc main() { println(1) }\n")
	other := write("other.txt", "package main\n\nfunc main() { println(2) }\n")
	list, err := json.Marshal(overlay{Replace: map[string]string{main: other}})
	require.NoError(t, err)
	hash := func(overlay string) string {
		built.Clear()
		_, hash, err := Build(t.Context(), Program{Package: ".", Dir: dir, Overlay: overlay}, nil)
		require.NoError(t, err)
		return hash
	}
	file := write("overlay.json", string(list))
	first := hash(file)
	require.NotEqual(t, hash(""), first)
	t.Setenv("GOFLAGS", "-overlay="+file)
	require.Equal(t, first, hash(""), "the go command would read it")
	t.Setenv("GOFLAGS", "")
	write("other.txt", "package main\n\nfunc main() { println(1) }\n")
	require.Equal(t, hash(""), hash(file))
}

func TestWhatCannotBeBuiltIsExplained(t *testing.T) {
	testsize.Long(t)
	for pkg, want := range map[string][]string{
		"./testdata/cgo":     {"internal/build/testdata/cgo", "uses cgo", "--world local"},
		"./testdata/bsd":     {"internal/build/testdata/bsd", "main.go:6:17: undefined: syscall.Kqueue", "//go:build !wasip1"},
		"./testdata/linux":   {"undefined: tune", "Its files for linux do not build either", "linux/tune_linux.go:5:23: undefined: syscall.Kqueue", "--world local"},
		"example.org/other":  {"run this inside its module"},
		".":                  {"is not a main package"},
		"./testdata/nothing": {"testdata/nothing: directory not found"},
	} {
		_, _, err := Build(t.Context(), Program{Package: pkg}, nil)
		require.Error(t, err, pkg)
		for _, part := range append(want, "build "+Name(Program{Package: pkg})+" for the simulator") {
			require.ErrorContains(t, err, part)
		}
	}
	_, _, err := Build(t.Context(), Program{Package: ".", Dir: t.TempDir()}, nil)
	require.ErrorContains(t, err, "is not in a Go module")
	_, _, err = Build(t.Context(), Program{Package: "./testdata/bsd", Fixes: []Fix{{Module: "example.org/typo@"}}}, nil)
	require.ErrorContains(t, err, `the Fix for "example.org/typo@" was not used`)
}

func TestProgressIsReportedAtGrowingIntervals(t *testing.T) {
	var elapsed time.Duration
	var reports []string
	report := paced(func(text string) { reports = append(reports, text) }, func() time.Time { return time.Unix(0, 0).Add(elapsed) })
	for ; elapsed < 5*time.Minute; elapsed += time.Second {
		report(elapsed.String())
	}
	require.Equal(t, []string{"0s", "5s", "20s", "1m5s", "3m20s"}, reports)
}

func TestTheFirstErrorIsTold(t *testing.T) {
	c := cache{t.TempDir()}
	explain := func(output string) string {
		return (&goEnv{GOVERSION: "go1.99.1"}).explain(c, output, errors.New("exit status 1"), attempt{}).Error()
	}
	long := "# example.org/db/lock\nlock/lock.go:3:1: undefined: syscall.Setsid\n" + strings.Repeat("lock/lock.go:4:1: undefined: x\n", 9) + "# example.org/other\nb.go:1:1: bad\n"
	reported := explain(long)
	require.Regexp(t, `^example.org/db/lock\n\tlock/lock.go:3:1: undefined: syscall.Setsid\n(\t.*\n){2}The full output`, reported)
	require.NotContains(t, reported, "other")
	logs, err := filepath.Glob(filepath.Join(c.dir, "*.log"))
	require.NoError(t, err)
	require.Len(t, logs, 1)
	require.Contains(t, reported, logs[0])
	b, err := os.ReadFile(logs[0])
	require.NoError(t, err)
	require.Equal(t, long, string(b))

	require.Contains(t, explain("package example.org/a\n\timports example.org/b\n\timports example.org/c: build constraints exclude all Go files in /src/c\n"),
		"example.org/c, imported by example.org/b\n\tbuild constraints exclude all Go files in /src/c\n")
	require.Contains(t, explain("go: downloading example.org/db v1.2.3\n"+long), "undefined: syscall.Setsid")
	require.Contains(t, explain("# net\nnet/assay_wasip1.go:44:6: undefined: stdSocket\n"), "go1.99.1 is not supported")
	require.Equal(t, "main.go:3:8: package example.org/missing is not in std", explain("main.go:3:8: package example.org/missing is not in std\n"))
}

func TestAnotherGo(t *testing.T) {
	env := &goEnv{dir: "."}
	require.NoError(t, env.load(t.Context(), cache{t.TempDir()}))
	require.NoError(t, newOverlay(t.TempDir()).standardLibrary(env))

	other := &goEnv{GOROOT: t.TempDir(), GOVERSION: "go1.99.1"}
	for _, e := range edits {
		b, err := os.ReadFile(filepath.Join(env.GOROOT, "src", e.file))
		require.NoError(t, err)
		text := strings.Replace(string(b), "func setLinger(", "func setLinger2(", 1)
		require.NoError(t, os.MkdirAll(filepath.Join(other.GOROOT, "src", filepath.Dir(e.file)), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(other.GOROOT, "src", e.file), []byte(text), 0o644))
	}
	err := newOverlay(t.TempDir()).standardLibrary(other)
	require.EqualError(t, err, `go1.99.1 is not supported: "func setLinger(" occurs 0 times in net/sockopt_fake.go of its standard library, instead of once. `+
		`assay supports Go 1.26 and 1.27: select one with GOTOOLCHAIN, or upgrade assay`)
}

func TestFix(t *testing.T) {
	m := module{Path: "example.org/db", Version: "v1.2.3", Dir: t.TempDir()}
	for name, content := range map[string]string{
		"db.go":          "package db\n",
		"db_test.go":     "package db\n",
		"lock_linux.go":  "// A lock.\n\n//go:build !race\n// +build !race\n\npackage db\n\n//go:build is nothing special here\n",
		"lock_others.go": "package db\n",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(m.Dir, name), []byte(content), 0o644))
	}
	fix := Fix{Module: "example.org/db@", Build: []string{"lock_linux.go"}, Skip: []string{"lock_others.go"}, Add: map[string]string{"more/more.go": "package more\n"}}
	found, err := fixOf(m, []Fix{{Module: "example.org/"}, fix, {Module: "example.org/db@v2"}})
	require.NoError(t, err)
	require.Equal(t, &fix, found)

	o := newOverlay(t.TempDir())
	at := filepath.Join(t.TempDir(), "db")
	require.NoError(t, o.mend(fix, m, at))
	seen := map[string]string{}
	for name, file := range o.Replace {
		if file != "" {
			b, err := os.ReadFile(file)
			require.NoError(t, err)
			rel, err := filepath.Rel(at, name)
			require.NoError(t, err)
			seen[filepath.ToSlash(rel)] = string(b)
		}
	}
	require.Equal(t, map[string]string{
		"db.go":               "package db\n",
		"go.mod":              "module example.org/db\n",
		"lock_linux_assay.go": "// A lock.\n\n\n\n\npackage db\n\n//go:build is nothing special here\n",
		"more/more.go":        "package more\n",
	}, seen)

	fix.Build = []string{"lock_plan9.go"}
	_, err = fixOf(m, []Fix{fix})
	require.ErrorContains(t, err, "does not apply to example.org/db@v1.2.3, which has no file lock_plan9.go")
	found, err = fixOf(m, Optional([]Fix{fix}))
	require.NoError(t, err)
	require.Nil(t, found)
}

// A program that does not build in one directory may be tried in another.
func TestCheckIsReportedOnce(t *testing.T) {
	testsize.Long(t)
	announced.Clear()
	var reported []string
	for range 2 {
		_, _, err := Build(t.Context(), Program{Package: "example.org/absent"}, func(doing string) { reported = append(reported, doing) })
		require.Error(t, err)
	}
	require.Equal(t, []string{"checking what needs to be built: example.org/absent"}, reported)
}
