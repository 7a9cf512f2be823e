// Package images makes the images of nodes without a registry: from installed programs or packages, a
// directory, an archive or a Dockerfile. The docker and the local world run all of them.
//
//	func (Store) Image(ctx context.Context, arch string) (docker.Image, error) {
//		return images.Source{Programs: []string{"redis-server"}}.Image(ctx, arch)
//	}
//
// Images from programs, directories and archives keep modes, owners and links. They omit device
// files, sockets, extended attributes and modification times.
package images

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/base/debian"
)

// Source says where an image comes from. Exactly one of Ref, Dir, Archive, Dockerfile and Programs
// is set, or else Packages. Relative paths start at the working directory.
type Source struct {
	// Ref names an image that the engine has or can pull.
	Ref string
	// Platform selects a variant of Ref or the target of Dockerfile, such as "linux/amd64".
	Platform string
	// Dir is a directory that holds a root file system. Files of the current user become root's.
	Dir string
	// Archive is a tar file of a root file system, the output of `docker save`, or an OCI layout as a
	// tar file or a directory. It may be compressed with gzip, zstd or bzip2.
	Archive string
	// Dockerfile is built by the container engine.
	Dockerfile string
	// Context is the build context of Dockerfile. The default is the Dockerfile's directory.
	Context string
	// Args holds the build arguments of Dockerfile.
	Args map[string]string
	// Programs lists programs of this Linux machine: names, which are looked up in PATH and the sbin
	// directories, paths, or patterns such as /usr/lib/postgresql/*/bin/*. The image has them at the
	// same paths, with their shared libraries and interpreters, and their directories in its PATH,
	// the newest version first. It also has /bin/sh, /tmp, /var/tmp, /run, the UTC time zone, and the
	// names and IDs of this machine's system accounts. It has no entry point.
	Programs []string
	// Paths lists further files, directory trees and patterns to copy with Programs or Packages. The targets of
	// their links and the libraries of their plugins are included. A pattern may have one list of alternatives,
	// as in /usr/share/{mysql,mariadb}.
	Paths []string
	// Packages lists Debian packages. In a name, * stands for a number, as in postgresql-*.
	//
	// Without Programs, they must be installed. The image has their files except documentation, those of
	// their dependencies and of Debian's essential packages, and what their installation has created:
	// alternatives, accounts, empty data directories and Python bytecode. Their bin directories are in PATH.
	//
	// With Programs, the image has only Programs and Paths, and Packages has no effect without a Version.
	// The packages must have the first program.
	//
	// Version selects the version of the packages, as in 7.0 or 5:7.0.15-1. One that is not installed is
	// downloaded into assay's cache; the libraries that other packages provide must be installed.
	Packages []string
	Version  string
}

// Validate returns an error if the fields contradict each other. It reads no files.
func (s Source) Validate() error {
	var set []string
	for _, kind := range []struct {
		name string
		set  bool
	}{{"ref", s.Ref != ""}, {"dir", s.Dir != ""}, {"archive", s.Archive != ""}, {"dockerfile", s.Dockerfile != ""}, {"programs", len(s.Programs) > 0}} {
		if kind.set {
			set = append(set, kind.name)
		}
	}
	if len(s.Packages) > 0 && len(s.Programs) == 0 {
		set = append(set, "packages")
	}
	switch {
	case len(s.Paths) > 0 && len(s.Programs)+len(s.Packages) == 0:
		return errors.New("the image has paths without programs: list the programs or packages that use them")
	case len(set) == 0:
		return errors.New("the image has no source: set one of ref, dir, archive, dockerfile, programs and packages")
	case len(set) > 1:
		return fmt.Errorf("the image has several sources (%s): set only one", strings.Join(set, ", "))
	case s.Dockerfile == "" && (s.Context != "" || len(s.Args) > 0):
		return errors.New("the image has a context or args without a dockerfile")
	case s.Platform != "" && s.Ref == "" && s.Dockerfile == "":
		return fmt.Errorf("the image has a platform, which applies to ref and dockerfile, but not to %s", set[0])
	case slices.Contains(s.Programs, "") || slices.Contains(s.Paths, ""):
		return errors.New("the image has an empty entry in programs or paths")
	case s.Version != "" && len(s.Packages) == 0:
		return errors.New("the image has a version without packages: list the Debian packages of its programs")
	case len(s.Packages) > 0:
		return debian.CheckNames(s.Packages)
	}
	return nil
}

// String describes the source for messages and reports. It omits Args, which may hold secrets.
func (s Source) String() string {
	switch {
	case s.Ref != "":
		return strings.TrimSpace(s.Ref + " " + s.Platform)
	case s.Dir != "":
		return "directory " + s.Dir
	case s.Archive != "":
		return "archive " + s.Archive
	case s.Dockerfile != "":
		return "built from " + s.Dockerfile
	case s.Version != "":
		return fmt.Sprintf("version %s of %s", s.Version, strings.Join(s.Packages, ", "))
	case len(s.Programs) > 0:
		return "installed " + strings.Join(s.Programs, ", ")
	case len(s.Packages) > 0:
		return "installed packages " + strings.Join(s.Packages, ", ")
	}
	return "none"
}

// made holds a *result for each source, architecture and working directory.
var made sync.Map

type result struct {
	lock  chan struct{} // a mutex whose waiters can be canceled
	image *docker.Image
}

// Image returns the image for an architecture, a GOARCH value. It is made once per process, and
// again after a failure. Image is safe for concurrent use, and callers may modify its result.
func (s Source) Image(ctx context.Context, arch string) (docker.Image, error) {
	if err := s.Validate(); err != nil {
		return docker.Image{}, err
	}
	dir, _ := os.Getwd() // without one, relative paths fail below
	entry, _ := made.LoadOrStore(fmt.Sprintf("%#v %q %q", s, arch, dir), &result{lock: make(chan struct{}, 1)})
	r := entry.(*result)
	select {
	case r.lock <- struct{}{}:
		defer func() { <-r.lock }()
	case <-ctx.Done():
		return docker.Image{}, context.Cause(ctx)
	}
	if r.image == nil {
		image, err := s.make(ctx, arch)
		if err != nil {
			return docker.Image{}, err
		}
		r.image = &image
	}
	image := *r.image
	image.Files, image.Env = slices.Clone(image.Files), maps.Clone(image.Env)
	image.Entrypoint, image.Cmd = slices.Clone(image.Entrypoint), slices.Clone(image.Cmd)
	return image, nil
}

func (s Source) make(ctx context.Context, arch string) (image docker.Image, err error) {
	switch {
	case s.Ref != "":
		return docker.Image{Ref: s.Ref, Platform: s.Platform}, nil
	case s.Dir != "":
		image, err = fromDir(ctx, s.Dir)
	case s.Archive != "":
		image, err = fromArchive(ctx, s.Archive, arch)
	case s.Dockerfile != "":
		image, err = s.build(ctx)
	default:
		return installed(ctx, s, arch) // its errors name the program
	}
	if err != nil {
		return image, fmt.Errorf("%s: %w", s, err)
	}
	return image, nil
}
