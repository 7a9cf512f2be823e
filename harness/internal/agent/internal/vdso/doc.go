// Package vdso changes the wall clock of a running process from outside.
//
// Linux programs read the clock through the vDSO, a library that the kernel maps into every
// process. This package writes a replacement, the stub, into the unused end of the process's vDSO
// pages, and patches each clock function to jump to it. The pages are copied on write, so no other
// process is affected. A child inherits them, and exec discards them.
//
//	clock_gettime ─┐           ┌─ reads the Setting, beside it in the vDSO
//	gettimeofday  ─┼─▶ stub ───┤
//	time          ─┘           └─ writes the Readings, in a page that it maps
//
// The stub changes CLOCK_REALTIME, CLOCK_REALTIME_COARSE, gettimeofday and time. The jumps stay
// after healing, so changing the clock never waits for the process. A program that makes the system
// calls directly is traced while a setting is in force, and their results are rewritten. Tracing
// always ends with the tracing thread, so healing and the agent's death look the same to the
// process.
//
// The package needs CAP_SYS_PTRACE, and a kernel that lets /proc/PID/mem write to read-only pages
// (proc_mem.force_override). The agent decides which processes to change.
//
// # Side effects
//
//   - Each process is stopped once, while the jumps are written. A call such as epoll_wait may
//     return EINTR.
//   - Every later reading of any clock costs a system call.
//   - A traced process stops twice per system call, which slows it. It may get EINTR when tracing
//     starts and for ignored signals. If it is process 1 and has no handler, SIGSEGV ends it only
//     after the fault.
//   - On amd64, patching waits for signal handlers that interrupted the first bytes of a clock
//     function. It misses a handler that switched stacks by itself or uses more than 64 KiB of
//     stack.
//
// # Test coverage
//
// On amd64 with Linux 6.18, the tests cover Go servers, bash, etcd, Redis 7.0, OpenJDK 17, Rust,
// and C with glibc and musl, static and dynamic, through the library and by system call. On arm64
// they cover Go, bash and system calls, on Linux 6.1 in QEMU with pointer authentication. No arm64
// engine or processor has been tested, nor a kernel with BTI or larger pages.
package vdso
