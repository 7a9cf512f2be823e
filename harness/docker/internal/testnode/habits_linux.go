package main

import (
	"errors"
	"fmt"
	"net/http"
	"os"

	"golang.org/x/sys/unix"
)

// What other people's programs do with files. GET /NAME?key= fails if a call does.
func init() {
	for name, do := range map[string]func(path string) error{"nameless": useNameless, "moving": useMovingDir, "syncfs-mapped": syncfsMapped} {
		http.HandleFunc("/"+name, func(w http.ResponseWriter, r *http.Request) {
			if err := do(file(os.Args[2], r)); err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
			}
		})
	}
}

// useNameless uses a file after it has removed it.
func useNameless(path string) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(os.Remove(path), f.Chmod(0o600), os.WriteFile(fmt.Sprint("/proc/self/fd/", f.Fd()), nil, 0), f.Close())
}

// useMovingDir makes and removes files in a directory while that is renamed to and fro.
func useMovingDir(path string) error {
	if err := os.Mkdir(path, 0o700); err != nil {
		return err
	}
	dir, err := os.OpenRoot(path)
	if err != nil {
		return err
	}
	defer dir.Close()
	results := make(chan error)
	repeat := func(do func() error) {
		var err error
		for i := 0; i < 200 && err == nil; i++ {
			err = do()
		}
		results <- err
	}
	go repeat(func() error { return errors.Join(os.Rename(path, path+"~"), os.Rename(path+"~", path)) })
	go repeat(func() error { return errors.Join(dir.WriteFile("f", nil, 0o600), dir.Remove("f")) })
	return errors.Join(<-results, <-results)
}

// syncfsMapped writes to mapped memory, and syncs the file system. It leaves gaps, so that each
// page is written back by a request of its own.
func syncfsMapped(path string) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	defer f.Close()
	size := 1024 * os.Getpagesize()
	if err := f.Truncate(int64(size)); err != nil {
		return err
	}
	memory, err := unix.Mmap(int(f.Fd()), 0, size, unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return err
	}
	for i := 0; i < size; i += 2 * os.Getpagesize() {
		memory[i] = 1
	}
	return errors.Join(unix.Syncfs(int(f.Fd())), unix.Munmap(memory))
}
