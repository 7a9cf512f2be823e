//go:build !wasip1

package namespaces

import (
	"context"
	"errors"
	"io"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
)

// Export fetches an image that is given by reference, and passes it to use. That needs a container
// engine, so harness/docker replaces this function during its initialization.
var Export = func(ctx context.Context, img node.Image, logf backend.Logf, use func(Exported) error) error {
	return errors.New("an image reference needs a container engine to export it from: " +
		`import _ "github.com/assay-chaos/assay/harness/docker", or make the image of files`)
}

// Exported is an image of a container engine.
type Exported struct {
	Key    string     // identifies the content, and is valid as a file name
	Config node.Image // without Ref and Files
	// Read passes the file system to extract as a tar archive. It is not called if the cache has the Key.
	Read func(extract func(io.Reader) error) error
	Omit []string // files in the archive that are not part of the image
}
