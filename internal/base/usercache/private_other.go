//go:build !unix

package usercache

import "io/fs"

// On Windows each user has a separate temporary directory.
func isPrivate(fs.FileInfo) bool { return true }
