//go:build wasip1

// Command signals handles signals or fails in the way that its argument names, and then waits.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

var received = make(chan os.Signal, 1)

var habits = map[string]func(){
	"nothing":   func() {},
	"interrupt": func() { signal.Notify(received, os.Interrupt) },
	"all":       func() { signal.Notify(received) },
	"winch":     func() { signal.Notify(received, syscall.SIGWINCH) },
	"context": func() {
		ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		defer stop()
		<-ctx.Done()
		os.Exit(0)
	},
	"ignore": func() {
		signal.Notify(received, syscall.SIGTERM)
		signal.Ignore(syscall.SIGTERM)
		signal.Reset(syscall.SIGTERM) // does not end the effect of Ignore
		if !signal.Ignored(syscall.SIGTERM) || signal.Ignored(os.Interrupt) {
			panic("Ignored is wrong")
		}
	},
	"ignore-all": func() { signal.Ignore() },
	"ignore-then-notify": func() {
		signal.Ignore(syscall.SIGTERM)
		signal.Notify(received, syscall.SIGTERM)
	},
	"reset": func() {
		signal.Notify(received)
		signal.Reset()
	},
	"stop": func() {
		signal.Notify(received, syscall.SIGTERM)
		signal.Stop(received)
	},
	"stop-other": func() {
		other := make(chan os.Signal, 1)
		signal.Notify(other, syscall.SIGTERM)
		signal.Notify(received, syscall.SIGTERM)
		signal.Stop(other)
	},
	"forward": func() {
		first := make(chan os.Signal, 1)
		signal.Notify(first, syscall.SIGTERM)
		signal.Notify(received, syscall.SIGUSR2)
		<-first
		_ = syscall.Kill(os.Getpid(), syscall.SIGUSR2)
		signal.Stop(received)
	},
	"raise-again": func() {
		signal.Notify(received, syscall.SIGTERM)
		<-received
		signal.Stop(received)
		_ = syscall.Kill(os.Getpid(), syscall.SIGTERM)
	},

	// These are bugs of the program.
	"closed-channel": func() {
		closed := make(chan os.Signal, 1)
		signal.Notify(closed, syscall.SIGTERM)
		close(closed)
	},
	"nil-mutex": func() {
		signal.Notify(received, syscall.SIGQUIT)
		<-received
		var mu *sync.Mutex
		mu.Lock()
	},
	"unlock": func() {
		time.Sleep(time.Second)
		new(sync.Mutex).Unlock()
	},
	"allocate": func() {
		time.Sleep(time.Second)
		fmt.Println(make([]byte, 3<<30)[len(os.Args):][:1])
	},

	// Linux returns EFAULT, but the simulator's replacement panics.
	"panic-in-assay": func() {
		defer func() { _ = recover() }()
		time.Sleep(time.Second)
		_ = syscall.Getrlimit(syscall.RLIMIT_NOFILE, nil)
	},
}

func main() {
	habits[os.Args[1]]()
	select {
	case s := <-received:
		fmt.Println("received:", s)
	case <-time.After(time.Hour):
	}
}
