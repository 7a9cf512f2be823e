//go:build !wasip1

package compose

import (
	"archive/tar"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/assay-chaos/assay/harness/docker"
)

// The limits of one bind mount, which is copied into each node.
const (
	maxBindBytes = 64 << 20
	maxBindFiles = 10000
)

// volumes chooses the data directories, and turns the other bind mounts into files.
func (r *reader) volumes(s types.ServiceConfig, c *docker.Container) {
	var data, empty []types.ServiceVolumeConfig
	for _, v := range s.Volumes {
		switch v.Target = path.Clean(v.Target); {
		case !path.IsAbs(v.Target) || v.Target == "/":
			r.refuse(s.Name, "volumes", "the target %q is not an absolute path below /", v.Target)
		case v.Type == types.VolumeTypeVolume:
			r.checkVolume(s, v)
			data = append(data, v)
		case v.Type == types.VolumeTypeTmpfs:
			r.refuse(s.Name, "volumes", "%q has the type tmpfs, but %s", v.Target, remedies["tmpfs"])
		case v.Type != types.VolumeTypeBind:
			r.refuse(s.Name, "volumes", "%q has the type %s: use a volume or a bind mount", v.Target, v.Type)
		case !v.ReadOnly && (isEmpty(v.Source) || onlyPlaceholders(v.Source) && r.mounts(v.Source) == 1):
			empty = append(empty, v)
		default:
			files, err := r.copyBind(v.Source, v.Target)
			if err != nil {
				r.refuse(s.Name, "volumes", "%q cannot be copied into the nodes: %v", v.Source, err)
			}
			c.Files = append(c.Files, files...)
		}
	}
	if len(data) == 0 { // as in ./data:/var/lib/db
		data, empty = empty, nil
	}
	for _, v := range empty {
		c.Files = append(c.Files, docker.File{Path: v.Target, Mode: fs.ModeDir | 0o777})
	}
	for i, v := range data {
		if i == 0 {
			c.DataDir = v.Target
		} else {
			c.ExtraDataDirs = append(c.ExtraDataDirs, v.Target)
		}
		source := v.Source
		if source == "" {
			continue
		}
		if s.GetScale() > 1 {
			r.refuse(s.Name, "volumes",
				"the replicas would share %q, but each node has its own disk: use an anonymous volume", source)
		}
		if r.users == nil {
			r.users = map[string][]string{}
		}
		r.users[source] = append(r.users[source], s.Name)
	}
}

func (r *reader) checkVolume(s types.ServiceConfig, v types.ServiceVolumeConfig) {
	declared := r.project.Volumes[v.Source]
	switch {
	case bool(declared.External):
		r.refuse(s.Name, "volumes", "%q is external, but every run starts with empty disks: remove `external`",
			v.Source)
	case declared.Driver != "" && declared.Driver != "local" || len(declared.DriverOpts) > 0:
		r.refuse(s.Name, "volumes", "%q has a driver or its options, but a run provides its own disks: remove them",
			v.Source)
	case v.ReadOnly:
		r.refuse(s.Name, "volumes", "%q is a read-only volume, which nothing would fill: use a bind mount or a config",
			v.Target)
	case v.Volume != nil && (v.Volume.NoCopy || v.Volume.Subpath != ""):
		r.refuse(s.Name, "volumes", "%q has nocopy or subpath, which are not supported: remove them", v.Target)
	}
}

// isEmpty reports whether a bind mount would start as an empty directory.
func isEmpty(source string) bool {
	info, err := os.Stat(source)
	if err != nil || !info.IsDir() {
		return errors.Is(err, fs.ErrNotExist) && !live.MatchString(source)
	}
	entries, err := os.ReadDir(source)
	return err == nil && len(entries) == 0
}

// placeholder matches the files that keep an empty directory in a repository, or that a file manager leaves.
var placeholder = regexp.MustCompile(
	`(?i)^(\.((git|hg)?keep(me)?|gitignore|empty|placeholder|DS_Store)|README(\.md|\.txt)?|Thumbs\.db|desktop\.ini)$`)

// onlyPlaceholders reports whether a directory is meant to be empty.
func onlyPlaceholders(dir string) bool {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if !placeholder.MatchString(e.Name()) {
			return false
		}
	}
	return err == nil && len(entries) > 0
}

