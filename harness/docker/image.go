//go:build !wasip1

package docker

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/api/types/image"

	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

// labelImage marks the images that this package makes.
const labelImage = "assay.image"

// labelStopSignal holds [Image.StopSignal], because Docker 20.10 cannot import a STOPSIGNAL.
const labelStopSignal = "assay.stop-signal"

// imageRegistry begins the names of these images. RFC 2606 reserves the domain, so no image is
// ever pulled in place of one of them. That matters because the reaper gets the engine's socket.
const imageRegistry = "assay.invalid"

// imageAge is how old an image of ours must be to be removed when another is
// made: a run that is about to use it must not lose it.
const imageAge = 24 * time.Hour

// ensureImage gives the reference of an image that the engine has. Images made
// of files are named by their content, so the same one is made only once.
func (e *engine) ensureImage(ctx context.Context, name string, img Image, logf func(string, ...any)) (string, error) {
	if err := checkImage(img); err != nil {
		return "", fmt.Errorf("docker: image %s: %w", cmp.Or(img.Ref, name), err)
	}
	if img.Ref != "" {
		return e.findOrPull(ctx, img, logf)
	}
	key, err := imageKey(img)
	if err != nil {
		return "", fmt.Errorf("docker: image %s: %w", name, err)
	}
	ref := imageRegistry + "/" + name + ":" + key
	if found, err := e.hasImage(ctx, ref, ""); found || err != nil {
		return ref, err
	}
	changes, err := importChanges(img)
	if err != nil {
		return "", fmt.Errorf("docker: image %s: %w", name, err)
	}
	logf("building image %s (%d MB)", ref, imageSize(img)>>20)
	if err := stream(func(w io.Writer) error { return writeImage(w, img.Files) }, func(archive io.Reader) error {
		return e.importImage(ctx, ref, archive, append(changes, "LABEL "+labelImage+"="+name))
	}); err != nil {
		return "", fmt.Errorf("docker: build image %s: %w", ref, err)
	}
	e.removeOldImages(ctx, name, ref)
	return ref, nil
}

// checkImage returns an error if the fields contradict each other.
func checkImage(img Image) error {
	configured := len(img.Cmd) > 0 || len(img.Env) > 0 || img.User != "" || img.WorkDir != "" || img.StopSignal != ""
	switch {
	case img.Ref != "" && len(img.Files) > 0:
		return errors.New("both Ref and Files are set: set only one of them")
	case img.Ref != "" && configured:
		return errors.New("the fields Cmd, Env, User, WorkDir and StopSignal apply only to Files: to override those of Ref, use the Container")
	case img.Ref == "" && img.Platform != "":
		return errors.New("the field Platform is set without Ref: an image built from Files always has the engine's platform")
	case img.Ref == "" && len(img.Files) == 0:
		return errors.New("neither Ref nor Files is set")
	case img.WorkDir != "" && !path.IsAbs(img.WorkDir):
		return fmt.Errorf("WorkDir is %q: use an absolute path", img.WorkDir)
	}
	_, err := stopSignal(&container.Config{StopSignal: img.StopSignal})
	return err
}

// importChanges returns the configuration as instructions of a Dockerfile.
func importChanges(img Image) (changes []string, err error) {
	for instruction, words := range map[string][]string{"ENTRYPOINT": img.Entrypoint, "CMD": img.Cmd} {
		if len(words) > 0 {
			list, _ := json.Marshal(words) // strings never fail
			changes = append(changes, instruction+" "+string(list))
		}
	}
	slices.Sort(changes)
	slices.Reverse(changes) // an ENTRYPOINT may reset the CMD before it
	add := func(prefix, value string) {
		if strings.ContainsAny(prefix+value, "\r\n") {
			err = fmt.Errorf("the value of %q has a line break, which an engine cannot import: set it in the Container", prefix)
		}
		changes = append(changes, prefix+`"`+strings.NewReplacer(`\`, `\\`, `"`, `\"`, `$`, `\$`).Replace(value)+`"`)
	}
	for _, name := range slices.Sorted(maps.Keys(img.Env)) {
		if name == "" || strings.ContainsAny(name, "= \t\"'\\$") {
			return nil, fmt.Errorf("%q is not the name of an environment variable", name)
		}
		add("ENV "+name+"=", img.Env[name])
	}
	for _, c := range [][2]string{{"USER ", img.User}, {"WORKDIR ", img.WorkDir}, {"LABEL " + labelStopSignal + "=", img.StopSignal}} {
		if c[1] != "" {
			add(c[0], c[1])
		}
	}
	return changes, err
}

// imageKey stands for the content of an image of files. Every start computes it, so it uses a fast
// hash, and the size and times of a Source in place of its content.
func imageKey(img Image) (string, error) {
	sum := xxhash.New()
	fmt.Fprintf(sum, "%q %q %q %q %q %q\n", img.Entrypoint, img.Cmd, img.Env, img.User, img.WorkDir, img.StopSignal)
	for _, f := range byPath(img.Files) {
		fmt.Fprintf(sum, "%q %q %o %t %d %d %t %x", f.Path, f.Link, fileMode(f), isDir(f), f.UID, f.GID, f.HardLink, xxhash.Sum64(f.Data))
		if fromSource(f) {
			info, err := os.Stat(f.Source)
			if err != nil {
				return "", fmt.Errorf("file %q: %w", f.Path, err)
			}
			source, _ := filepath.Abs(f.Source) // Stat has found it
			fmt.Fprintf(sum, " %q %s", source, rootfs.Stamp(info))
		}
		fmt.Fprintln(sum)
	}
	return fmt.Sprintf("%016x", sum.Sum64()), nil
}

// imageSize returns the number of bytes in the files.
func imageSize(img Image) (size int64) {
	counted := map[string]bool{}
	for _, f := range img.Files {
		size += int64(len(f.Data))
		if info, err := os.Stat(f.Source); err == nil && fromSource(f) && !counted[f.Source] {
			size, counted[f.Source] = size+info.Size(), f.HardLink
		}
	}
	return size
}

func byPath(files []File) []File {
	return slices.SortedStableFunc(slices.Values(files), func(a, b File) int { return strings.Compare(a.Path, b.Path) })
}

// mayFill reports whether a container of the image may begin with anything in a data directory.
func mayFill(img Image, c Container) bool {
	dirs := c.DataDirs()
	return img.Ref != "" || slices.ContainsFunc(slices.Concat(img.Files, c.Files), func(f File) bool {
		return rootfs.Within(f.Path, dirs...) || below(f.Path, dirs) != nil
	})
}

// importImage needs no builder, which engines differ in.
func (e *engine) importImage(ctx context.Context, ref string, archive io.Reader, changes []string) error {
	resp, err := e.ImageImport(ctx,
		image.ImportSource{Source: archive, SourceName: "-"}, ref,
		image.ImportOptions{Changes: changes, Platform: "linux/" + e.arch})
	if err != nil {
		return err
	}
	defer resp.Close()
	return readProgress(resp, func(int, int) {})
}

// addFiles extracts an archive into a container. Testcontainers can add neither links nor owners.
func (e *engine) addFiles(ctx context.Context, id string, archive []byte) error {
	return e.CopyToContainer(ctx, id, "/", bytes.NewReader(archive), container.CopyToContainerOptions{})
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
