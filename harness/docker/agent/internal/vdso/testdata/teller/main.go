// Command teller tells its clocks. For every line that it reads it prints the wall
// clock in Unix nanoseconds, read in the way that the line names, and the monotonic
// time since its start. Its arguments are the offsets of clock_gettime, gettimeofday
// and time in the vDSO, which it calls as a C library does.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// call calls a C function with two arguments.
func call(f, a, b uintptr) int64

// result is a timespec or a timeval. It is not on a stack, which may move.
var result [2]int64

func main() {
	start := time.Now()
	clockGettime, gettimeofday, seconds := function(1), function(2), function(3)
	to := uintptr(unsafe.Pointer(&result))
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var wall int64
		switch in.Text() {
		case "go":
			wall = time.Now().UnixNano()
		case "coarse":
			call(clockGettime, unix.CLOCK_REALTIME_COARSE, to)
			wall = result[0]*1e9 + result[1]
		case "gettimeofday":
			call(gettimeofday, to, 0)
			wall = result[0]*1e9 + result[1]*1e3
		case "time":
			wall = call(seconds, 0, 0) * 1e9
		case "time by pointer":
			call(seconds, to, 0)
			wall = result[0] * 1e9
		case "system call":
			unix.Syscall(unix.SYS_CLOCK_GETTIME, unix.CLOCK_REALTIME, to, 0)
			wall = result[0]*1e9 + result[1]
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

func function(arg int) uintptr {
	const atSysinfoEhdr = 33
	offset, err := strconv.Atoi(os.Args[arg])
	if err != nil {
		log.Fatal(err)
	}
	auxv, err := unix.Auxv()
	for _, pair := range auxv {
		if pair[0] == atSysinfoEhdr {
			return pair[1] + uintptr(offset)
		}
	}
	log.Fatal("no vDSO: ", err)
	return 0
}
