//go:build linux || darwin

package evict

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const megabyte = 1 << 20

// ages maps the names of files to the minutes since their last modification.
type ages map[string]int

// cacheOf returns a directory whose files have one megabyte each, except for the empty lock files.
func cacheOf(t *testing.T, files ages) string {
	dir := t.TempDir()
	for name, minutes := range files {
		file := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
		require.NoError(t, os.WriteFile(file, nil, 0o644))
		if filepath.Ext(file) != pinSuffix {
			require.NoError(t, os.Truncate(file, megabyte))
		}
		at := time.Now().Add(-time.Duration(minutes) * time.Minute)
		for path := file; path != dir; path = filepath.Dir(path) {
			require.NoError(t, os.Chtimes(path, at, at))
		}
	}
	return dir
}

func remaining(t *testing.T, dir string) (names []string) {
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	for _, f := range files {
		if f.Name() != guardFile {
			names = append(names, f.Name())
		}
	}
	return names
}

func TestTrim(t *testing.T) {
	for _, c := range []struct {
		name    string
		files   ages
		entries int
		bytes   int64
		want    []string
	}{
		{"within the limits", ages{"a.wasm": 900, "b.log": 900}, 2, 2 * megabyte, []string{"a.wasm", "b.log"}},
		{"too many entries", ages{"a.log": 90, "b.log": 70, "c.log": 80}, 1, maxBytes, []string{"b.log"}},
		{"in the first hour", ages{"a.wasm": 2, "a.wasm.pin": 2, "a.wasm.compiled/v/code": 2, "b.wasm": 1, "b.wasm.pin": 1},
			9, 2 * megabyte, []string{"b.wasm", "b.wasm.pin"}},
		{"old machine code of a recently used program", ages{"a.wasm": 70, "a.wasm.compiled/v/code": 900, "b.wasm": 80},
			9, 3*megabyte - 1, []string{"a.wasm", "a.wasm.compiled"}},
		{"earlier release", ages{"a.wasm": 70, "a.wasm.compiled/v/code": 70, "b-1.adapted": 70, "c.wasm": 5}, 9, 0, []string{"c.wasm"}},
		{"running and killed builds", ages{"work-1/a": 1, ".1.tmp": 1, "work-2/a": 70, ".2.tmp": 70}, 9, 0, []string{".1.tmp", "work-1"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := cacheOf(t, c.files)
			require.NoError(t, trim(dir, c.entries, c.bytes))
			require.Equal(t, c.want, remaining(t, dir))
		})
	}
}

func TestPinLastsUntilEveryProcessHasEnded(t *testing.T) {
	const variable = "ASSAY_TEST_PIN"
	if file := os.Getenv(variable); file != "" {
		require.NoError(t, Pin(file))
		require.NoError(t, Pin(file))
		runtime.GC()
		fmt.Println("pinned")
		_, _ = io.Copy(io.Discard, os.Stdin) // until the process is killed
		return
	}
	dir := cacheOf(t, ages{"a.wasm": 900, "a.wasm.pin": 900, "a.wasm.compiled/v/code": 900, "b.wasm": 1, "b.wasm.pin": 1})
	var users []*exec.Cmd
	for range 2 {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run="+t.Name())
		cmd.Env = append(os.Environ(), variable+"="+filepath.Join(dir, "a.wasm"))
		_, err := cmd.StdinPipe()
		require.NoError(t, err)
		out, err := cmd.StdoutPipe()
		require.NoError(t, err)
		require.NoError(t, cmd.Start())
		line, err := bufio.NewReader(out).ReadString('\n')
		require.NoError(t, err)
		require.Equal(t, "pinned\n", line)
		users = append(users, cmd)
	}
	for _, cmd := range users {
		require.NoError(t, trim(dir, maxEntries, megabyte))
		require.Equal(t, []string{"a.wasm", "a.wasm.compiled", "a.wasm.pin"}, remaining(t, dir))
		require.NoError(t, cmd.Process.Kill())
		require.Error(t, cmd.Wait())
	}
	require.NoError(t, trim(dir, maxEntries, megabyte))
	require.Empty(t, remaining(t, dir))
}
