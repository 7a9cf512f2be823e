package cluster

import (
	"context"
	"errors"
	"path/filepath"
	"strings"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/realworld/gobuild"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

func (s *Software) isGo() bool { return s.Program.Package != "" }

func (s *Software) hasImage() bool {
	i := &s.Image
	return i.Ref+i.Dir+i.Archive+i.Dockerfile != "" || len(i.Programs)+len(i.Paths)+len(i.Packages) > 0
}

func (s *Software) validate() error {
	switch {
	case s.isGo() && s.hasImage():
		return errors.New("it has both an image and a Go package: keep one")
	case s.isGo():
		return nil
	case !s.hasImage():
		return errors.New("it has nothing to run: give it an image or a Go package")
	}
	return s.Image.Validate()
}

// String describes the software for a report.
func (s *Software) String() string {
	if s.Program.Package == "." && s.Program.Dir != "" {
		return "Go package in " + filepath.Base(s.Program.Dir)
	}
	if s.isGo() {
		return "Go package " + s.Program.Package
	}
	return s.Image.String()
}

// software returns what a name in docker.Container.Image stands for.
func (s *system) software(name string) (*Software, error) {
	name, upgraded := strings.CutSuffix(name, upgradeSuffix)
	switch r := s.role(name); {
	case r == nil:
		return nil, textfmt.Unknown("role", name, s.roleNames())
	case upgraded && r.Upgrade != nil:
		return r.Upgrade, nil
	default:
		return &r.Software, nil
	}
}

// Image implements [docker.System] with the first role's image.
func (s *system) Image(ctx context.Context, arch string) (docker.Image, error) {
	return s.NamedImage(ctx, arch, s.spec.Roles[0].Name)
}

// programPath is where an image has the role's Go program.
const programPath = gobuild.ServerPath

// NamedImage implements [docker.ImageSet].
func (s *system) NamedImage(ctx context.Context, arch, name string) (docker.Image, error) {
	software, err := s.software(name)
	if err != nil {
		return docker.Image{}, err
	}
	if !software.isGo() {
		return software.Image.Image(ctx, arch)
	}
	p := software.Program
	server := gobuild.Server{
		Package: p.Package, Dir: p.Dir, Overlay: p.Overlay, Tags: p.Tags, Flags: p.Flags, Versions: p.Versions,
	}
	return server.Image(ctx, arch)
}

// programs is a system whose roles are all Go programs.
type programs struct{ *system }

// Program implements [program.System] with the first role's program.
func (s programs) Program() program.Program { return s.spec.Roles[0].Program }

// NamedProgram implements program.ProgramSet.
func (s programs) NamedProgram(name string) (program.Program, error) {
	software, err := s.software(name)
	if err != nil {
		return program.Program{}, err
	}
	return software.Program, nil
}

// Clients implements [program.WithClients].
func (s programs) Clients() program.Program { return s.spec.Clients }

// ClientsEnv implements program.WithClientsEnv.
func (s programs) ClientsEnv() []string { return s.spec.ClientsEnv }
