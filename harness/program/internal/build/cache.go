package build

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/assay-chaos/assay/harness/program/internal/evict"
	"github.com/assay-chaos/assay/internal/base/atomicfile"
	"github.com/assay-chaos/assay/internal/base/filehash"
	"github.com/assay-chaos/assay/internal/base/usercache"
)

// cache is a directory that all processes of a user share. A file there is complete
// once it has its name.
type cache struct{ dir string }

// CacheDir returns the directory for programs and the files derived from them. Package [evict] limits its size.
func CacheDir() (string, error) {
	dir, err := usercache.Dir()
	if err != nil {
		return "", fmt.Errorf("no cache directory for built programs: %w", err)
	}
	dir = filepath.Join(dir, "program")
	return dir, os.MkdirAll(dir, 0o755)
}

func openCache() (cache, error) {
	dir, err := CacheDir()
	return cache{dir}, err
}

// link returns a symbolic link to dir. Its name is the same in every process.
func (c cache) link(dir string) (string, error) {
	link := filepath.Join(c.dir, "link-"+nameOf(dir)[:16])
	if err := os.Symlink(dir, link); err != nil && !errors.Is(err, fs.ErrExist) {
		return "", fmt.Errorf("a build from the module cache needs a symbolic link (on Windows, enable Developer Mode): %w", err)
	}
	return link, nil
}

// gone takes it for no error that another process was faster.
func gone(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// latest is the program that was last built as one is now.
type latest struct {
	cache
	key string
}

func (c cache) latest(p Program, env *goEnv) latest {
	b, err := json.Marshal([]any{edition(), p, env})
	if err != nil {
		panic(err) // strings only
	}
	return latest{c, nameOf(string(b))}
}

func (l latest) name() string { return filepath.Join(l.dir, l.key+".json") }

func (c cache) program(hash string) string { return filepath.Join(c.dir, hash+".wasm") }

// unchanged returns the program if it is there, and would be built of the same files.
func (l latest) unchanged(n note) (file, hash string, ok bool) {
	if !n.Inputs.same() {
		return "", "", false
	}
	if err := evict.Pin(l.program(n.Program)); err != nil {
		return "", "", false
	}
	return l.program(n.Program), n.Program, l.use(n.Program) == nil
}

// use marks a program and its note as recently used. It fails if either has been evicted.
func (l latest) use(hash string) error {
	now := time.Now()
	return errors.Join(os.Chtimes(l.program(hash), now, now), os.Chtimes(l.name(), now, now))
}

// put links the program to a name, if there is one.
func (l latest) put(name string) {
	if hash := l.read().Program; hash != "" {
		_ = os.Link(l.program(hash), name)
	}
}

// keep gives a program its name, and returns it and the hash.
func (l latest) keep(built string, from inputs, chosen choices) (file, hash string, err error) {
	hash = l.read().Program
	if !sameFile(built, l.program(hash)) { // or the go command has left it alone
		if hash, err = filehash.SHA256(built); err != nil {
			return "", "", err
		}
	}
	if err := evict.Pin(l.program(hash)); err != nil {
		return "", "", err
	}
	if !sameFile(built, l.program(hash)) { // it is new, or was evicted before it was pinned
		if err := os.Rename(built, l.program(hash)); err != nil {
			return "", "", err
		}
	}
	sum, err := filehash.CRC32(l.program(hash))
	if err != nil {
		return "", "", err
	}
	b, err := json.Marshal(note{hash, sum, from, chosen})
	if err != nil {
		return "", "", err
	}
	if err := atomicfile.Write(l.name(), atomicfile.Bytes(b)); err != nil {
		return "", "", err
	}
	return l.program(hash), hash, l.use(hash)
}

func sameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// nameOf is a file's name for what a text describes.
func nameOf(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
