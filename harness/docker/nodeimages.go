//go:build !wasip1

package docker

import (
	"context"
	"io/fs"
	"path"
	"slices"
)

// useImage finds or makes the nodes' image.
func (w *World) useImage(ctx context.Context, img Image) (err error) {
	img.Files = slices.Concat(img.Files, w.openDataDirs())
	w.image = img
	w.nodeImage, err = w.engine.ensureImage(ctx, "node", img, w.cfg.Logf)
	return err
}

// openDataDirs returns the directories that an image of files needs so that nodes with a User can
// write: all its files are root's, and a volume takes its permissions from the image.
func (w *World) openDataDirs() (dirs []File) {
	for _, n := range w.nodes {
		dir := path.Clean(n.run.DataDir)
		if w.image.Ref == "" && n.run.User != "" && n.run.DataDir != "" && !slices.ContainsFunc(dirs, func(f File) bool { return f.Path == dir }) {
			dirs = append(dirs, File{Path: dir, Mode: fs.ModeDir | 0o777})
		}
	}
	return dirs
}
