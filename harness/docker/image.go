//go:build !wasip1

package docker

import (
	"archive/tar"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/api/types/image"
)

// labelImage marks the images that this package makes.
const labelImage = "assay.image"

// imageRegistry begins the names of these images. RFC 2606 reserves the domain, so no image is
// ever pulled in place of one of them. That matters because the reaper gets the engine's socket.
const imageRegistry = "assay.invalid"

// imageAge is how old an image of ours must be to be removed when another is
// made: a run that is about to use it must not lose it.
const imageAge = 24 * time.Hour

// ensureImage gives the reference of an image that the engine has. Images made
// of files are named by their content, so the same one is made only once.
func (e *engine) ensureImage(ctx context.Context, name string, img Image, logf func(string, ...any)) (string, error) {
	if img.Ref != "" {
		if len(img.Files) > 0 {
			return "", fmt.Errorf("docker: image %s: both Ref and Files are set: set only one of them", img.Ref)
		}
		return e.findOrPull(ctx, img, logf)
	}
	if img.Platform != "" {
		return "", fmt.Errorf("docker: image %s: Platform is set without Ref: an image built from Files always has the engine's platform", name)
	}
	key, err := img.key()
	if err != nil {
		return "", fmt.Errorf("docker: image %s: %w", name, err)
	}
	ref := imageRegistry + "/" + name + ":" + key
	if found, err := e.hasImage(ctx, ref, ""); found || err != nil {
		return ref, err
	}
	archive, err := imageTar(img.Files)
	if err != nil {
		return "", fmt.Errorf("docker: image %s: %w", name, err)
	}
	entrypoint, _ := json.Marshal(img.Entrypoint) // strings never fail
	logf("building image %s (%d MB)", ref, len(archive)>>20)
	if err := e.importImage(ctx, ref, archive, []string{
		"ENTRYPOINT " + string(entrypoint),
		"LABEL " + labelImage + "=" + name,
	}); err != nil {
		return "", fmt.Errorf("docker: build image %s: %w", ref, err)
	}
	e.removeOldImages(ctx, name, ref)
	return ref, nil
}

// key stands for the content of an image of files. Every start computes it, so it takes
// no archive and a fast hash.
func (img Image) key() (string, error) {
	sum := xxhash.New()
	fmt.Fprintf(sum, "%q\n", img.Entrypoint)
	for _, f := range byPath(img.Files) {
		content, err := f.Content()
		if err != nil {
			return "", fmt.Errorf("file %q: %w", f.Path, err)
		}
		f.Data, f.Source = nil, ""
		fmt.Fprintf(sum, "%#v %x\n", f, xxhash.Sum64(content))
	}
	return fmt.Sprintf("%016x", sum.Sum64()), nil
}

func byPath(files []File) []File {
	return slices.SortedFunc(slices.Values(files), func(a, b File) int { return strings.Compare(a.Path, b.Path) })
}

// mayFill says whether a container of the image may begin with anything at its DataDir.
func (img Image) mayFill(c Container) bool {
	dir := path.Clean(c.DataDir) + "/"
	return img.Ref != "" || slices.ContainsFunc(slices.Concat(img.Files, c.Files), func(f File) bool {
		name := path.Clean(f.Path) + "/"
		return strings.HasPrefix(name, dir) || strings.HasPrefix(dir, name)
	})
}

// importImage needs no builder, which engines differ in.
func (e *engine) importImage(ctx context.Context, ref string, archive []byte, changes []string) error {
	resp, err := e.ImageImport(ctx,
		image.ImportSource{Source: bytes.NewReader(archive), SourceName: "-"}, ref,
		image.ImportOptions{Changes: changes, Platform: "linux/" + e.arch})
	if err != nil {
		return err
	}
	defer resp.Close()
	return readProgress(resp, func(int, int) {})
}

// removeOldImages keeps the cache small. What fails here fails again, and is
// tried again, when the next image is made.
func (e *engine) removeOldImages(ctx context.Context, name, but string) {
	images, err := e.ImageList(ctx, image.ListOptions{Filters: filters.NewArgs(filters.Arg("label", labelImage+"="+name))})
	if err != nil {
		return
	}
	for _, i := range images {
		if time.Since(time.Unix(i.Created, 0)) < imageAge || (len(i.RepoTags) > 0 && i.RepoTags[0] == but) {
			continue
		}
		// Without force the engine keeps an image that a container uses.
		_, _ = e.ImageRemove(ctx, i.ID, image.RemoveOptions{PruneChildren: true})
	}
}

// imageTar is an image's file system: the same files give the same bytes.
func imageTar(files []File) ([]byte, error) {
	if len(files) == 0 {
		return nil, errors.New("neither Ref nor Files is set")
	}
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	isDir := map[string]bool{".": true} // of every name in the archive
	for _, f := range byPath(files) {
		if !path.IsAbs(f.Path) || path.Clean(f.Path) != f.Path || f.Path == "/" {
			return nil, fmt.Errorf("file %q: use a clean absolute path", f.Path)
		}
		name := strings.TrimPrefix(f.Path, "/")
		if _, there := isDir[name]; there {
			return nil, fmt.Errorf("file %q is listed twice", f.Path)
		}
		if err := addParents(w, name, isDir); err != nil {
			return nil, fmt.Errorf("file %q: %w", f.Path, err)
		}
		kind := byte(tar.TypeReg)
		if isDir[name] = f.Mode.IsDir(); isDir[name] {
			kind = tar.TypeDir
		}
		data, err := f.Content()
		if err != nil {
			return nil, fmt.Errorf("file %q: %w", f.Path, err)
		}
		if err := w.WriteHeader(&tar.Header{Typeflag: kind, Name: name, Mode: f.mode(), Size: int64(len(data))}); err != nil {
			return nil, fmt.Errorf("file %q: %w", f.Path, err)
		}
		if _, err := w.Write(data); err != nil {
			return nil, fmt.Errorf("file %q: %w", f.Path, err)
		}
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

func addParents(w *tar.Writer, name string, isDir map[string]bool) error {
	dir := path.Dir(name)
	switch is, there := isDir[dir]; {
	case is:
		return nil
	case there:
		return fmt.Errorf("/%s is also listed as a file", dir)
	}
	if err := addParents(w, dir, isDir); err != nil {
		return err
	}
	isDir[dir] = true
	return w.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: dir + "/", Mode: 0o755})
}
