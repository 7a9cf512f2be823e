//go:build !wasip1

package gobuild

import (
	"bytes"
	"context"
	"debug/elf"
	_ "embed" // for undoSource
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/gocmd"
)

//go:embed _guest/undo_linux.go
var undoSource []byte

// undoHooks are the functions of package syscall that begin with a call of undoSource.
var undoHooks = []struct{ function, call string }{
	{"Syscall(trap, a1, a2, a3 uintptr)", "undoIntercept(trap, a1, a2, a3, 0, 0, 0)"},
	{"Syscall6(trap, a1, a2, a3, a4, a5, a6 uintptr)", "undoIntercept(trap, a1, a2, a3, a4, a5, a6)"},
	{"RawSyscall6(trap, a1, a2, a3, a4, a5, a6 uintptr)", "undoInterceptRaw(trap, a1, a2, a3, a4, a5, a6)"},
}

// undoOverlay writes into dir the overlay for a build in the directory from, and returns its name.
func undoOverlay(ctx context.Context, from, dir string) (string, error) {
	env, err := gocmd.Go{Dir: from}.Output(ctx, "env", "GOROOT", "GOFLAGS")
	if err != nil {
		return "", err
	}
	root, flags, _ := strings.Cut(string(env), "\n")
	if strings.Contains(flags, "-overlay") {
		return "", errors.New("GOFLAGS already contains an overlay")
	}
	pkg := filepath.Join(root, "src", "syscall")
	text, err := os.ReadFile(filepath.Join(pkg, "syscall_linux.go"))
	if err != nil {
		return "", err
	}
	for _, h := range undoHooks {
		head := []byte("\nfunc " + h.function + " (r1, r2 uintptr, err Errno) {")
		if bytes.Count(text, head) != 1 {
			return "", fmt.Errorf("%s has no func %s: use Go 1.27", pkg, h.function)
		}
		text = bytes.Replace(text, head, fmt.Appendf(nil, "%s if r1, r2, err, done := %s; done { return r1, r2, err }",
			head, h.call), 1)
	}
	replace := map[string]string{}
	for name, content := range map[string][]byte{"syscall_linux.go": text, "undo_linux.go": undoSource} {
		replace[filepath.Join(pkg, name)] = filepath.Join(dir, name)
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o644); err != nil {
			return "", err
		}
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	file := filepath.Join(dir, "overlay.json")
	return file, errors.Join(err, os.WriteFile(file, overlay, 0o644))
}

// CheckUndoLog fails unless there are programs among the files, and all their syncs are seen.
// It goes by the names of functions, which a Go program has even if it is stripped.
func CheckUndoLog(files []node.File) error {
	none := errors.New("the image has no program built by docker.GoBinary")
	for _, f := range files {
		content, err := f.Content()
		has := func(function string) bool { return bytes.Contains(content, []byte(function+"\x00")) }
		switch {
		case err != nil:
			return err
		case !bytes.HasPrefix(content, []byte(elf.ELFMAG)):
		case !has("syscall.undoSync"):
			return fmt.Errorf("%s was not built by docker.GoBinary with the context passed to Image", f.Path)
		case has("golang.org/x/sys/unix.Sync"):
			return fmt.Errorf("%s calls unix.Sync, which bypasses package syscall: call syscall.Sync", f.Path)
		default:
			none = nil
		}
	}
	return none
}
