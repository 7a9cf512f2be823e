package main

import "syscall"

func tune() { syscall.Kqueue() }
