package trackrecord

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// builder builds each subject's program once.
type builder struct {
	root, dir string // the repository, and the directory of the programs
	builds    sync.Map
}

// program returns the executable of a main package, which is named from the repository's root.
func (b *builder) program(ctx context.Context, pkg string) (string, error) {
	build, _ := b.builds.LoadOrStore(pkg, sync.OnceValues(func() (string, error) {
		file := filepath.Join(b.dir, pkg, filepath.Base(pkg)+".exe")
		c := exec.CommandContext(ctx, "go", "build", "-ldflags=-w", "-o", file, ".")
		c.Dir = filepath.Join(b.root, pkg)
		if out, err := c.CombinedOutput(); err != nil {
			return "", fmt.Errorf("building %s: %w\n%s", pkg, err, out)
		}
		return file, nil
	}))
	return build.(func() (string, error))()
}

// program is a built subject, and the directory in which it runs.
type program struct{ file, dir string }

// output runs the program and returns its standard output. Any other exit status than the expected
// ones is an error.
func (p program) output(ctx context.Context, args []string, expected ...int) ([]byte, error) {
	var stdout, stderr bytes.Buffer
	c := exec.CommandContext(ctx, p.file, append(slices.Clone(args), "--color", "never")...)
	c.Dir, c.Stdout, c.Stderr = p.dir, &stdout, &stderr
	// An interrupted run removes its nodes.
	c.Cancel, c.WaitDelay = func() error { return c.Process.Signal(os.Interrupt) }, time.Minute
	err := c.Run()
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case c.ProcessState == nil:
		return nil, err
	case !slices.Contains(expected, c.ProcessState.ExitCode()) || stdout.Len() == 0 && stderr.Len() > 0 && err != nil:
		return nil, fmt.Errorf("%s ended with %s: %s", args[0], c.ProcessState, textfmt.Clip(strings.TrimSpace(stderr.String()), 2000))
	}
	return stdout.Bytes(), nil
}

// decode runs the program with --json and decodes its output.
func (p program) decode(ctx context.Context, args []string, into any, expected ...int) error {
	out, err := p.output(ctx, append(slices.Clone(args), "--json"), expected...)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(out, into); err != nil {
		return fmt.Errorf("reading the output of %s: %w", args[0], err)
	}
	return nil
}
