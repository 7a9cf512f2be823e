// Package vdso changes the wall clock that one running process sees, from
// outside and without its help.
//
// Programs on Linux read the clock through a few functions of the vDSO, a library
// that the kernel maps into every process. A replacement, the stub
// (see the directory of that name), is written into the unused end of the process's own vDSO
// pages, and each function gets a jump to it. The pages are copied on this write,
// so no other process is touched. A child inherits them, and exec drops them.
//
//	clock_gettime ─┐           ┌─ reads the Setting, beside it in the vDSO
//	gettimeofday  ─┼─▶ stub ───┤
//	time          ─┘           └─ writes the Readings, in a page that it maps
//
// The threads are stopped once, while the jumps are written. The jumps stay, so
// that changing and healing the clock never wait for the process. The price is a
// system call for every reading of any clock.
//
// A program that makes the system calls itself is traced while a setting is in
// force, and their results are rewritten. Tracing always ends by the end of the
// tracing thread, so healing is the same to the process as the agent's death.
//
// This needs CAP_SYS_PTRACE over the process, and a kernel that lets
// /proc/PID/mem write to read-only pages (proc_mem.force_override). Only
// mechanism belongs here; which processes are changed is up to the agent.
package vdso
