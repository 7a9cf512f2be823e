// Command guest is what the tests of package machine run. Its first argument says what
// it does. It is built by a plain go build, so it calls module sim itself.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"
)

func main() {
	what := map[string]func() error{"files": files, "osync": osync, "stall": stall, "ops": ops, "serve": serve, "dial": dial, "signals": signals, "spin": spin, "poll": poll, "hang": hang, "fail": fail}[os.Args[1]]
	if err := what(); err != nil {
		fmt.Println("failed:", err)
		os.Exit(1)
	}
}

// files tells what it finds, and leaves something.
func files() error {
	old, err := os.ReadFile("/data/f")
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	fmt.Printf("found %q at %s\n", old, time.Now().UTC().Format(time.RFC3339))
	if err := os.MkdirAll("/data", 0o755); err != nil {
		return err
	}
	f, err := os.Create("/data/f")
	if err != nil {
		return err
	}
	fmt.Fprint(f, "synced ")
	if err := f.Sync(); err != nil {
		return err
	}
	fmt.Fprint(f, "not synced")
	d, err := os.OpenFile("/data/direct", os.O_CREATE|os.O_APPEND|os.O_RDWR|os.O_SYNC, 0o644)
	if err != nil {
		return err
	}
	for range 10 {
		fmt.Fprint(d, "+")
	}
	info, err := d.Stat()
	if err != nil {
		return err
	}
	fmt.Println("direct:", info.Size())
	begin := time.Now()
	for range time.Tick(time.Second) {
		fmt.Println("tick", time.Since(begin).Round(time.Second))
	}
	return nil
}

// ops does what /dev/ops asks for: it sleeps so long, and says so.
func ops() error {
	ops, err := os.OpenFile("/dev/ops", os.O_RDWR, 0)
	if err != nil {
		return err
	}
	buf := make([]byte, 1024)
	for {
		n, err := ops.Read(buf)
		if err != nil {
			return err
		}
		id, text := [8]byte(buf), string(buf[8:n])
		go func() {
			d, _ := time.ParseDuration(text)
			time.Sleep(d)
			fmt.Fprintf(ops, "%sslept %v", id[:], d)
		}()
	}
}

//go:wasmimport sim listen
//go:noescape
func listen(ip *[16]byte, port uint32, fd *int32) syscall.Errno

//go:wasmimport sim connect
//go:noescape
func connect(ip *[16]byte, port uint32, fd *int32) syscall.Errno

//go:wasmimport sim connected
func connected(fd int32) syscall.Errno

//go:wasmimport wasi_snapshot_preview1 sock_accept
//go:noescape
func accept(fd int32, flags uint32, conn *int32) syscall.Errno

const port = 80

// await parks the goroutine until f does not return EAGAIN.
func await(f *os.File, write bool, do func(fd int32) syscall.Errno) error {
	raw, err := f.SyscallConn()
	if err != nil {
		return err
	}
	wait := raw.Read
	if write {
		wait = raw.Write
	}
	var errno syscall.Errno
	err = wait(func(fd uintptr) bool {
		errno = do(int32(fd))
		return errno != syscall.EAGAIN && errno != syscall.EINPROGRESS
	})
	if err == nil && errno != 0 {
		err = errno
	}
	return err
}

// serve sends back what it is sent.
func serve() error {
	var ip [16]byte
	var fd int32
	if errno := listen(&ip, port, &fd); errno != 0 {
		return errno
	}
	l := os.NewFile(uintptr(fd), "listener")
	for {
		var conn int32
		if err := await(l, false, func(fd int32) syscall.Errno { return accept(fd, 0, &conn) }); err != nil {
			return err
		}
		c := os.NewFile(uintptr(conn), "connection")
		go func() {
			defer c.Close()
			io.Copy(c, c)
		}()
	}
}

// dial connects to the IPv4 address 10.0.0.1, again if it has to, and tells how long each
// answer took.
func dial() error {
	ip := [16]byte{10: 0xff, 11: 0xff, 12: 10, 15: 1}
	for i := 0; ; i++ {
		var fd int32
		if errno := connect(&ip, port, &fd); errno != 0 {
			return errno
		}
		c := os.NewFile(uintptr(fd), "connection")
		err := await(c, true, connected)
		for err == nil {
			begin := time.Now()
			buf := make([]byte, 100)
			var n int
			if _, err = fmt.Fprint(c, "hello"); err == nil {
				n, err = c.Read(buf)
			}
			if err == nil {
				fmt.Printf("%s after %v\n", buf[:n], time.Since(begin).Round(100*time.Millisecond))
				time.Sleep(time.Second)
			}
		}
		fmt.Println("lost:", err)
		c.Close()
		time.Sleep(time.Second)
	}
}

//go:wasmimport sim signals
//go:noescape
func openSignals(fd *int32) syscall.Errno

//go:wasmimport sim signal
//go:noescape
func signal(fd int32, number *uint32) syscall.Errno

// signals tells which signals come, and ends with the third.
func signals() error {
	var fd int32
	if errno := openSignals(&fd); errno != 0 {
		return errno
	}
	f := os.NewFile(uintptr(fd), "signals")
	for range 3 {
		var number uint32
		if err := await(f, false, func(fd int32) syscall.Errno { return signal(fd, &number) }); err != nil {
			return err
		}
		fmt.Println("signal", number)
	}
	return nil
}

// spin waits for a time without sleeping.
func spin() error {
	for begin := time.Now(); time.Since(begin) < 10*time.Millisecond; {
	}
	return nil
}

func poll() error {
	for {
		time.Now()
	}
}

func hang() error {
	for {
	}
}

func fail() error { panic("on purpose") }
