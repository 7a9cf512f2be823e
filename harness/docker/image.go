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
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/api/types/image"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/base/ctxwait"
	"github.com/assay-chaos/assay/internal/base/filelock"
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

// EnsureImage gives the reference of an image that the engine has. Images made
// of files are named by their content, so the same one is made only once.
func (e *engine) EnsureImage(ctx context.Context, name string, img Image, logf backend.Logf) (string, error) {
	if err := backend.CheckImage(img); err != nil {
		return "", fmt.Errorf("docker: image %s: %w", cmp.Or(img.Ref, name), err)
	}
	if img.Ref != "" {
		return e.findOrPull(ctx, img, logf)
	}
	key, err := backend.ImageKey(img)
	if err != nil {
		return "", fmt.Errorf("docker: image %s: %w", name, err)
	}
	ref := imageRegistry + "/" + name + ":" + key
	if name == backend.AgentImage {
		e.agentImage = ref
	}
	if found, err := e.hasImage(ctx, ref, ""); found || err != nil {
		return ref, err
	}
	if err := e.importOnce(ctx, name, ref, img, logf); err != nil {
		return "", fmt.Errorf("docker: build image %s: %w", ref, err)
	}
	return ref, nil
}

// importOnce imports an image, unless a concurrent run does. A second import would replace the tag, which the
// containerd image store does by first deleting it.
func (e *engine) importOnce(ctx context.Context, name, ref string, img Image, logf backend.Logf) error {
	changes, err := e.importChanges(img)
	if err != nil {
		return err
	}
	unlock, err := lockImport(ctx, ref)
	if err != nil {
		return err
	}
	defer unlock()
	if found, err := e.hasImage(ctx, ref, ""); found || err != nil {
		return err
	}
	logf("building image %s (%d MB)", ref, backend.ImageSize(img)>>20)
	err = backend.StreamImage(img.Files, func(archive io.Reader) error {
		return e.importImage(ctx, ref, archive, append(changes, "LABEL "+labelImage+"="+name))
	})
	if err != nil && strings.Contains(err.Error(), "already exists") {
		// The lock does not exclude other users of the engine.
		if found, _ := e.hasImage(ctx, ref, ""); found {
			return nil
		}
	}
	if err == nil {
		e.removeOldImages(ctx, name, ref)
	}
	return err
}

// lockImport waits until no other run of this user imports ref. Without a writable cache directory it does not wait.
func lockImport(ctx context.Context, ref string) (unlock func(), err error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return func() {}, nil
	}
	dir := filepath.Join(cache, "assay", "imports")
	_ = os.MkdirAll(dir, 0o700) // locking fails too
	// The reference ends in a hash. Two digits of it bound the number of files.
	file := filepath.Join(dir, ref[len(ref)-2:]+".lock")
	for {
		lock, err := filelock.Try(file)
		if err == nil {
			return func() { lock.Close() }, nil
		}
		if !errors.Is(err, filelock.ErrHeld) {
			return func() {}, nil
		}
		if !ctxwait.Sleep(ctx, 50*time.Millisecond) {
			return nil, fmt.Errorf("wait for another run's import: %w", context.Cause(ctx))
		}
	}
}

// instruction appends a literal value to the beginning of an instruction, such as "USER " or "ENV A=".
// Podman has no escapes, and removes quotes only from the value of an assignment.
func (e *engine) instruction(prefix, value string) string {
	switch {
	case !e.podman:
		return prefix + `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, `$`, `\$`).Replace(value) + `"`
	case strings.HasSuffix(prefix, "="):
		return prefix + `"` + value + `"`
	}
	return prefix + value
}

// importChanges returns the configuration as instructions of a Dockerfile.
func (e *engine) importChanges(img Image) (changes []string, err error) {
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
			err = fmt.Errorf("the value of %q has a line break, which an engine cannot import: "+
				"set it in the Container", prefix)
		}
		changes = append(changes, e.instruction(prefix, value))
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
	if e.podman && img.StopSignal != "" {
		add("STOPSIGNAL ", img.StopSignal) // Podman reports a default signal, which would hide the label
	}
	return changes, err
}

// importImage creates an image without a builder, because builders differ between engines.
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

// removeOldImages prunes the cache. It ignores errors, because the next build tries again.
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

func (e *engine) ImageVolumes(ctx context.Context, ref string) ([]string, error) {
	found, err := e.ImageInspect(ctx, ref)
	if err != nil || found.Config == nil {
		return nil, err
	}
	return slices.Sorted(maps.Keys(found.Config.Volumes)), nil
}
