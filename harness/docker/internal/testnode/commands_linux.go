package main

import (
	"fmt"
	"log"
	"net"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// Commands that run in place of the server:
//
//	testnode prepare DIRECTORY  makes it private, and creates key-init there without a sync
//	testnode describe           prints what the process finds around itself
//	testnode lookup NAME        prints its addresses
//	testnode fail               exits with status 3
//	testnode hang               never ends
func init() {
	if len(os.Args) < 2 {
		return
	}
	switch os.Args[1] {
	case "prepare":
		check(os.Chmod(os.Args[2], 0o700))
		f, err := os.OpenFile(filepath.Join(os.Args[2], "key-init"), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		check(err)
		_, err = f.WriteString("by " + os.Getenv("VERSION"))
		check(err)
		check(os.WriteFile("/dev/stdout", []byte("prepared\n"), 0))
	case "describe":
		describe()
	case "lookup":
		addrs, err := net.LookupHost(os.Args[2])
		check(err)
		fmt.Print(addrs)
	case "fail":
		fmt.Println("to stdout")
		fmt.Fprintln(os.Stderr, "to stderr")
		os.Exit(3)
	case "hang":
		time.Sleep(time.Hour)
	default:
		return
	}
	os.Exit(0)
}

func describe() {
	host, err := os.Hostname()
	check(err)
	dir, err := os.Getwd()
	check(err)
	var core unix.Rlimit
	check(unix.Getrlimit(unix.RLIMIT_CORE, &core))
	var shm unix.Statfs_t
	check(unix.Statfs("/dev/shm", &shm))
	for _, name := range []string{"/tmp/trial", "/dev/shm/trial", "/dev/null", "/dev/stderr"} {
		check(os.WriteFile(name, nil, 0o600))
	}
	fmt.Printf("host=%s dir=%s uid=%d core=%d/%d shm=%d version=%s mode=%s", host, dir, os.Getuid(),
		core.Cur, core.Max, shm.Blocks*uint64(shm.Bsize)>>20, os.Getenv("VERSION"), os.Getenv("MODE"))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