// mounts returns how many containers mount a source. A shared source is not a node's data directory.
func (r *reader) mounts(source string) (n int) {
	for _, s := range r.project.Services {
		for _, v := range s.Volumes {
			if v.Source == source {
				n += s.GetScale()
			}
		}
	}
	return n
}

// live matches the paths whose copy would be useless.
var live = regexp.MustCompile(`^/$|^/(proc|sys|dev)(/|$)|\.sock$`)

// copyBind returns the files of a bind mount, with their modes and owners.
func (r *reader) copyBind(source, target string) (files []docker.File, err error) {
	if live.MatchString(source) {
		return nil, errors.New("it is a socket or a part of the running system: remove the mount")
	}
	root, err := filepath.EvalSymlinks(source)
	if err != nil {
		return nil, err
	}
	var size int64
	err = filepath.Walk(root, func(name string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		h, err := tar.FileInfoHeader(info, "") // for the owner, on any system
		if err != nil || info.Mode().Type()&^(fs.ModeDir|fs.ModeSymlink) != 0 {
			return fmt.Errorf("%q is a socket, a pipe or a device: remove it or the mount", name)
		}
		relative, _ := filepath.Rel(root, name) // both are absolute
		f := docker.File{
			Path: path.Join(target, filepath.ToSlash(relative)), Mode: info.Mode() & (fs.ModeDir | fs.ModePerm),
			UID: h.Uid, GID: h.Gid,
		}
		if filepath.Separator != '/' { // Windows has no permissions to keep
			f.Mode = f.Mode&fs.ModeDir | 0o755
		}
		if info.Mode().IsRegular() {
			f.Source, size = name, size+info.Size()
			r.read(filepath.Join(source, relative))
		} else if !info.IsDir() {
			f.Link, err = os.Readlink(name)
		}
		if files = append(files, f); size > maxBindBytes || len(files) > maxBindFiles {
			return fmt.Errorf("it has more than %d MiB or %d files: use a volume for data, and the image for programs",
				maxBindBytes>>20, maxBindFiles)
		}
		return err
	})
	return files, err
}

// fileObjects adds the service's configs and secrets.
func (r *reader) fileObjects(s types.ServiceConfig, c *docker.Container) {
	add := func(key, dir string, ref types.FileReferenceConfig, object types.FileObjectConfig) []byte {
		f, err := r.fileObject(dir, ref, object)
		if err != nil {
			r.refuse(s.Name, key+"."+ref.Source, "%v", err)
		}
		c.Files = append(c.Files, f)
		return f.Data
	}
	for _, ref := range s.Configs {
		add("configs", "/", types.FileReferenceConfig(ref), types.FileObjectConfig(r.project.Configs[ref.Source]))
	}
	for _, ref := range s.Secrets {
		content := add("secrets", "/run/secrets", types.FileReferenceConfig(ref),
			types.FileObjectConfig(r.project.Secrets[ref.Source]))
		if secret := strings.TrimSpace(string(content)); secret != "" {
			r.Secrets = append(r.Secrets, secret)
		}
	}
}

func (r *reader) fileObject(
	dir string, ref types.FileReferenceConfig, object types.FileObjectConfig,
) (f docker.File, err error) {
	f = docker.File{
		Path: path.Clean(cmp.Or(ref.Target, ref.Source)), Mode: 0o444, ExactMode: true, Data: []byte(object.Content),
	}
	if !path.IsAbs(f.Path) {
		f.Path = path.Join(dir, f.Path)
	}
	if ref.Mode != nil {
		f.Mode = fs.FileMode(*ref.Mode).Perm()
	}
	var uidErr, gidErr error
	f.UID, uidErr = strconv.Atoi(cmp.Or(ref.UID, "0"))
	f.GID, gidErr = strconv.Atoi(cmp.Or(ref.GID, "0"))
	value, set := r.project.Environment[object.Environment]
	switch {
	case uidErr != nil || gidErr != nil || f.UID < 0 || f.GID < 0:
		err = errors.New("its uid and gid must be numbers")
	case bool(object.External) || object.Driver != "" || object.TemplateDriver != "":
		err = errors.New("it is external or has a driver: use file, environment or content")
	case object.File != "":
		r.read(object.File)
		f.Source = object.File
		f.Data, err = os.ReadFile(object.File)
	case object.Environment != "" && object.Content == "":
		if f.Data = []byte(value); !set {
			err = fmt.Errorf("the variable %s is not set", object.Environment)
		}
	}
	return f, err
}
