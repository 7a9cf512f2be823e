package rootfs

import (
	"io/fs"
	"syscall"
)

// changed returns the time of the inode's last change. Reproducible builds fix the modification time.
func changed(info fs.FileInfo) int64 {
	if s, ok := info.Sys().(*syscall.Stat_t); ok {
		return s.Ctim.Nano()
	}
	return 0
}

// Owner returns a file's user and group. On other systems than Linux it returns root's.
func Owner(info fs.FileInfo) (uid, gid int) {
	if s, ok := info.Sys().(*syscall.Stat_t); ok {
		return int(s.Uid), int(s.Gid)
	}
	return 0, 0
}

// Inode returns a value that the hard links of a file share, or nil if it has no others.
func Inode(info fs.FileInfo) any {
	if s, ok := info.Sys().(*syscall.Stat_t); ok && s.Nlink > 1 {
		return [2]any{s.Dev, s.Ino}
	}
	return nil
}
