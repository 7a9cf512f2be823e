//go:build !linux && !wasip1

package namespaces

import (
	"context"
	"fmt"
	"runtime"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
)

// Open fails, because only Linux has namespaces.
func Open(context.Context) (backend.Runtime, error) {
	return nil, fmt.Errorf("local: %w: they require Linux, but this is %s: use --world docker",
		node.ErrNoNamespaces, runtime.GOOS)
}
