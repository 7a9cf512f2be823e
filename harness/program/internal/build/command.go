package build

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/ctxwait"
	"github.com/assay-chaos/assay/internal/base/pin"
)

// ErrNoGo is the error of a build on a computer without Go.
var ErrNoGo = errors.New("the go command is not in PATH: install Go from https://go.dev/dl")

// goEnv is the go command as it is in a directory.
type goEnv struct {
	GOROOT, GOVERSION, GOMOD, GOWORK, GOMODCACHE, GOFLAGS, GOEXPERIMENT, GOWASM string

	dir    string
	tmp    string // for what an interrupted go command leaves behind
	alone  bool   // no go.work counts
	linked bool   // GOROOT is a link of ours

	pinned pin.Pinned // stands in for GOMOD if the program has Versions
}

// load asks the go command.
func (e *goEnv) load(ctx context.Context, c cache) error {
	out, err := e.output(ctx, "env", "-json", "GOROOT", "GOVERSION", "GOMOD", "GOWORK", "GOMODCACHE", "GOFLAGS", "GOEXPERIMENT", "GOWASM")
	if err != nil {
		return err
	}
	if err := json.Unmarshal(out, e); err != nil {
		return fmt.Errorf("go env: %w", err)
	}
	if e.GOWORK == "off" {
		e.GOWORK = ""
	}
	// The go command refuses an overlay for any file in the module cache, but accepts one for the
	// same file under another name. A downloaded toolchain is in that cache, and so is the module
	// of a program that was installed with go install.
	if e.inModuleCache(e.GOROOT) {
		if e.GOROOT, err = c.link(e.GOROOT); err != nil {
			return err
		}
		e.linked = true
	}
	if e.inModuleCache(e.GOMOD) {
		root := filepath.Dir(e.GOMOD)
		link, err := c.link(root)
		if err != nil {
			return err
		}
		below, err := relative(root, e.dir)
		if err != nil {
			return err
		}
		e.dir, e.GOMOD = filepath.Join(link, below), filepath.Join(link, "go.mod")
		e.GOWORK, e.alone = "", true
	}
	return nil
}

// inModuleCache reports whether a file is in the go command's module cache.
func (e *goEnv) inModuleCache(file string) bool {
	rel, err := filepath.Rel(e.GOMODCACHE, file)
	return err == nil && e.GOMODCACHE != "" && filepath.IsLocal(rel)
}

// relative is [filepath.Rel] for directories whose names may contain symbolic links.
func relative(base, dir string) (string, error) {
	base, errBase := filepath.EvalSymlinks(base)
	dir, errDir := filepath.EvalSymlinks(dir)
	if err := errors.Join(errBase, errDir); err != nil {
		return "", err
	}
	return filepath.Rel(base, dir)
}

// overlay returns the file that GOFLAGS names with -overlay, or "". Our own -overlay would
// take its place without a word.
func (e *goEnv) overlay() (file string) {
	for flag := range strings.FieldsSeq(e.GOFLAGS) {
		if value, ok := strings.CutPrefix(strings.TrimLeft(flag, "-"), "overlay="); ok {
			file = value
		}
	}
	return file
}

// command is for the simulated host. It can be interrupted.
func (e *goEnv) command(ctx context.Context, args ...string) *exec.Cmd {
	name, env := "go", append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0", "GOTMPDIR="+e.tmp)
	env = append(env, "PWD="+e.dir) // Otherwise the go command resolves the links in its directory.
	if e.linked {
		name, env = filepath.Join(e.GOROOT, "bin", "go"), append(env, "GOROOT="+e.GOROOT, "GOTOOLCHAIN=local")
	}
	if e.alone {
		env = append(env, "GOWORK=off")
	}
	c := exec.CommandContext(ctx, name, args...)
	c.Dir, c.Env = e.dir, env
	c.Cancel = func() error { return c.Process.Signal(os.Interrupt) }
	c.WaitDelay = 5 * time.Second
	return c
}

// output returns what the go command prints, or an error with its complaint.
func (e *goEnv) output(ctx context.Context, args ...string) ([]byte, error) {
	out, err := e.command(ctx, args...).Output()
	if err = interrupted(ctx, err); err == nil || ctx.Err() != nil {
		return out, err
	}
	if errors.Is(err, exec.ErrNotFound) {
		return nil, ErrNoGo
	}
	var exit *exec.ExitError
	if errors.As(err, &exit) && len(exit.Stderr) > 0 {
		err = errors.New(string(bytes.TrimSpace(exit.Stderr)))
	}
	return nil, fmt.Errorf("go %s: %w", strings.Join(args, " "), err)
}

// interrupted returns the context's error for a command that ended because of it. Ctrl-C reaches
// the go command and this program at the same time, so the context may end a little later.
func interrupted(ctx context.Context, err error) error {
	var exit *exec.ExitError
	if errors.As(err, &exit) && !exit.Exited() { // a signal ended it
		ctxwait.Sleep(ctx, time.Second)
	}
	if err != nil && ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}

// run is for go build -v. It reports each package that is compiled, and returns
// the rest of what the go command printed.
func (e *goEnv) run(ctx context.Context, compiled func(), args ...string) (string, error) {
	lines := &lineWriter{compiled: compiled}
	c := e.command(ctx, args...)
	c.Stdout, c.Stderr = lines, lines
	err := interrupted(ctx, c.Run())
	return lines.rest.String() + lines.line, err
}

// lineWriter reports the packages in what go build -v prints, and keeps the rest.
type lineWriter struct {
	compiled func()
	rest     strings.Builder
	line     string // the last one, not complete
}

func (w *lineWriter) Write(b []byte) (int, error) {
	w.line += string(b)
	for {
		line, after, ok := strings.Cut(w.line, "\n")
		if !ok {
			return len(b), nil
		}
		w.line = after
		if line != "" && !strings.ContainsAny(line, " \t:#") {
			w.compiled()
		} else {
			w.rest.WriteString(line + "\n")
		}
	}
}
