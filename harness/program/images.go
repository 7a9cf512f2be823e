//go:build !wasip1

package program

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/realworld/gobuild"
	nodespec "github.com/assay-chaos/assay/harness/node"
)

// withImages adapts a [System] to the docker and local worlds. Each image has one of its programs.
type withImages struct{ System }

// AdaptedSystem returns the system on which those worlds look for optional interfaces.
func (s withImages) AdaptedSystem() harness.System { return s.System }

// Image implements node.System.
func (s withImages) Image(ctx context.Context, arch string) (nodespec.Image, error) {
	return s.NamedImage(ctx, arch, "")
}

// NamedImage implements node.ImageSet.
func (s withImages) NamedImage(ctx context.Context, arch, name string) (nodespec.Image, error) {
	p, err := programNamed(s.System, name)
	if err != nil {
		return nodespec.Image{}, err
	}
	if p.Test {
		return nodespec.Image{}, fmt.Errorf("the program is the test binary of %s: add an Image method", p.Package)
	}
	server := gobuild.Server{
		Package: p.Package, Dir: p.Dir, Overlay: p.Overlay, Tags: p.Tags, Flags: p.Flags, Versions: p.Versions,
	}
	return server.Image(ctx, arch)
}

// Container makes every command run the image's program, as the program world does.
func (s withImages) Container(node int, peers []nodespec.Peer) nodespec.Container {
	c := s.System.Container(node, peers)
	if len(c.Init) > 0 {
		c.Init = serverCommand(initCommand(c))
	}
	c.Entrypoint = serverCommand(c.Entrypoint)
	c.Variants = maps.Clone(c.Variants)
	for name, v := range c.Variants {
		v.Entrypoint = serverCommand(v.Entrypoint)
		c.Variants[name] = v
	}
	return c
}

// serverCommand replaces the first word of a command, if it has one, by the path of the image's program.
func serverCommand(command []string) []string {
	if len(command) == 0 {
		return nil
	}
	return slices.Concat([]string{gobuild.ServerPath}, command[1:])
}
