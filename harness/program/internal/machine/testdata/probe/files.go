package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"
)

func write(name, text string) { check(os.WriteFile(name, []byte(text), 0o600)) }

func show(name string) { fmt.Printf("%s: %q\n", name, must(os.ReadFile(name))) }

func files() {
	log := must(os.OpenFile("log", os.O_CREATE|os.O_APPEND|os.O_RDWR, 0o600))
	must(log.WriteString("first"))
	check(log.Truncate(2))
	log.Fd()
	must(log.WriteString("second"))
	check(os.Truncate("log", 10))
	show("log")

	next := must(os.CreateTemp(".", "next"))
	must(next.WriteString("new"))
	check(os.Rename(next.Name(), "log"))
	must(log.Seek(0, io.SeekStart))
	fmt.Printf("replaced: %q\n", must(io.ReadAll(log)))
	fmt.Println(os.SameFile(must(next.Stat()), must(os.Stat("log"))), os.SameFile(must(log.Stat()), must(os.Stat("log"))))

	check(os.MkdirAll("a/b", 0o700))
	check(os.Symlink("../../log", "a/b/soft"))
	check(os.Link("log", "a/hard"))
	check(os.Chdir("a/b"))
	show("soft")
	show("../hard")
	fmt.Println(filepath.EvalSymlinks("soft"))
	check(os.Chdir("../.."))
	fmt.Printf("%q\n", must(must(os.OpenRoot(".")).ReadFile("a/b/soft")))
	fmt.Println(os.Remove("a"), os.Remove("none"), os.Mkdir("a", 0o700), os.Rename("a", "a/b/c"), os.Rename("a", "log"))
	fmt.Println(failure(os.Open("log/x")), failure(os.ReadFile("a")), failure(os.Create("a")), failure(os.ReadDir("log")))
	fmt.Println("no name:", failure(os.Open("")), failure(os.Stat("")))
	fmt.Println("long name:", failure(os.Create(fmt.Sprintf("%0256d", 0))))
	fmt.Println("zero byte:", failure(os.Create("a\x00b")))
	check(os.Symlink("later", "link"))
	fmt.Println("dangling:", failure(os.OpenFile("link", os.O_CREATE|os.O_EXCL, 0o600)))
	check(os.Mkdir("later", 0o700))
	fmt.Println("last slash:", must(os.Lstat("link/")).IsDir())
	fmt.Println(os.Chmod("log", 0o600), log.Chmod(0o600), must(os.Open("a")).Sync())
}

func access() {
	write("file", "text")
	r, w := must(os.OpenFile("file", os.O_APPEND, 0)), must(os.OpenFile("file", os.O_WRONLY, 0))
	b := []byte("x")
	fmt.Println(failure(r.Write(b)), failure(must(os.Open("file")).WriteAt(b, 0)), r.Truncate(0), r.Sync())
	fmt.Println(failure(w.Read(b)), failure(w.ReadAt(b, 0)))
	show("file")
}

func times() {
	old := time.Unix(1e9, 0)
	changes := func(name string, do func()) {
		check(os.Chtimes(name, old, old))
		before := must(os.Stat(name)).ModTime()
		do()
		fmt.Println(name, before.Equal(old), must(os.Stat(name)).ModTime().After(old))
	}
	changes(".", func() { write("file", "text") })
	changes("file", func() { write("file", "") })
	changes(".", func() { check(os.Rename("file", "other")) })
	changes(".", func() { check(os.Remove("other")) })
	fmt.Println(failure(0, os.Chtimes("none", old, old)))
}

func directories() {
	for _, dir := range []string{"a", "b"} {
		check(os.Mkdir(dir, 0o700))
		for i := range 2500 {
			write(fmt.Sprintf("%s/segment-%d", dir, i), "")
		}
	}
	fmt.Println(len(must(os.ReadDir("a"))), os.RemoveAll("a"))
	dir := must(os.Open("b"))
	for names, err := dir.Readdirnames(10); err == nil; names, err = dir.Readdirnames(10) {
		for _, name := range names {
			check(os.Remove("b/" + name))
		}
	}
	write("b/new", "")
	must(dir.Seek(0, io.SeekStart))
	fmt.Println("left:", len(must(dir.Readdirnames(0))))
}

func sparse() {
	f, b := must(os.Create("file")), make([]byte, 4)
	must(f.WriteAt([]byte("end"), 1<<36))
	must(f.ReadAt(b, 1<<36-1))
	fmt.Println(b, must(f.Stat()).Size())
	check(f.Truncate(1))
	fmt.Println(must(f.Stat()).Size(), failure(f.WriteAt(b, 1<<63-2)) != nil)
}

func devices() {
	for _, name := range []string{os.DevNull, "/dev/stdout", "/dev/stderr"} {
		must(fmt.Fprintln(must(os.OpenFile(name, os.O_WRONLY|os.O_APPEND, 0)), "to", name))
	}
	show(os.DevNull)
	fmt.Println(io.ReadFull(must(os.Open("/dev/urandom")), make([]byte, 16)))
	fmt.Println(os.Stderr.Sync())
}
