//go:build wasip1

package main

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"
)

// trials use files as databases do. To get such a key is to be told what happened.
var trials = map[string]func(a, b *os.File) (string, error){"flock": locks, "mmap": mapping, "statfs": space}

// try runs a trial on two openings of one file.
func try(key string) ([]byte, error) {
	a, err := os.Create(file(key))
	if err != nil {
		return nil, err
	}
	defer a.Close()
	b, err := os.Open(file(key))
	if err != nil {
		return nil, err
	}
	defer b.Close()
	text, err := trials[key](a, b)
	return []byte(text), err
}

func locks(a, b *os.File) (string, error) {
	lock := func(f *os.File, how int) error { return syscall.Flock(int(f.Fd()), how) }
	if err := errors.Join(lock(a, syscall.LOCK_SH), lock(b, syscall.LOCK_SH)); err != nil {
		return "", err
	}
	busy := errors.Is(lock(b, syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK)
	began := time.Now()
	time.AfterFunc(100*time.Millisecond, func() { a.Close() })
	err := lock(b, syscall.LOCK_EX)
	return fmt.Sprintf("busy %t, waited %v", busy, time.Since(began).Round(10*time.Millisecond)), err
}

func mapping(a, b *os.File) (string, error) {
	view, err := syscall.Mmap(int(b.Fd()), 0, 4, syscall.PROT_READ, syscall.MAP_SHARED)
	if err != nil {
		return "", err
	}
	_, err = a.WriteString("abcd")
	written := string(view)
	err = errors.Join(err, a.Truncate(2))
	text := fmt.Sprintf("written %x, truncated %x", written, view)
	return text, errors.Join(err, syscall.Munmap(view))
}

func space(a, _ *os.File) (string, error) {
	var s syscall.Statfs_t
	err := syscall.Statfs(a.Name(), &s)
	return fmt.Sprintf("%d GiB", s.Bavail*uint64(s.Bsize)>>30), err
}
