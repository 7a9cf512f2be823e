//go:build !wasip1

package realworld

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"

	"github.com/moby/sys/user"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/rootfs"
	"github.com/assay-chaos/assay/harness/node"
)

// images prepares the images of the nodes and the jobs.
type images struct {
	*cluster

	byName map[string]nodeImage // by the names in [node.Container.Image] and [node.Variant.Image]
}

// A nodeImage is an image that the runtime has.
type nodeImage struct {
	node.Image
	ref string // by which the runtime knows it
}

// imageNames returns the names of the images that any of these nodes may run, sorted.
func imageNames(nodes ...*member) (names []string) {
	for _, n := range nodes {
		names = append(names, n.run.Image)
		for _, v := range n.run.Variants {
			if v.Image != "" {
				names = append(names, v.Image)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// askImages asks the system for each image that the nodes name and that is not in known.
func (im *images) askImages(ctx context.Context, known map[string]node.Image) (map[string]node.Image, error) {
	images := map[string]node.Image{}
	names := imageNames(im.nodes...)
	for _, job := range im.jobs {
		names = append(names, job.Container.Image)
	}
	for _, name := range names {
		img, ok := known[name]
		if !ok {
			var err error
			if img, err = im.askImage(ctx, name); err != nil {
				return nil, err
			}
		}
		images[name] = img
	}
	return images, nil
}

func (im *images) askImage(ctx context.Context, name string) (img node.Image, err error) {
	system := im.cfg.System
	if name == "" {
		if img, err = system.Image(ctx, im.traits.Arch); err != nil {
			return img, fmt.Errorf("image of %s: %w", system.Name(), err)
		}
		return img, nil
	}
	set, ok := system.(node.ImageSet)
	if !ok {
		return img, fmt.Errorf("%s: a node uses the image %q, but the system does not implement docker.ImageSet",
			system.Name(), name)
	}
	if img, err = set.NamedImage(ctx, im.traits.Arch, name); err != nil {
		return img, fmt.Errorf("image %q of %s: %w", name, system.Name(), err)
	}
	return img, nil
}

// useImages finds or builds the nodes' images.
func (im *images) useImages(ctx context.Context, images map[string]node.Image) error {
	prepared := map[string]nodeImage{}
	for i, name := range slices.Sorted(maps.Keys(images)) {
		var users []node.Container
		for _, n := range im.nodes {
			if slices.Contains(imageNames(n), name) {
				users = append(users, n.run)
			}
		}
		img, repository := withDirectories(images[name], users), "node"
		if name != "" {
			repository += strconv.Itoa(i) // the name itself may not be valid in a reference
		}
		ref, err := im.runtime.EnsureImage(ctx, repository, img, im.cfg.Logf)
		if err != nil {
			if name != "" {
				err = fmt.Errorf("image %q of %s: %w", name, im.cfg.System.Name(), err)
			}
			return err
		}
		prepared[name] = nodeImage{img, ref}
	}
	im.byName = prepared
	return nil
}

// withDirectories gives an image of files the directories that its nodes write to: /tmp, and each
// DataDir of a node that is not root. A volume inherits its owner and mode from the image.
func withDirectories(img node.Image, nodes []node.Container) node.Image {
	if img.Ref != "" || len(img.Files) == 0 {
		return img
	}
	var added []node.File
	if _, listed := lastFile(img.Files, "/tmp"); !listed {
		added = append(added, node.File{Path: "/tmp", Mode: fs.ModeDir | fs.ModeSticky | 0o777})
	}
	for _, c := range nodes {
		name := cmp.Or(c.User, img.User)
		if name == "" || c.DataDir == "" {
			continue
		}
		// An unknown user is reported when the node starts.
		u, err := findUser(name, slices.Concat(img.Files, c.Files))
		if err != nil || u.Uid == 0 {
			continue
		}
		for _, data := range c.DataDirs() {
			dir := node.File{Path: path.Clean(data), Mode: fs.ModeDir | 0o700, UID: u.Uid, GID: u.Gid}
			if listed, ok := lastFile(img.Files, dir.Path); ok && backend.IsDir(listed) {
				dir.Mode = listed.Mode | 0o700
			}
			switch other, ok := lastFile(added, dir.Path); {
			case !ok:
			case other.UID == dir.UID:
				continue
			default: // several users share it
				dir = node.File{Path: dir.Path, Mode: other.Mode | 0o777}
			}
			added = append(added, dir)
		}
	}
	img.Files = slices.Concat(img.Files, added) // the last entry for a directory counts
	return img
}

func lastFile(files []node.File, name string) (node.File, bool) {
	for _, f := range slices.Backward(files) {
		if f.Path == name {
			return f, true
		}
	}
	return node.File{}, false
}

// findUser resolves USER[:GROUP] as an engine would in a container with these files.
func findUser(name string, files []node.File) (*user.ExecUser, error) {
	passwd, _ := lastFile(files, "/etc/passwd") // a missing file is an empty one
	group, _ := lastFile(files, "/etc/group")
	users, usersErr := passwd.Content()
	groups, groupsErr := group.Content()
	if err := errors.Join(usersErr, groupsErr); err != nil {
		return nil, err
	}
	return user.GetExecUser(name, nil, bytes.NewReader(users), bytes.NewReader(groups))
}

// mayFill reports whether a container of the image may begin with anything in a data directory.
func mayFill(img node.Image, c node.Container) bool {
	dirs := c.DataDirs()
	return img.Ref != "" || slices.ContainsFunc(slices.Concat(img.Files, c.Files), func(f node.File) bool {
		return rootfs.Within(f.Path, dirs...) || rootfs.Below(f.Path, dirs) != nil
	})
}
