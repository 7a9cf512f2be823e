package images

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/moby/patternmatcher"
	"github.com/moby/patternmatcher/ignorefile"

	"github.com/assay-chaos/assay/harness/docker"
)

// sentDockerfile is the Dockerfile's name in the context, since it may be outside or ignored.
const sentDockerfile = ".assay.Dockerfile"

func (s Source) build(ctx context.Context) (docker.Image, error) {
	files, err := s.buildContext(ctx)
	if err != nil {
		return docker.Image{}, err
	}
	image, err := docker.BuildImage(ctx, docker.Build{Context: files, Dockerfile: sentDockerfile, Args: s.Args, Platform: s.Platform})
	if errors.Is(err, docker.ErrNoEngine) {
		err = fmt.Errorf("a Dockerfile needs a container engine in every world; "+
			"without one, use an archive, a directory or installed programs: %w", err)
	}
	return image, err
}

// buildContext returns the files that the engine receives.
func (s Source) buildContext(ctx context.Context) ([]docker.File, error) {
	dockerfile, err := os.ReadFile(s.Dockerfile)
	if err != nil {
		return nil, err
	}
	dir := cmp.Or(s.Context, filepath.Dir(s.Dockerfile))
	ignored, err := readIgnored(s.Dockerfile+".dockerignore", filepath.Join(dir, ".dockerignore"))
	if err != nil {
		return nil, err
	}
	files, err := readDir(ctx, dir, func(name string, isDir bool) (bool, error) {
		omit, err := ignored.MatchesOrParentMatches(name)
		if err == nil && omit && isDir && !mayExcept(ignored, name) {
			err = fs.SkipDir
		}
		return !omit && err == nil && name != ".dockerignore", err
	})
	if err != nil {
		return nil, fmt.Errorf("context %s: %w", dir, err)
	}
	// The engine removes these two from the context, so that COPY does not see them.
	return append(files,
		docker.File{Path: "/" + sentDockerfile, Mode: 0o644, Data: dockerfile},
		docker.File{Path: "/.dockerignore", Mode: 0o644, Data: []byte(".dockerignore\n" + sentDockerfile + "\n")}), nil
}

// mayExcept reports whether a "!" pattern may match something below an ignored directory.
func mayExcept(ignored *patternmatcher.PatternMatcher, dir string) bool {
	for _, p := range ignored.Patterns() {
		pattern := filepath.ToSlash(p.String())
		if i := strings.IndexAny(pattern, `*?[\`); i >= 0 {
			pattern = pattern[:i]
		}
		if p.Exclusion() && (strings.HasPrefix(pattern, dir+"/") || strings.HasPrefix(dir+"/", pattern)) {
			return true
		}
	}
	return false
}

// readIgnored reads the first of the files that exists.
func readIgnored(names ...string) (*patternmatcher.PatternMatcher, error) {
	for _, name := range names {
		text, err := os.ReadFile(name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return nil, err
		}
		patterns, err := ignorefile.ReadAll(bytes.NewReader(text))
		matcher, invalid := patternmatcher.New(patterns)
		if err := cmp.Or(err, invalid); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		return matcher, nil
	}
	return patternmatcher.New(nil)
}
