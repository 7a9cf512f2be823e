package images

import (
	"context"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/rootfs"
	"github.com/assay-chaos/assay/internal/base/usercache"
)

const (
	// archiveAge is how long an unpacked archive must have been unused to be removed with the next.
	archiveAge = 7 * 24 * time.Hour
	// indexFile holds the docker.Image of an unpacked archive. Unlike JSON, gob keeps any file name.
	indexFile = "index.gob"
)

// fromArchive returns an image whose files are in the user's cache. An unchanged archive is read once.
func fromArchive(ctx context.Context, name, arch string) (image docker.Image, err error) {
	key, err := archiveKey(name, arch)
	if err != nil {
		return image, err
	}
	cache, err := usercache.Dir()
	if err != nil {
		return image, err
	}
	cache = filepath.Join(cache, "archives")
	dir := filepath.Join(cache, key)
	if _, err := os.Stat(dir); err == nil {
		if image, err := readIndex(dir); err == nil {
			return image, nil
		}
		_ = os.RemoveAll(dir) // it is damaged; a failure shows below
	}
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return image, err
	}
	rootfs.RemoveUnused(cache, archiveAge)
	fresh, err := os.MkdirTemp(cache, "new-")
	if err != nil {
		return image, err
	}
	defer os.RemoveAll(fresh)
	s := &dirStore{dir: fresh}
	if image, err = readArchive(ctx, name, arch, s); err != nil {
		return image, err
	}
	if err := s.finish(image); err != nil {
		return image, err
	}
	renameErr := os.Rename(fresh, dir) // fails if another run was faster
	if image, err = readIndex(dir); err != nil {
		return image, errors.Join(renameErr, err)
	}
	return image, nil
}

func archiveKey(name, arch string) (string, error) {
	name, err := filepath.Abs(name)
	if err != nil {
		return "", err
	}
	sum := sha256.New()
	fmt.Fprintf(sum, "1 %q %q", name, arch)
	// In a directory, the last two name all other files by their digests.
	for _, part := range []string{"", "index.json", "manifest.json"} {
		if info, err := os.Stat(filepath.Join(name, part)); err == nil {
			fmt.Fprintln(sum, rootfs.Stamp(info))
		} else if part == "" {
			return "", err
		}
	}
	return fmt.Sprintf("%x", sum.Sum(nil)[:12]), nil
}

func readIndex(dir string) (image docker.Image, err error) {
	f, err := os.Open(filepath.Join(dir, indexFile))
	if err != nil {
		return image, err
	}
	defer f.Close()
	if err := gob.NewDecoder(f).Decode(&image); err != nil {
		return image, err
	}
	for i, file := range image.Files {
		if file.Source != "" {
			image.Files[i].Source = filepath.Join(dir, file.Source)
			if _, err := os.Stat(image.Files[i].Source); err != nil {
				return image, err
			}
		}
	}
	_ = os.Chtimes(dir, time.Time{}, time.Now()) // a read-only cache is still usable
	return image, nil
}

func readArchive(ctx context.Context, name, arch string, s store) (docker.Image, error) {
	f, err := os.Open(name)
	if err != nil {
		return docker.Image{}, err
	}
	defer f.Close()
	if info, err := f.Stat(); err != nil || !info.IsDir() {
		return readTar(ctx, f, arch, s)
	}
	root, err := os.OpenRoot(name)
	if err != nil {
		return docker.Image{}, err
	}
	defer root.Close()
	l := layout(func(name string) (io.ReadCloser, error) { return root.Open(name) })
	images, err := l.images()
	if err != nil {
		return docker.Image{}, err
	} else if images == nil {
		return docker.Image{}, errors.New("it is a directory but not an OCI layout: for a root file system, use dir")
	}
	return l.assemble(ctx, images, arch, s)
}

// readTar reads an archive that holds either an image or a root file system.
func readTar(ctx context.Context, archive io.Reader, arch string, s store) (image docker.Image, err error) {
	outer := newTree(s)
	if err := outer.read(ctx, archive); err != nil {
		return image, err
	}
	images, err := layout(outer.open).images()
	if images != nil {
		image, err = layout(outer.open).assemble(ctx, images, arch, s)
	} else {
		image.Files = outer.root.list(nil, "")
	}
	if err == nil && len(image.Files) == 0 {
		err = errors.New("it has no files")
	}
	return image, err
}

// A dirStore numbers its files.
type dirStore struct {
	dir   string
	count int
}

func (s *dirStore) put(content io.Reader) (string, error) {
	name := strconv.Itoa(s.count)
	s.count++
	f, err := os.Create(filepath.Join(s.dir, name))
	if err != nil {
		return "", err
	}
	_, err = io.Copy(f, content)
	return name, errors.Join(err, f.Close())
}

func (s *dirStore) open(name string) (io.ReadCloser, error) {
	return os.Open(filepath.Join(s.dir, name))
}

// finish removes what the image does not use, such as its layers, and writes the index.
func (s *dirStore) finish(image docker.Image) error {
	used := map[string]bool{}
	for _, f := range image.Files {
		used[f.Source] = true
	}
	for i := range s.count {
		if name := strconv.Itoa(i); !used[name] {
			_ = os.Remove(filepath.Join(s.dir, name)) // it only wastes space
		}
	}
	f, err := os.Create(filepath.Join(s.dir, indexFile))
	if err != nil {
		return err
	}
	return errors.Join(gob.NewEncoder(f).Encode(image), f.Close())
}
