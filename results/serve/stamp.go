package serve

import (
	"io/fs"
	"os"
	"time"
)

// timeResolution is the coarsest resolution of modification times in common file systems.
const timeResolution = 2 * time.Second

// A stamp detects changes of a file or directory.
type stamp struct {
	file string
	info fs.FileInfo // nil if the file cannot be read
	// settled means that the file was old enough for any later write to change its modification time.
	settled bool
}

// update reports whether the file may have changed since the last call. Call it before reading the file.
func (s *stamp) update(now time.Time) (changed bool) {
	info, err := os.Stat(s.file)
	if err != nil {
		s.info, s.settled = nil, false
		return true
	}
	if s.settled && sameVersion(s.info, info) {
		return false
	}
	s.info = info
	s.settled = now.Sub(info.ModTime()) > timeResolution
	return true
}

func sameVersion(a, b fs.FileInfo) bool {
	return a.ModTime().Equal(b.ModTime()) && a.Size() == b.Size() && a.Mode() == b.Mode() && os.SameFile(a, b)
}
