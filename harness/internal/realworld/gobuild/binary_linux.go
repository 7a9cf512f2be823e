package gobuild

import (
	"os"

	"golang.org/x/sys/unix"
)

// mapProgram maps the running executable, which Linux keeps from being modified. It is never unmapped.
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
