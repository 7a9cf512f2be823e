//go:build !wasip1

package docker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/docker/docker/api/types/build"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// buildLogLines is how much of a failed build's output its error includes.
const buildLogLines = 15

// BuildImage has the engine build an image from a Dockerfile, and returns a reference to it. The
// engine's classic builder is used, with its cache. Package images is more convenient.
func BuildImage(ctx context.Context, b Build) (Image, error) {
	e, err := connect(ctx)
	if err != nil {
		return Image{}, err
	}
	defer e.Close()
	// The tag is only a handle: the engine's cache decides what is built again.
	key, err := backend.ImageKey(Image{Files: b.Context, Env: b.Args, Cmd: []string{b.Dockerfile, b.Platform}})
	if err != nil {
		return Image{}, err
	}
	ref := imageRegistry + "/built:" + key
	options := build.ImageBuildOptions{
		Tags: []string{ref}, Dockerfile: b.Dockerfile, Platform: b.Platform, BuildArgs: map[string]*string{},
		Labels: map[string]string{labelImage: "built"}, Remove: true, ForceRemove: true, Version: build.BuilderV1,
	}
	for name, value := range b.Args {
		options.BuildArgs[name] = &value
	}
	err = backend.StreamImage(b.Context, func(r io.Reader) error {
		resp, err := e.ImageBuild(ctx, r, options)
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		return readBuild(resp.Body)
	})
	if err != nil {
		return Image{}, fmt.Errorf("%w\nIf the Dockerfile needs BuildKit or a registry login, "+
			"run `docker build -t NAME` and use the image NAME", err)
	}
	e.removeOldImages(ctx, "built", ref)
	return Image{Ref: ref, Platform: b.Platform}, nil
}

// readBuild reads a build's output to its end, and returns the error in it with the last lines.
func readBuild(output io.Reader) error {
	var tail []string
	for d := json.NewDecoder(output); ; {
		var m struct {
			Stream      string
			ErrorDetail *struct{ Message string }
		}
		switch err := d.Decode(&m); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("reading the engine's response: %w", err)
		case m.ErrorDetail != nil:
			return fmt.Errorf("%q%s", m.ErrorDetail.Message, strings.Join(tail, ""))
		}
		for line := range strings.Lines(textfmt.Uncolored(m.Stream)) {
			if line = strings.TrimSpace(line); line != "" {
				tail = append(tail[max(0, len(tail)+1-buildLogLines):], "\n  "+strconv.Quote(line))
			}
		}
	}
}
