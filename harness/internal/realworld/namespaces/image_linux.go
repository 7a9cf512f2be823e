package namespaces

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor"
	"github.com/assay-chaos/assay/harness/node"
)

// localImage is an image in the user's cache. Only the configuration of its Image is used.
type localImage struct {
	node.Image
	dir string
}

// EnsureImage unpacks an image unless the cache has it, and returns its key as the reference.
func (r *localRuntime) EnsureImage(ctx context.Context, name string, img node.Image, logf backend.Logf) (key string, err error) {
	if err := backend.CheckImage(img); err != nil {
		return "", fmt.Errorf("local: image %s: %w", cmp.Or(img.Ref, name), err)
	}
	image := localImage{Image: img}
	if img.Ref != "" {
		key, image, err = unpackRef(ctx, img, logf)
	} else if key, err = backend.ImageKey(img); err == nil {
		image.dir, err = supervisor.Unpack(key, func(extract func(io.Reader) error) error {
			return backend.StreamImage(img.Files, extract)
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

// unpackRef copies an engine's image to the cache.
func unpackRef(ctx context.Context, img node.Image, logf backend.Logf) (key string, image localImage, err error) {
	err = Export(ctx, img, logf, func(e Exported) (err error) {
		key, image.Image = e.Key, e.Config
		image.dir, err = supervisor.Unpack(e.Key, e.Read, e.Omit...)
		return err
	})
	return key, image, err
}

// configure completes a container with the image's configuration, by the rules of an engine.
func (img localImage) configure(s backend.Spec) backend.Spec {
	if len(s.Entrypoint) == 0 && len(s.Cmd) == 0 {
		s.Cmd = img.Cmd
	}
	if len(s.Entrypoint) == 1 && s.Entrypoint[0] == "" {
		s.Entrypoint = []string{}
	}
	env := map[string]string{}
	maps.Copy(env, img.Env)
	maps.Copy(env, s.Env)
	s.Env, s.User, s.WorkDir = env, cmp.Or(s.User, img.User), cmp.Or(s.WorkDir, img.WorkDir)
	return s
}
