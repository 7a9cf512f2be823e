// Package teller is a program that tells its clocks. For every line that it reads it
// prints the wall clock in Unix nanoseconds, read in the way that the line names, and the
// monotonic time since its start.
package teller

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// call calls a C function with two arguments.
func call(f, a, b uintptr) int64

// result is a timespec or a timeval. It is not on a stack, which may move.
var result [2]int64

// Main runs the program. It gets the addresses of the vDSO's clock_gettime, gettimeofday
// and, where there is one, time, which it calls as a C library does.
func Main(functions []uintptr) {
	const clockGettime, gettimeofday, seconds = 0, 1, 2
	start := time.Now()
	to := uintptr(unsafe.Pointer(&result))
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var wall int64
		switch in.Text() {
		case "go":
			wall = time.Now().UnixNano()
		case "coarse":
			call(functions[clockGettime], unix.CLOCK_REALTIME_COARSE, to)
			wall = result[0]*1e9 + result[1]
		case "gettimeofday":
			call(functions[gettimeofday], to, 0)
			wall = result[0]*1e9 + result[1]*1e3
		case "time":
			wall = call(functions[seconds], 0, 0) * 1e9
		case "time by pointer":
			call(functions[seconds], to, 0)
			wall = result[0] * 1e9
		case "raw":
			wall = raw()
		case "raw gettimeofday":
			unix.Syscall(unix.SYS_GETTIMEOFDAY, to, 0, 0)
			wall = result[0]*1e9 + result[1]*1e3
		case "raw time":
			s, _, _ := unix.Syscall(sysTime, 0, 0, 0)
			wall = int64(s) * 1e9
		case "raw time by pointer":
			unix.Syscall(sysTime, to, 0, 0)
			wall = result[0] * 1e9
		case "raw in a new thread":
			for range 10 { // more than there are idle ones
				told := make(chan int64)
				go func() {
					runtime.LockOSThread()
					told <- raw()
				}()
				wall = <-told
			}
		case "raw after a signal":
			got := make(chan os.Signal, 1)
			signal.Notify(got, unix.SIGUSR1)
			unix.Kill(os.Getpid(), unix.SIGUSR1)
			<-got
			wall = raw()
		case "raw spin":
			go func() {
				for {
					raw()
				}
			}()
		case "exec":
			execOnRequest()
		case "spin":
			go func() {
				for {
					time.Now()
				}
			}()
		}
		fmt.Println(wall, int64(time.Since(start)))
	}
}

const sysTime = 201 // on amd64

func raw() int64 {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_REALTIME, &now); err != nil {
		log.Fatal(err)
	}
	return now.Nano()
}

// execOnRequest prints the id of a thread that is not the main one. That thread starts the
// program anew when it has read a byte. It needs no other thread for it.
func execOnRequest() {
	runtime.LockOSThread()
	if unix.Gettid() == os.Getpid() {
		go execOnRequest()
		select {}
	}
	argv, _ := syscall.SlicePtrFromStrings(os.Args)
	env, _ := syscall.SlicePtrFromStrings(os.Environ())
	preemption := unix.Sigset_t{Val: [16]uint64{1 << (unix.SIGURG - 1)}}
	unix.PthreadSigmask(unix.SIG_BLOCK, &preemption, nil)
	line := []byte(fmt.Sprintln(unix.Gettid()))
	exec(&line[0], len(line), &argv[0], &env[0])
	log.Fatal("exec failed")
}

// exec cannot be preempted, so it never waits for the scheduler.
//
//go:nosplit
//go:norace
func exec(line *byte, size int, argv, env **byte) {
	syscall.RawSyscall(unix.SYS_WRITE, 1, uintptr(unsafe.Pointer(line)), uintptr(size))
	syscall.RawSyscall(unix.SYS_READ, 0, uintptr(unsafe.Pointer(line)), 1)
	syscall.RawSyscall(unix.SYS_EXECVE, uintptr(unsafe.Pointer(*argv)), uintptr(unsafe.Pointer(argv)), uintptr(unsafe.Pointer(env)))
}
