package main

import (
	"bytes"
	"fmt"
	"log"
	"net/http"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// mapped is the page that was last appended with msync. GET /mapped returns it.
var mapped atomic.Pointer[[]byte]

func init() {
	http.HandleFunc("/overwrite", func(w http.ResponseWriter, r *http.Request) {
		if err := overwrite(file(os.Args[2], r)); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	http.HandleFunc("/mapped", func(w http.ResponseWriter, _ *http.Request) { w.Write(*mapped.Load()) })
	http.HandleFunc("/append", func(w http.ResponseWriter, r *http.Request) {
		pages, _ := strconv.Atoi(r.FormValue("pages")) // none is 0
		began := time.Now()
		switch err := appendPages(file(os.Args[2], r), r.FormValue("sync"), pages); {
		case err == nil:
			fmt.Fprint(w, time.Since(began))
		case r.Form.Has("fatal"):
			log.Fatal(err)
		default:
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
}

// overwrite fills a file with "y", in small writes that are not synced.
func overwrite(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	const step = 512
	info, err := f.Stat()
	for off := int64(0); err == nil && off < info.Size(); off += step {
		_, err = f.Write(bytes.Repeat([]byte("y"), step))
	}
	return err
}

// appendPages appends pages of "x" to a file, and makes each durable in the way that is named.
func appendPages(path, sync string, pages int) error {
	flags := map[string]int{"O_SYNC": unix.O_SYNC, "O_DSYNC": unix.O_DSYNC, "O_DIRECT": unix.O_DIRECT | unix.O_DSYNC}
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND|flags[sync], 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	page := bytes.Repeat([]byte("x"), os.Getpagesize())
	for range pages {
		if err := appendPage(f, sync, page); err != nil {
			return err
		}
	}
	return nil
}

func appendPage(f *os.File, sync string, page []byte) error {
	if sync == "msync" {
		return appendMapped(f, page)
	}
	switch _, err := f.Write(page); {
	case err != nil:
		return err
	case sync == "fsync":
		return f.Sync()
	case sync == "syncfs":
		return unix.Syncfs(int(f.Fd()))
	case sync == "fdatasync":
		return unix.Fdatasync(int(f.Fd()))
	}
	return nil
}

// appendMapped leaves the page mapped: to unmap it would write it too.
func appendMapped(f *os.File, page []byte) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if err := f.Truncate(info.Size() + int64(len(page))); err != nil {
		return err
	}
	memory, err := unix.Mmap(int(f.Fd()), info.Size(), len(page), unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return err
	}
	copy(memory, page)
	mapped.Store(&memory)
	return unix.Msync(memory, unix.MS_SYNC)
}
