//go:build !linux

package images

import (
	"context"
	"fmt"
	"runtime"

	"github.com/assay-chaos/assay/harness/docker"
)

func installed(context.Context, Source, string) (docker.Image, error) {
	return docker.Image{}, fmt.Errorf("an image of installed programs needs Linux, but this is %s: "+
		"use an image reference, an archive or a Dockerfile", runtime.GOOS)
}
