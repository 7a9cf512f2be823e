// Probe does what servers do, and prints what comes of it. That has to be the same on a simulated
// machine as on Linux. Its argument says what it tries.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"
)

var probes = map[string]func(){
	"files": files, "access": access, "times": times, "directories": directories, "sparse": sparse, "devices": devices,
	"mappings": mappings, "remapping": remapping, "locks": locks, "windows": windows, "fixed": fixed, "local": local,
	"streams": streams, "addresses": addresses, "datagrams": datagrams, "dials": dials, "web": web, "busy": busy, "texts": texts,
}

func main() {
	if os.Args[1] == "store" {
		store(os.Args[2:])
	}
	if os.Args[1] == "unsupported" {
		unsupported(os.Args[2])
	}
	dir := must(os.MkdirTemp("", "probe"))
	check(os.Chdir(dir))
	probes[os.Args[1]]()
	check(os.RemoveAll(dir))
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

// failure is the innermost error, which has no names of calls and no ports.
func failure[T any](_ T, err error) error {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err
}

// busy uses the network and the disk while another goroutine is always ready to run.
func busy() {
	var done atomic.Bool
	go func() {
		a, b := pair()
		go a.Write([]byte("x"))
		must(io.ReadFull(b, make([]byte, 1)))
		check(must(os.Create("file")).Sync())
		time.Sleep(time.Millisecond)
		done.Store(true)
	}()
	for !done.Load() {
		runtime.Gosched()
	}
	fmt.Println("done")
}

// texts are of errors that programs recognise by them.
func texts() {
	for _, e := range []syscall.Errno{
		syscall.ECONNREFUSED, syscall.ECONNRESET, syscall.EPIPE, syscall.ETIMEDOUT, syscall.EHOSTUNREACH, syscall.EADDRINUSE,
		syscall.ENOENT, syscall.EEXIST, syscall.ENOSPC, syscall.EIO, syscall.EAGAIN, syscall.ENOTCONN, syscall.ENOTSUP,
	} {
		fmt.Println(e)
	}
}
