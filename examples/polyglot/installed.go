package main

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/docker"
)

// run runs a tool of this machine, and returns what it has printed.
func run(ctx context.Context, tool string, args ...string) (string, error) {
	out, err := exec.CommandContext(ctx, tool, args...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w\n%s", tool, strings.Join(args, " "), err, out)
	}
	return string(out), nil
}

var systemLibrary = regexp.MustCompile(`\s((?:/usr)?/lib\S+) \(0x`)

// libraries returns the shared libraries of this machine that the programs need, with the loader.
func libraries(ctx context.Context, programs ...string) ([]docker.File, error) {
	out, err := run(ctx, "ldd", programs...)
	var files []docker.File
	for _, match := range systemLibrary.FindAllStringSubmatch(out, -1) {
		if path := match[1]; !slices.ContainsFunc(files, func(f docker.File) bool { return f.Path == path }) {
			files = append(files, docker.File{Path: path, Source: path})
		}
	}
	return files, err
}
