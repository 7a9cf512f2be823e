//go:build deps

package sut

// This file is never built. Its imports make go mod vendor copy the main packages that are built
// at run time.
import (
	_ "github.com/assay-chaos/assay/store/node/assay-node"
	_ "github.com/assay-chaos/assay/store/sut/assay-clients"
)
