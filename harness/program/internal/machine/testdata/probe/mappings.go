package main

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

func mapShared(f *os.File, off int64, size int) []byte {
	return must(unix.Mmap(int(f.Fd()), off, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
}

func readAt(f *os.File, off int64, n int) []byte {
	b := make([]byte, n)
	must(f.ReadAt(b, off))
	return b
}

// mappings mixes stores with reads and writes, in a small and in a large file.
func mappings() {
	for _, size := range []int{128 << 10, 64 << 20} {
		f := must(os.Create("file"))
		must(f.WriteString("before"))
		check(f.Truncate(int64(size)))
		b := mapShared(f, 0, size)
		copy(b[2:], "FO")
		copy(b[4094:], "across")
		copy(b[size-3:], "end")
		must(f.WriteAt([]byte("w"), 3))
		fmt.Printf("%q %q %q %q\n", b[:7], readAt(f, 0, 7), readAt(f, 4094, 6), readAt(f, int64(size-3), 3))

		second := mapShared(f, 64<<10, 4096)
		second[0], b[64<<10+1] = 'a', 'b'
		time.Sleep(time.Millisecond)
		fmt.Printf("%q %q\n", second[:2], b[64<<10:][:2])
		check(unix.Munmap(second))

		private := must(unix.Mmap(int(f.Fd()), 0, 4096, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE))
		private[0] = 'P'
		fmt.Println(unix.Msync(private, unix.MS_SYNC), unix.Munmap(private))

		copy(b[8:], "cut")
		check(f.Truncate(9))
		check(f.Truncate(int64(size)))
		fmt.Printf("%q %q\n", b[:12], b[size-3:])
		check(f.Close())
		b[1] = 'E'
		fmt.Println(unix.Msync(b, unix.MS_SYNC), unix.Msync(b, unix.MS_ASYNC), unix.Msync(b[1:], unix.MS_SYNC), unix.Msync(b, unix.MS_SYNC|unix.MS_ASYNC))
		b[5] = 'U'
		fmt.Println(unix.Munmap(b), unix.Munmap(b))

		f = must(os.Open("file"))
		fmt.Printf("%q\n", readAt(f, 0, 9))
		fmt.Println(failure(unix.Mmap(int(f.Fd()), 0, size, unix.PROT_WRITE, unix.MAP_SHARED)), failure(unix.Mmap(int(f.Fd()), 1, 1, unix.PROT_READ, unix.MAP_SHARED)))
	}
}

// remapping grows and shrinks a mapping, and maps more in all than a simulated process has addresses.
func remapping() {
	f := must(os.Create("file"))
	check(f.Truncate(100))
	b := mapShared(f, 0, 100)
	copy(b, "kept")
	for _, size := range []int{5000, 1 << 20, 300 << 20, 200} {
		check(f.Truncate(int64(size)))
		b = must(unix.Mremap(b, size, unix.MREMAP_MAYMOVE))
		b[size-1] = 'x'
		fmt.Printf("%d %q %q\n", len(b), b[:5], readAt(f, int64(size-2), 2))
	}
	check(unix.Munmap(b))
	for i := range 20 {
		f := must(os.Create("file" + strconv.Itoa(i)))
		check(f.Truncate(300 << 20))
		b := mapShared(f, 0, 300<<20)
		fmt.Print(b[0], b[1<<20], " ")
		b[0], b[1<<20] = 1, 1
		if i%2 == 0 {
			check(unix.Munmap(b))
		} else { // as a log that is closed, and stays mapped for reading
			fmt.Print(must(unix.Mremap(b, 1, unix.MREMAP_MAYMOVE)))
		}
	}
	at, _, errno := syscall.Syscall6(syscall.SYS_MMAP, 0, 200, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED, f.Fd(), 0)
	_, _, syncErr := syscall.Syscall(syscall.SYS_MSYNC, at, 200, syscall.MS_SYNC)
	_, _, unmapErr := syscall.Syscall(syscall.SYS_MUNMAP, at, 200, 0)
	fmt.Println(at != 0, errno == 0, syncErr == 0, unmapErr == 0)
	b = must(unix.Mmap(-1, 0, 4096, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON))
	b[0] = 7
	fmt.Println(must(unix.Mremap(b, 8192, unix.MREMAP_MAYMOVE))[:2])
}

// locks sets record locks through several descriptors of one file.
func locks() {
	open := func(flag int) *os.File { return must(os.OpenFile("file", os.O_CREATE|flag, 0o644)) }
	a, b, readOnly := open(os.O_RDWR), open(os.O_RDWR), open(os.O_RDONLY)
	set := func(f *os.File, command int, kind int16, start, n int64) {
		fmt.Println(unix.FcntlFlock(f.Fd(), command, &unix.Flock_t{Type: kind, Start: start, Len: n}))
	}
	get := func(f *os.File, command int, start int64) {
		l := unix.Flock_t{Type: unix.F_WRLCK, Start: start, Len: 1}
		err := unix.FcntlFlock(f.Fd(), command, &l)
		fmt.Println(err, l.Type == unix.F_UNLCK, l.Type == unix.F_WRLCK, l.Start, l.Len, l.Pid == -1, int(l.Pid) == os.Getpid())
	}
	set(a, unix.F_SETLK, unix.F_WRLCK, 0, 0)
	set(b, unix.F_SETLK, unix.F_WRLCK, 0, 0)
	set(readOnly, unix.F_SETLK, unix.F_WRLCK, 0, 0)
	set(a, unix.F_SETLK, unix.F_WRLCK, -1, 0)
	set(b, unix.F_OFD_SETLK, unix.F_RDLCK, 5, 1)
	get(b, unix.F_GETLK, 5)
	get(b, unix.F_OFD_GETLK, 5)
	check(readOnly.Close()) // releases the locks of the process
	set(a, unix.F_OFD_SETLK, unix.F_WRLCK, 10, 20)
	set(a, unix.F_OFD_SETLK, unix.F_UNLCK, 20, -5)
	set(b, unix.F_OFD_SETLK, unix.F_RDLCK, 15, 5)
	set(a, unix.F_OFD_SETLK, unix.F_RDLCK, 15, 5)
	set(b, unix.F_OFD_SETLK, unix.F_RDLCK, 14, 2)
	get(b, unix.F_GETLK, 12)
	get(b, unix.F_OFD_GETLK, 25)
	time.AfterFunc(time.Millisecond, func() { a.Close() })
	set(b, unix.F_OFD_SETLKW, unix.F_WRLCK, 0, 0)
}

// store maps /mapped with the size in args[0], and prints what it finds at the start of the first and the
// third page. It then stores to both, makes the call that args[1] names, and waits.
func store(args []string) {
	const third = 2 * 4096
	size := must(strconv.Atoi(args[0]))
	f := must(os.OpenFile("/mapped", os.O_CREATE|os.O_RDWR, 0o644))
	check(f.Truncate(int64(size)))
	check(f.Sync())
	b := mapShared(f, 0, size)
	fmt.Printf("found %q %q\n", bytes.Trim(b[:3], "\x00"), bytes.Trim(b[third:][:3], "\x00"))
	time.Sleep(100 * time.Millisecond)
	copy(b, "one")
	copy(b[third:], "two")
	call := map[string]func() error{
		"msync":  func() error { return unix.Msync(b, unix.MS_SYNC) },
		"range":  func() error { return unix.Msync(b[third:][:1], unix.MS_SYNC) },
		"async":  func() error { return unix.Msync(b, unix.MS_ASYNC) },
		"munmap": func() error { return unix.Munmap(b) },
		"fsync":  f.Sync,
		"none":   func() error { return nil },
		"exit":   func() error { os.Exit(0); return nil },
	}
	fmt.Println("result:", call[args[1]]())
	time.Sleep(time.Hour)
}
