package images

import (
	"archive/tar"
	"bufio"
	"bytes"
	"cmp"
	"compress/bzip2"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

// The names by which a layer deletes files of earlier layers, from the OCI image specification.
const (
	whiteout       = ".wh."
	opaqueWhiteout = ".wh..wh..opq"
)

// maxPath is the length of the longest path on Linux.
const maxPath = 4096

// A store holds the contents of files under names of its own choice. No name or link in an archive
// is ever used as a path of this machine, so none can lead outside.
type store interface {
	put(content io.Reader) (source string, err error)
	open(source string) (io.ReadCloser, error)
}

// A tree is a file system that is assembled from tar archives.
type tree struct {
	store store
	root  *entry
	layer int // 0 in a plain archive, where whiteouts are ordinary files
}

type entry struct {
	file     docker.File       // without Path
	children map[string]*entry // nil unless it is a directory
	layer    int               // the last that had the entry or something below it
}

func newDir(layer int) *entry {
	return &entry{file: docker.File{Mode: fs.ModeDir | 0o755}, children: map[string]*entry{}, layer: layer}
}

func newTree(s store) *tree { return &tree{store: s, root: newDir(0)} }

// at returns the entry at a path without links, or nil.
func (t *tree) at(name string) *entry {
	e := t.root
	for part := range strings.SplitSeq(name, "/") {
		if part != "" && e != nil {
			e = e.children[part]
		}
	}
	return e
}

func (t *tree) link(name string) string {
	if e := t.at(name); e != nil {
		return e.file.Link
	}
	return ""
}

// open reads a file of the tree.
func (t *tree) open(name string) (io.ReadCloser, error) {
	real, err := rootfs.Resolve(name, t.link)
	if e := t.at(real); err == nil && e != nil && e.file.Source != "" {
		return t.store.open(e.file.Source)
	}
	return nil, fmt.Errorf("%q: %w", name, cmp.Or(err, fs.ErrNotExist))
}

// read applies a tar archive, which may be compressed.
func (t *tree) read(ctx context.Context, archive io.Reader) error {
	plain, err := decompress(archive)
	if err != nil {
		return err
	}
	defer plain.Close()
	for r, first := tar.NewReader(plain), true; ; first = false {
		h, err := r.Next()
		switch {
		case errors.Is(err, io.EOF):
			_, err := io.Copy(io.Discard, plain) // the checksum is at the end
			return err
		case err != nil && first:
			return fmt.Errorf("it is not a tar archive, plain or compressed with gzip, zstd or bzip2: %w", err)
		case err != nil:
			return fmt.Errorf("it is truncated or corrupt: %w", err)
		}
		if err := cmp.Or(ctx.Err(), t.apply(h, r)); err != nil {
			return fmt.Errorf("entry %.200q: %w", h.Name, err)
		}
	}
}

func decompress(archive io.Reader) (io.ReadCloser, error) {
	r := bufio.NewReaderSize(archive, 1<<16)
	magic, _ := r.Peek(10) // a short file fails later
	switch {
	case bytes.HasPrefix(magic, []byte("\x1f\x8b")):
		return gzip.NewReader(r)
	case bytes.HasPrefix(magic, []byte("\x28\xb5\x2f\xfd")), len(magic) > 3 && magic[0]>>4 == 5 && string(magic[1:4]) == "\x2a\x4d\x18":
		d, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1))
		if err != nil {
			return nil, err
		}
		return d.IOReadCloser(), nil
	case bytes.HasPrefix(magic, []byte("BZh")) && bytes.HasSuffix(magic, []byte("1AY&SY")):
		return io.NopCloser(bzip2.NewReader(r)), nil
	case bytes.HasPrefix(magic, []byte("\xfd7zXZ\x00")):
		return nil, errors.New("it is compressed with xz, which is not supported: run unxz on it")
	}
	return io.NopCloser(r), nil
}

func (t *tree) apply(h *tar.Header, content io.Reader) error {
	if len(h.Name) > maxPath || len(h.Linkname) > maxPath {
		return errors.New("its name is too long")
	}
	if strings.HasPrefix(path.Clean(h.Name)+"/", "../") {
		return errors.New("it is outside the archive's root")
	}
	name, err := rootfs.ResolveParent(h.Name, t.link)
	if err != nil || name == "/" || h.Typeflag == tar.TypeXGlobalHeader {
		return err
	}
	dir, err := t.makeDirs(path.Dir(name))
	if err != nil {
		return err
	}
	base := path.Base(name)
	if hidden, ok := strings.CutPrefix(base, whiteout); ok && t.layer > 0 {
		if base == opaqueWhiteout {
			t.hide(dir, slices.Collect(maps.Keys(dir.children))...)
		} else {
			t.hide(dir, hidden)
		}
		return nil
	}
	e := &entry{
		layer: t.layer,
		file:  docker.File{Mode: h.FileInfo().Mode() & modeBits &^ fs.ModeDir, ExactMode: true, UID: h.Uid, GID: h.Gid},
	}
	switch h.Typeflag {
	case tar.TypeDir:
		e.file.Mode, e.children = e.file.Mode|fs.ModeDir, map[string]*entry{}
		if old := dir.children[base]; old != nil && old.children != nil {
			e.children = old.children
		}
	case tar.TypeSymlink:
		if e.file.Link = h.Linkname; h.Linkname == "" {
			return errors.New("it is a link without a target")
		}
	case tar.TypeLink:
		target, err := rootfs.ResolveParent(h.Linkname, t.link)
		other := t.at(target)
		if err != nil || other == nil || other.children != nil {
			return fmt.Errorf("it is a hard link to %q, which is not a file in the archive", h.Linkname)
		}
		other.file.HardLink = other.file.Source != ""
		e.file = other.file
	case tar.TypeReg, tar.TypeGNUSparse, tar.TypeCont:
		if e.file.Source, err = t.store.put(content); errors.Is(err, io.ErrUnexpectedEOF) {
			return fmt.Errorf("the archive is truncated: %w", err)
		} else if err != nil {
			return err
		}
	default: // a device or a pipe
		delete(dir.children, base)
		return nil
	}
	dir.children[base] = e
	return nil
}

func (t *tree) makeDirs(name string) (*entry, error) {
	e := t.root
	for part := range strings.SplitSeq(name, "/") {
		if part == "" {
			continue
		}
		if e.children[part] == nil {
			e.children[part] = newDir(t.layer)
		}
		if e = e.children[part]; e.children == nil {
			return nil, fmt.Errorf("its parent %q is not a directory", part)
		}
		e.layer = t.layer
	}
	return e, nil
}

// hide removes what earlier layers have put at and below these names of a directory.
func (t *tree) hide(dir *entry, names ...string) {
	for _, name := range names {
		if e := dir.children[name]; e != nil && e.layer == t.layer {
			t.hide(e, slices.Collect(maps.Keys(e.children))...)
		} else {
			delete(dir.children, name)
		}
	}
}

// list appends the files below a directory, parents first.
func (e *entry) list(files []docker.File, dir string) []docker.File {
	for _, name := range slices.Sorted(maps.Keys(e.children)) {
		f := e.children[name].file
		f.Path = dir + "/" + name
		files = e.children[name].list(append(files, f), f.Path)
	}
	return files
}
