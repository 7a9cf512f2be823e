package faultfs

import (
	"errors"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/assay-chaos/assay/harness"
)

// A survey summarizes the content of a file system.
type survey struct {
	inodes map[string]uint64    // by path
	pages  map[uint64][]pageSum // by inode
}

type pageSum struct{ length, crc uint32 }

func surveyOf(root string) (survey, error) {
	s := survey{map[string]uint64{}, map[uint64][]pageSum{}}
	return s, filepath.Walk(root, func(path string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		ino := info.Sys().(*syscall.Stat_t).Ino
		s.inodes[path] = ino
		if info.Mode().IsRegular() {
			s.pages[ino], err = pageSums(path)
		}
		return err
	})
}

func pageSums(path string) (sums []pageSum, err error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	for page := make([]byte, pageSize); ; {
		n, err := f.Read(page)
		if errors.Is(err, io.EOF) {
			return sums, nil
		}
		if err != nil {
			return nil, err
		}
		sums = append(sums, pageSum{uint32(n), crc32.ChecksumIEEE(page[:n])})
	}
}

// pagesNotIn counts the pages that are missing or different in the other, and their bytes.
func (s survey) pagesNotIn(other survey) (pages, bytes uint64) {
	for ino, sums := range s.pages {
		p, b := differing(sums, other.pages[ino])
		pages, bytes = pages+p, bytes+b
	}
	return pages, bytes
}

// differing is pagesNotIn for one file.
func differing(ours, theirs []pageSum) (pages, bytes uint64) {
	for i, sum := range ours {
		if i >= len(theirs) || theirs[i] != sum {
			pages, bytes = pages+1, bytes+uint64(sum.length)
		}
	}
	return pages, bytes
}

// countLost adds the difference to felt and files. What was not durable and has survived cannot be seen.
func (s survey) countLost(after survey, felt *harness.Felt, files *Files) {
	files.losePower()
	pages, bytes := s.pagesNotIn(after)
	var names uint64
	for path, ino := range s.inodes {
		_, lost := differing(s.pages[ino], after.pages[ino])
		files.lose(path, lost)
		if after.inodes[path] != ino {
			names++
			files.undo(path)
		}
	}
	for path := range after.inodes {
		if s.inodes[path] == 0 {
			names++
			files.undo(path)
		}
	}
	felt.Unsynced += pages
	felt.Lost += pages
	felt.LostBytes += bytes
	felt.UnsyncedNames += names
	felt.LostNames += names
}
