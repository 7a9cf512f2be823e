package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"runtime"
	"strings"

	"github.com/docker/docker/api/types/container"

	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor"
)

// localImage is an image in the user's cache. Only the configuration of its Image is used.
type localImage struct {
	Image
	dir string
}

// ensureImage unpacks an image unless the cache has it, and returns its key as the reference.
func (r *localRuntime) ensureImage(ctx context.Context, name string, img Image, logf func(string, ...any)) (key string, err error) {
	if err := checkImage(img); err != nil {
		return "", fmt.Errorf("local: image %s: %w", cmp.Or(img.Ref, name), err)
	}
	image := localImage{Image: img}
	if img.Ref != "" {
		key, image, err = exportImage(ctx, img, logf)
	} else if key, err = imageKey(img); err == nil {
		image.dir, err = supervisor.Unpack(key, func(extract func(io.Reader) error) error {
			return stream(func(w io.Writer) error { return writeImage(w, img.Files) }, extract)
		})
	}
	if err != nil {
		return "", fmt.Errorf("local: image %s: %w", cmp.Or(img.Ref, name), err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.images[key] = image
	return key, nil
}

// exportImage copies an engine's image to the cache, where its key is the image's ID.
func exportImage(ctx context.Context, img Image, logf func(string, ...any)) (key string, image localImage, err error) {
	e, err := connect(ctx)
	if err != nil {
		// Not wrapped: a test must not be skipped for lack of an engine in a world that has none.
		reason, _, _ := strings.Cut(err.Error(), "\n")
		return "", image, fmt.Errorf("an image reference needs a container engine to export it from: start one, or use a `docker save` archive, a directory or installed programs as the image (%s)", reason)
	}
	defer e.Close()
	ref, err := e.findOrPull(ctx, img, logf)
	if err != nil {
		return "", image, err
	}
	found, err := e.ImageInspect(ctx, ref)
	if err != nil {
		return "", image, err
	}
	if img.Platform == "" && found.Architecture != runtime.GOARCH {
		return "", image, fmt.Errorf("it is built for %s, but this machine is %s: use --world docker", found.Architecture, runtime.GOARCH)
	}
	if c := found.Config; c != nil {
		image.Image = Image{
			Entrypoint: c.Entrypoint, Cmd: c.Cmd, Env: map[string]string{}, User: c.User, WorkDir: c.WorkingDir,
			StopSignal: cmp.Or(c.StopSignal, c.Labels[labelStopSignal]),
		}
		for _, variable := range c.Env {
			name, value, _ := strings.Cut(variable, "=")
			image.Env[name] = value
		}
	}
	key = strings.ReplaceAll(found.ID, ":", "-")
	if strings.ContainsAny(key, "/.") || key == "" {
		return "", image, fmt.Errorf("the engine reports the invalid image ID %q", found.ID)
	}
	image.dir, err = supervisor.Unpack(key, func(extract func(io.Reader) error) error {
		logf("exporting image %s from the engine (%d MB)", ref, found.Size>>20)
		return e.export(ctx, found.ID, extract)
	}, "/.dockerenv", "/etc/hosts", "/etc/hostname") // the engine's placeholders
	return key, image, err
}

// export reads the file system of an image through a container that never starts.
func (e *engine) export(ctx context.Context, id string, read func(io.Reader) error) (err error) {
	config := &container.Config{Image: id, Entrypoint: []string{"none"}, NetworkDisabled: true, Labels: map[string]string{labelImage: "export"}}
	c, err := e.ContainerCreate(context.WithoutCancel(ctx), config, nil, nil, nil, "")
	if err != nil {
		return err
	}
	defer func() {
		err = errors.Join(err, e.ContainerRemove(context.WithoutCancel(ctx), c.ID, container.RemoveOptions{RemoveVolumes: true, Force: true}))
	}()
	archive, err := e.ContainerExport(ctx, c.ID)
	if err != nil {
		return err
	}
	defer archive.Close()
	return read(archive)
}

// configure completes a container with the image's configuration, by the rules of an engine.
func (img localImage) configure(s spec) spec {
	if len(s.entrypoint) == 0 && len(s.cmd) == 0 {
		s.cmd = img.Cmd
	}
	if len(s.entrypoint) == 1 && s.entrypoint[0] == "" {
		s.entrypoint = []string{}
	}
	env := map[string]string{}
	maps.Copy(env, img.Env)
	maps.Copy(env, s.env)
	s.env, s.user, s.workDir = env, cmp.Or(s.user, img.User), cmp.Or(s.workDir, img.WorkDir)
	return s
}
