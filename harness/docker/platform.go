//go:build !wasip1

package docker

import (
	"context"
	"strings"

	"github.com/docker/docker/api/types/image"
	"github.com/docker/docker/api/types/versions"
	"github.com/docker/docker/client"
	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
)

// In the containerd image store, one reference can hold several platforms. The engine uses the native one
// unless a request names another.

// ociPlatform converts an [Image.Platform]. It returns nil if that is empty.
func ociPlatform(platform string) *ocispec.Platform {
	if platform == "" {
		return nil
	}
	system, rest, _ := strings.Cut(platform, "/")
	arch, variant, _ := strings.Cut(rest, "/")
	return &ocispec.Platform{OS: system, Architecture: arch, Variant: variant}
}

// inspectImage describes an image for a platform. Before API 1.49, the result may be for a different one.
func (e *engine) inspectImage(ctx context.Context, ref, platform string) (image.InspectResponse, error) {
	if platform == "" || versions.LessThan(e.ClientVersion(), "1.49") {
		return e.ImageInspect(ctx, ref)
	}
	return e.ImageInspect(ctx, ref, client.ImageInspectWithPlatform(ociPlatform(platform)))
}
