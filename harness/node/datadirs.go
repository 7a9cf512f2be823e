package node

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

// DataDirs returns DataDir and ExtraDataDirs, or nil if the node has no data directory.
func (c Container) DataDirs() []string {
	if c.DataDir == "" {
		return nil
	}
	return append([]string{c.DataDir}, c.ExtraDataDirs...)
}

// validateData checks ExtraDataDirs, NotData and NotSites.
func (c Container) validateData() error {
	for _, pattern := range c.NotData {
		if _, err := path.Match(pattern, ""); err != nil || !path.IsAbs(pattern) {
			return fmt.Errorf("not-data has %q: use an absolute path, or a pattern such as /srv/*.idx", pattern)
		}
	}
	for _, pattern := range c.NotSites {
		if _, err := path.Match(pattern, ""); err != nil || pattern == "" || strings.HasSuffix(pattern, "/") {
			return fmt.Errorf("not-sites has %q: use the end of a file's path, such as server.pid or locks/*", pattern)
		}
	}
	if len(c.ExtraDataDirs) == 0 {
		return nil
	}
	if c.DataDir == "" {
		return errors.New("the field ExtraDataDirs is set without DataDir: put the first directory there")
	}
	dirs := c.DataDirs()
	for i, dir := range dirs {
		if !path.IsAbs(dir) || strings.Contains(dir, ":") {
			return fmt.Errorf("data has %q: use an absolute path without a colon", dir)
		}
		for _, other := range dirs[:i] {
			if rootfs.Within(dir, other) || rootfs.Within(other, dir) {
				return fmt.Errorf("data has %q and %q, but one contains the other: list only one of them", other, dir)
			}
		}
	}
	return nil
}
