package main

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"
)

// stall makes the call that its second argument names after a second, while another goroutine prints.
func stall() error {
	flags := os.O_CREATE | os.O_RDWR
	if os.Args[2] == "RawSyncedWrite" {
		flags |= os.O_SYNC
	}
	f, err := os.OpenFile("/stall", flags, 0o644)
	if err != nil {
		return err
	}
	go func() {
		time.Sleep(2 * time.Second)
		fmt.Println("alive")
	}()
	time.Sleep(time.Second)
	switch b := []byte("x"); os.Args[2] {
	case "Write":
		_, err = f.Write(b)
	case "WriteNothing":
		_, err = f.Write(nil)
	case "WriteAt":
		_, err = f.WriteAt(b, 0)
	case "Read":
		_, _ = f.Read(b) // the file is empty
	case "RawRead":
		err = raw(f, syscall.Read, b)
	case "RawWrite", "RawSyncedWrite":
		err = raw(f, syscall.Write, b)
	case "NewFileWrite":
		err = raw(f, func(fd int, b []byte) (int, error) { return os.NewFile(uintptr(fd), "").Write(b) }, b)
	case "Fsync":
		err = f.Sync() // in a plain build it is the system call
	}
	fmt.Println("returned", err)
	time.Sleep(time.Hour)
	return nil
}

// raw calls a function with the file's descriptor, which stays non-blocking.
func raw(f *os.File, call func(int, []byte) (int, error), b []byte) error {
	conn, err := f.SyscallConn()
	if err != nil {
		return err
	}
	closed := conn.Control(func(fd uintptr) { _, err = call(int(fd), b) })
	return errors.Join(closed, err)
}
