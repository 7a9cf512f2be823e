//go:build !linux && !wasip1

package docker

import (
	"context"
	"fmt"
	"runtime"
)

func startLocal(context.Context) (backend, error) {
	return backend{}, fmt.Errorf("local: %w: they are Linux's, and this is %s: take --world docker", ErrNoNamespaces, runtime.GOOS)
}
