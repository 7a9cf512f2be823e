package main

import (
	"fmt"
	"os"
	"time"
)

// stall makes the call that its second argument names after a second, while another goroutine prints.
func stall() error {
	f, err := os.Create("/stall")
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
	case "Fsync":
		err = f.Sync() // in a plain build it is the system call
	}
	fmt.Println("returned", err)
	time.Sleep(time.Hour)
	return nil
}
