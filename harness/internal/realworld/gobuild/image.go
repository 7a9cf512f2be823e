package gobuild

import (
	"context"
	"errors"
	"path/filepath"
	"strings"

	"github.com/assay-chaos/assay/harness/node"
)

// ServerPath is where the image of a [Server] has its program.
const ServerPath = "/server"

// Server is a main package that a node runs. program.Program documents the fields.
type Server struct {
	Package, Dir, Overlay string
	Tags, Flags, Versions []string
}

// Image builds an image that has only the server.
func (s Server) Image(ctx context.Context, arch string) (node.Image, error) {
	var flags []string
	if len(s.Tags) > 0 {
		flags = append(flags, "-tags="+strings.Join(s.Tags, ","))
	}
	if s.Overlay != "" {
		if WantsUndoLog(ctx) {
			return node.Image{}, errors.New("a program with an Overlay cannot be built with an undo log")
		}
		overlay, err := filepath.Abs(s.Overlay)
		if err != nil {
			return node.Image{}, err
		}
		flags = append(flags, "-overlay="+overlay)
	}
	binary, err := Program(ctx, s.Dir, s.Package, arch, s.Versions, append(flags, s.Flags...)...)
	return node.Image{Files: []node.File{{Path: ServerPath, Data: binary}}, Entrypoint: []string{ServerPath}}, err
}
