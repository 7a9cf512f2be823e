package gobuild

import (
	"os"

	"golang.org/x/sys/unix"
)

// mapProgram returns the file of the running program without copying it. Linux lets nobody
// change that file. The memory is never given back.
func mapProgram(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	b, err := unix.Mmap(int(f.Fd()), 0, int(info.Size()), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE)
	return b, os.NewSyscallError("mmap", err)
}
