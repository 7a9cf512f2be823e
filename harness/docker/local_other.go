//go:build !linux && !wasip1

package docker

import (
	"context"
	"fmt"
	"runtime"
)

func startLocal(context.Context) (backend, error) {
	return backend{}, fmt.Errorf("local: %w: they require Linux, but this is %s: use --world docker", ErrNoNamespaces, runtime.GOOS)
}
