package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

func mapGigabyte(f *os.File) []byte {
	return must(unix.Mmap(int(f.Fd()), 0, 1<<30, unix.PROT_READ, unix.MAP_SHARED))
}

// windows maps much more for reading than a simulated process has addresses.
func windows() {
	for round := range 3 {
		var all [][]byte
		for i := range 8 {
			f := must(os.Create(strconv.Itoa(i)))
			must(f.WriteString("before"))
			b := mapGigabyte(f)
			must(f.WriteAt([]byte{byte(i + 1)}, int64(round+1)<<20))
			all = append(all, b)
		}
		for _, b := range all {
			fmt.Printf("%d %q %d %d\n", len(b), b[:6], b[1<<20], b[(round+1)<<20])
			check(unix.Munmap(b))
		}
	}
	for range 10 {
		b := must(unix.Mmap(-1, 0, 600<<20, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON))
		fmt.Print(b[0], b[500<<20], " ")
		b[0], b[500<<20] = 1, 1
		check(unix.Munmap(b))
	}
	fmt.Println()
}

// fixed maps a file into reserved memory, as SQLite does with the index of its log.
func fixed() {
	const size, rw = 32 << 10, unix.PROT_READ | unix.PROT_WRITE
	b := must(unix.Mmap(-1, 0, 1<<20, unix.PROT_NONE, unix.MAP_PRIVATE|unix.MAP_ANON))
	check(unix.Mprotect(b, rw))
	f := must(os.Create("file"))
	must(f.WriteString("old"))
	check(f.Truncate(size))
	b[4096+5], b[4096+size] = 'x', 'y'
	must(unix.MmapPtr(int(f.Fd()), 0, unsafe.Pointer(&b[4096]), size, rw, unix.MAP_SHARED|unix.MAP_FIXED))
	b[4096] = 'O'
	fmt.Printf("%q %q\n", b[4096:][:6], readAt(f, 0, 6))
	b[4097] = 'L'
	must(unix.MmapPtr(-1, 0, unsafe.Pointer(&b[4096]), size, rw, unix.MAP_PRIVATE|unix.MAP_ANON|unix.MAP_FIXED))
	b[4098] = 'D'
	fmt.Printf("%q %q %q\n", b[4096:][:3], readAt(f, 0, 3), b[4096+size])
	check(unix.Munmap(b))
}

// local uses Unix sockets, and what servers call when they start.
func local() {
	for _, name := range []string{"socket", must(os.Getwd()) + "/socket"} {
		l := must(net.Listen("unix", name))
		fmt.Println(must(os.Lstat(name)).Mode().Type(), os.Chmod(name, 0o600), os.Chown(name, os.Getuid(), os.Getgid()))
		fmt.Println(failure(net.Listen("unix", name)), failure(net.Listen("unix", "absent/socket")))
		c := must(net.Dial("unix", name))
		must(c.Write([]byte("text")))
		check(c.Close())
		fmt.Printf("%s\n", must(io.ReadAll(must(l.Accept()))))
		check(l.Close())
		fmt.Println(failure(os.Stat(name)))
	}
	var limit unix.Rlimit
	fmt.Println(unix.Getrlimit(unix.RLIMIT_NOFILE, &limit), limit.Cur > 100, unix.Setrlimit(unix.RLIMIT_NOFILE, &limit))
	fmt.Println(unix.Kill(os.Getpid(), 0), unix.Access(".", unix.R_OK), unix.Access("absent", unix.R_OK))
}

// unsupported does what a simulated machine cannot.
func unsupported(what string) {
	switch what {
	case "calls":
		fmt.Println(failure(unix.EpollCreate1(0)))
		_, _, errno := unix.Syscall(unix.SYS_IO_SETUP, 0, 0, 0)
		fmt.Println(errno)
	case "library":
		fmt.Println(os.Pipe())
		fmt.Println(unix.Fallocate(1, 0, 0, 1))
		fmt.Println(exec.LookPath("sh"))
	case "sync":
		unix.Sync()
	case "growth":
		f := must(os.Create("/file"))
		mapGigabyte(f)
		must(f.WriteAt([]byte{1}, 900<<20))
	case "anonymous":
		must(unix.Mmap(-1, 0, 2<<30, unix.PROT_READ, unix.MAP_PRIVATE|unix.MAP_ANON))
	}
	time.Sleep(time.Hour)
}
