package main

import "syscall"

func main() {
	_, _ = syscall.Kqueue()
}
