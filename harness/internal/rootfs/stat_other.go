//go:build !linux

package rootfs

import "io/fs"

func changed(fs.FileInfo) int64 { return 0 }

// Owner returns root's user and group: the accounts of this system mean nothing in an image.
func Owner(fs.FileInfo) (uid, gid int) { return 0, 0 }

// Inode returns nil: hard links are not detected on this system.
func Inode(fs.FileInfo) any { return nil }
