//go:build !wasip1

package docker

import (
	"context"
	"strings"

	mobyclient "github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
)

// standInImage is the image that testcontainers is shown; a modifier then fills in the real one. Testcontainers
// would otherwise add the Docker Hub prefix to the name of a local image, and pull the result.
//
// It also takes a container with this suffix for its own reaper, Ryuk, and neither starts Ryuk for it nor lets Ryuk
// remove it. assay has a reaper that knows leases and rules, and the process's configuration belongs to the user.
//
//lint:ignore SA1019 nothing else exports the name
var standInImage = "assay.invalid/" + testcontainers.ReaperDefaultImage

// creation is what a [requestClient] adds to the creation of one container.
type creation struct {
	image    string // a local image that is inspected in place of standInImage
	platform string
}

type creationKey struct{}

func withCreation(ctx context.Context, c creation) context.Context {
	return context.WithValue(ctx, creationKey{}, c)
}

// requestClient adapts the requests of testcontainers.
type requestClient struct{ mobyclient.APIClient }

func (c requestClient) ImageInspect(
	ctx context.Context, image string, options ...mobyclient.ImageInspectOption,
) (mobyclient.ImageInspectResult, error) {
	if own, ok := ctx.Value(creationKey{}).(creation); ok && strings.HasSuffix(image, standInImage) {
		image = own.image
	}
	return c.APIClient.ImageInspect(ctx, image, options...)
}

// ContainerCreate adds the platform. The option of testcontainers would pull the image whenever the native platform is
// present too.
func (c requestClient) ContainerCreate(
	ctx context.Context, options mobyclient.ContainerCreateOptions,
) (mobyclient.ContainerCreateResult, error) {
	own, _ := ctx.Value(creationKey{}).(creation)
	options.Platform = ociPlatform(own.platform)
	return c.APIClient.ContainerCreate(ctx, options)
}
