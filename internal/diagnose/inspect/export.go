package inspect

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"

	"github.com/assay-chaos/assay/harness/program/instrument"
)

// The directories of the views of a node's disk.
const (
	writtenDir   = "written"
	durableDir   = "durable"
	reorderedDir = "reordered"
)

func nodeDir(node int) string { return "node-" + strconv.Itoa(node) }

// checkEmpty returns an error unless dir is an empty directory, or does not exist.
func checkEmpty(dir string) error {
	switch entries, err := os.ReadDir(dir); {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("cannot export the files: %w", err)
	case len(entries) > 0:
		return fmt.Errorf("%s is not empty: export the files to a new directory", dir)
	}
	return nil
}

func (in *Inspection) export() error {
	for _, node := range in.nodes {
		n, dir := &in.states[node], filepath.Join(in.Disk, nodeDir(node))
		err := os.MkdirAll(dir, 0o755)
		if err == nil {
			err = cmp.Or(exportTree(filepath.Join(dir, writtenDir), n.Written),
				exportTree(filepath.Join(dir, durableDir), n.Durable), exportTree(filepath.Join(dir, reorderedDir), n.Reordered))
		}
		if err != nil {
			return in.secrets.Error(fmt.Errorf("exporting the files of node %d: %w", node, err))
		}
	}
	return nil
}

// exportTree writes files into a new directory. It replaces nothing, and writes nothing outside of it.
func exportTree(dir string, files []instrument.File) error {
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, f := range files {
		name := filepath.FromSlash("." + f.Path)
		switch f.Type {
		case fs.ModeDir:
			err = root.Mkdir(name, 0o755)
		case fs.ModeSymlink:
			err = exportLink(root, name, f)
		default:
			err = exportFile(root, name, f)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// exportLink makes the target relative, so that it leads to the same file of the export, and never to
// a file of this computer.
func exportLink(root *os.Root, name string, f instrument.File) error {
	dir, target := path.Dir(f.Path), path.Clean(f.Target)
	if !path.IsAbs(target) {
		target = path.Join(dir, target)
	}
	relative, err := filepath.Rel(filepath.FromSlash(dir), filepath.FromSlash(target))
	if err != nil {
		return err
	}
	return root.Symlink(relative, name)
}

// exportFile keeps the holes, because databases reserve large files.
func exportFile(root *os.Root, name string, f instrument.File) (err error) {
	out, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	for offset, data := range f.Data {
		if _, err := out.WriteAt(data, offset); err != nil {
			return err
		}
	}
	return out.Truncate(f.Size)
}
