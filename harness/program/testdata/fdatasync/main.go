//go:build wasip1

// Command fdatasync reports whether another goroutine runs during Fdatasync, and exits.
package main

import (
	"log"
	"os"
	"sync/atomic"

	"golang.org/x/sys/unix"
)

func main() {
	f, err := os.Create("/data/f")
	if err != nil {
		log.Fatal(err)
	}
	var other atomic.Bool
	fd := int(f.Fd())
	go other.Store(true)
	err = unix.Fdatasync(fd)
	log.Fatalf("error %v, others ran: %t", err, other.Load())
}
