//go:build !wasip1

package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strings"

	"github.com/docker/docker/api/types/container"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/realworld/namespaces"
)

func init() { namespaces.Export = exportImage }

// exportImage provides the local world with an image of the engine.
func exportImage(ctx context.Context, img Image, logf backend.Logf, use func(namespaces.Exported) error) error {
	e, err := connect(ctx)
	if err != nil {
		// Not wrapped: a test must not be skipped for lack of an engine in a world that has none.
		reason, _, _ := strings.Cut(err.Error(), "\n")
		return fmt.Errorf("an image reference needs a container engine to export it from: "+
			"start one, or use a `docker save` archive, a directory or installed programs as the image (%s)", reason)
	}
	defer e.Close()
	ref, err := e.findOrPull(ctx, img, logf)
	if err != nil {
		return err
	}
	found, err := e.inspectImage(ctx, ref, img.Platform)
	if err != nil {
		return err
	}
	if img.Platform == "" && found.Architecture != runtime.GOARCH {
		return fmt.Errorf("it is built for %s, but this machine is %s: use --world docker",
			found.Architecture, runtime.GOARCH)
	}
	image := namespaces.Exported{
		Key:  strings.ReplaceAll(found.ID, ":", "-"),
		Omit: []string{"/.dockerenv", "/etc/hosts", "/etc/hostname"}, // the engine's placeholders
	}
	if c := found.Config; c != nil {
		image.Config = Image{
			Entrypoint: c.Entrypoint, Cmd: c.Cmd, Env: map[string]string{}, User: c.User, WorkDir: c.WorkingDir,
			StopSignal: cmp.Or(c.StopSignal, c.Labels[labelStopSignal]),
		}
		for _, variable := range c.Env {
			name, value, _ := strings.Cut(variable, "=")
			image.Config.Env[name] = value
		}
	}
	if strings.ContainsAny(image.Key, "/.") || image.Key == "" {
		return fmt.Errorf("the engine reports the invalid image ID %q", found.ID)
	}
	source := found.ID
	if img.Platform != "" {
		source = ref // the containerd store does not resolve the ID of a single platform
	}
	image.Read = func(extract func(io.Reader) error) error {
		logf("exporting image %s from the engine (%d MB)", ref, found.Size>>20)
		return e.export(ctx, source, img.Platform, extract)
	}
	return use(image)
}

// export reads the file system of an image through a container that never starts.
func (e *engine) export(ctx context.Context, ref, platform string, read func(io.Reader) error) (err error) {
	config := &container.Config{
		Image: ref, Entrypoint: []string{"none"}, NetworkDisabled: true, Labels: map[string]string{labelImage: "export"},
	}
	c, err := e.ContainerCreate(context.WithoutCancel(ctx), config, nil, nil, ociPlatform(platform), "")
	if err != nil {
		return err
	}
	defer func() {
		err = errors.Join(err, e.Remove(context.WithoutCancel(ctx), c.ID))
	}()
	archive, err := e.ContainerExport(ctx, c.ID)
	if err != nil {
		return err
	}
	defer archive.Close()
	return read(archive)
}
