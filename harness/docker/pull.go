//go:build !wasip1

package docker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/image"
	"github.com/docker/docker/api/types/registry"
	"github.com/testcontainers/testcontainers-go"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// findOrPull returns the reference under which the engine has an image, after pulling it if needed.
func (e *engine) findOrPull(ctx context.Context, img Image, logf backend.Logf) (string, error) {
	parts := strings.Split(img.Platform, "/")
	if img.Platform != "" && (len(parts) < 2 || len(parts) > 3 || parts[0] != "linux" || parts[1] == "") {
		return "", fmt.Errorf("docker: image %s: platform is %q: use linux/ARCH, such as linux/amd64",
			img.Ref, img.Platform)
	}
	source := withHubPrefix(e.hubPrefix, img.Ref)
	for _, ref := range []string{img.Ref, source} {
		if found, err := e.hasImage(ctx, ref, img.Platform); found || err != nil {
			return ref, err
		}
	}
	logf("pulling image %s", source)
	if err := e.pull(ctx, source, img.Platform, logf); err != nil {
		hint := ""
		if img.Platform == "" && strings.Contains(err.Error(), "manifest") && strings.Contains(err.Error(), e.arch) {
			hint = "; if the engine can emulate a different architecture, select it with Image.Platform"
		}
		return "", fmt.Errorf("docker: image %s is not on the engine and cannot be pulled: %w%s", source, err, hint)
	}
	found, err := e.hasImage(ctx, source, img.Platform)
	if !found && err == nil {
		err = fmt.Errorf("docker: the engine does not have the image %s after pulling it; "+
			"if it has that image for a different platform, remove it with `docker rmi`",
			strings.TrimSpace(source+" "+img.Platform))
	}
	return source, err
}

// hasImage reports whether the engine has an image for a platform; for any, if that is empty.
func (e *engine) hasImage(ctx context.Context, ref, platform string) (bool, error) {
	found, err := e.inspectImage(ctx, ref, platform)
	if cerrdefs.IsNotFound(err) {
		return false, nil
	} else if err != nil {
		return false, fmt.Errorf("docker: image %s: %w", ref, err)
	}
	return platform == "" || strings.HasPrefix(platform+"/", found.Os+"/"+found.Architecture+"/"), nil
}

// withHubPrefix redirects a reference that names no registry to a mirror of Docker Hub.
func withHubPrefix(prefix, ref string) string {
	first, _, nested := strings.Cut(ref, "/")
	if prefix == "" || nested && (strings.ContainsAny(first, ".:") || first == "localhost") {
		return ref
	}
	return path.Join(prefix, ref)
}

// pull does not use testcontainers, which discards the errors that arrive during a download.
func (e *engine) pull(ctx context.Context, ref, platform string, logf backend.Logf) error {
	auth, err := e.auth(ctx, ref)
	if err != nil {
		return err
	}
	stream, err := e.ImagePull(ctx, ref, image.PullOptions{Platform: platform, RegistryAuth: auth})
	if err != nil {
		return err
	}
	defer stream.Close()
	return readProgress(stream, func(done, layers int) { logf("pulling image %s: %d of %d layers", ref, done, layers) })
}

// registryAuth returns the user's login for the registry of an image, encoded for the engine.
func registryAuth(ctx context.Context, ref string) (string, error) {
	_, auth, err := testcontainers.DockerImageAuth(ctx, ref)
	if err != nil {
		return "", nil // public images need none
	}
	return registry.EncodeAuthConfig(registry.AuthConfig{
		Username: auth.Username, Password: auth.Password, Auth: auth.Auth, ServerAddress: auth.ServerAddress,
		IdentityToken: auth.IdentityToken, RegistryToken: auth.RegistryToken,
	})
}

// readProgress reads the response to a pull or an import to its end, and returns the error in it.
// It calls report whenever a layer is complete.
func readProgress(stream io.Reader, report func(done, layers int)) error {
	layers, done := map[string]bool{}, map[string]bool{}
	for d := json.NewDecoder(stream); ; {
		var m struct {
			ID, Status  string
			Error       string // deprecated, but the only field of old engines
			ErrorDetail *struct{ Message string }
		}
		switch err := d.Decode(&m); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("reading the engine's response: %w", err)
		case m.ErrorDetail != nil && m.ErrorDetail.Message != "":
			return fmt.Errorf("%q", m.ErrorDetail.Message)
		case m.ErrorDetail != nil || m.Error != "":
			return fmt.Errorf("%q", m.Error)
		case m.Status == "Pulling fs layer":
			layers[m.ID] = true
		case m.Status == "Pull complete" && layers[m.ID] && !done[m.ID]:
			done[m.ID] = true
			report(len(done), len(layers))
		}
	}
}
