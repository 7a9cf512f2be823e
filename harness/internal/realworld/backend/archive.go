package backend

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"

	"github.com/assay-chaos/assay/harness/internal/rootfs"
	"github.com/assay-chaos/assay/harness/node"
)

// arrange returns the entries of an image's archive: sorted, with all parent directories, and with
// no path that leads through a link. The last entry for a directory decides its mode and owner.
func arrange(files []node.File) ([]node.File, error) {
	if len(files) == 0 {
		return nil, errors.New("neither Ref nor Files is set")
	}
	links := map[string]string{}
	link := func(name string) string { return links[name] }
	for _, f := range byPath(files) { // a link precedes the paths through it
		if !path.IsAbs(f.Path) || path.Clean(f.Path) != f.Path || f.Path == "/" {
			return nil, fmt.Errorf("file %q: use a clean absolute path", f.Path)
		}
		if name, err := rootfs.ResolveParent(f.Path, link); err == nil && f.Link != "" {
			links[name] = f.Link
		}
	}
	tree := map[string]node.File{}
	for _, f := range files {
		resolve := rootfs.ResolveParent
		if IsDir(f) {
			resolve = rootfs.Resolve
		}
		name, err := resolve(f.Path, link)
		if err != nil {
			return nil, err
		}
		if other, there := tree[name]; there && !(IsDir(other) && IsDir(f)) {
			return nil, fmt.Errorf("file %q is listed twice", f.Path)
		}
		if f.Path = name; name != "/" {
			tree[name] = f
		}
	}
	for _, name := range slices.Sorted(maps.Keys(tree)) {
		for dir := path.Dir(name); dir != "/"; dir = path.Dir(dir) {
			if parent, there := tree[dir]; !there {
				tree[dir] = node.File{Path: dir, Mode: fs.ModeDir}
			} else if !IsDir(parent) {
				return nil, fmt.Errorf("file %q: %s is also listed as a file", name, dir)
			}
		}
	}
	return byPath(slices.Collect(maps.Values(tree))), nil
}

// writeImage writes an image's file system as a tar archive. The same files give the same bytes.
func writeImage(out io.Writer, files []node.File) error {
	files, err := arrange(files)
	if err != nil {
		return err
	}
	return writeFiles(out, files)
}

// FilesTar returns an archive of files to add to a container. It has no entries for their parents,
// which keep the modes and owners that they have in the image.
func FilesTar(files []node.File) ([]byte, error) {
	var out bytes.Buffer
	err := writeFiles(&out, files)
	return out.Bytes(), err
}

func writeFiles(out io.Writer, files []node.File) error {
	w := tar.NewWriter(out)
	written := map[string]string{} // the first name of each Source with hard links
	for _, f := range files {
		h := &tar.Header{
			Typeflag: tar.TypeReg, Name: path.Join("/", f.Path)[1:], Mode: fileMode(f), Uid: f.UID, Gid: f.GID,
		}
		switch {
		case f.Link != "":
			h.Typeflag, h.Linkname = tar.TypeSymlink, f.Link
		case IsDir(f):
			h.Typeflag, h.Name = tar.TypeDir, h.Name+"/"
		case f.HardLink && written[f.Source] != "":
			h.Typeflag, h.Linkname = tar.TypeLink, written[f.Source]
		case f.HardLink && fromSource(f):
			written[f.Source] = h.Name
		}
		if err := writeFile(w, h, f); err != nil {
			return fmt.Errorf("file %q: %w", f.Path, err)
		}
	}
	return w.Close()
}

func writeFile(w *tar.Writer, h *tar.Header, f node.File) error {
	if h.Typeflag != tar.TypeReg {
		return w.WriteHeader(h)
	}
	content, size, err := openFile(f)
	if err != nil {
		return err
	}
	defer content.Close()
	h.Size = size
	if err := w.WriteHeader(h); err != nil {
		return err
	}
	n, err := io.Copy(w, content)
	if errors.Is(err, tar.ErrWriteTooLong) || err == nil && n != size {
		return fmt.Errorf("%s changed while it was read", f.Source)
	}
	return err
}

// openFile returns the file's content and its size, without holding a Source in memory.
func openFile(f node.File) (io.ReadCloser, int64, error) {
	if fromSource(f) {
		if info, err := os.Stat(f.Source); err == nil && info.Mode().IsRegular() && info.Size() > 0 {
			file, err := os.Open(f.Source)
			return file, info.Size(), err
		}
	}
	data, err := f.Content()
	return io.NopCloser(bytes.NewReader(data)), int64(len(data)), err
}

// StreamImage passes an image's file system to read as a tar archive. An error in producing the
// archive takes precedence over the error of read.
func StreamImage(files []node.File, read func(io.Reader) error) error {
	r, w := io.Pipe()
	written := make(chan error, 1)
	go func() {
		err := writeImage(w, files)
		w.CloseWithError(err)
		written <- err
	}()
	err := read(r)
	r.Close()
	if writeErr := <-written; writeErr != nil && !errors.Is(writeErr, io.ErrClosedPipe) {
		return writeErr
	}
	return err
}

// IsDir reports whether f is a directory, and not a link to one.
func IsDir(f node.File) bool { return f.Mode.IsDir() && f.Link == "" }

func fromSource(f node.File) bool { return f.Data == nil && f.Source != "" }

// fileMode returns the mode in the form of chmod.
func fileMode(f node.File) int64 {
	mode := int64(f.Mode.Perm())
	if mode == 0 && !f.ExactMode {
		mode = 0o755
	}
	for i, bit := range []fs.FileMode{fs.ModeSticky, fs.ModeSetgid, fs.ModeSetuid} {
		if f.Mode&bit != 0 {
			mode |= 0o1000 << i
		}
	}
	return mode
}
