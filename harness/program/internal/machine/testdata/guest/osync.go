package main

import (
	"fmt"
	"io"
	"os"
	"sync/atomic"
	"time"
)

// osync reports what it finds in a file, and whether another goroutine runs during each write with O_SYNC.
func osync() error {
	f, err := os.OpenFile("/osync", os.O_CREATE|os.O_APPEND|os.O_RDWR|os.O_SYNC, 0o644)
	if err != nil {
		return err
	}
	old, err := io.ReadAll(f)
	if err != nil {
		return err
	}
	fmt.Printf("found %q\n", old)
	var ran []any
	for _, text := range []string{"a", "a", "b"} {
		var other atomic.Bool
		go other.Store(true)
		if _, err := f.WriteString(text); err != nil {
			return err
		}
		ran = append(ran, other.Load())
	}
	fmt.Printf("others ran: %t, %t, %t\n", ran...)
	time.Sleep(time.Hour)
	return nil
}
