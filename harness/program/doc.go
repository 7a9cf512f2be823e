// Package program implements the program world, which runs unmodified Go servers on simulated
// machines in virtual time.
//
// Each node is the server's own program, compiled to WebAssembly. This package supplies its clocks,
// random numbers, files and network. The user's client code runs as one more program, which reads
// operations from a device file and writes their results to another. Machines run one at a time, so
// the programs, the test and the seed determine the run.
//
//	harness ──▶ World ── /dev/ops ──▶ clients ── TCP ──▶ node 0 … node n-1
//	            time, faults          a program          programs
//
// A [Direct] system needs no client program, and neither do the drivers http and redis in a test or a command.
//
// Computation takes no virtual time, and each host call takes a little. A goroutine runs until it
// blocks, unless [Config].Preempt is set. A program cannot use cgo, start other programs, use more
// than 2 GiB of memory, or run on more than one thread. The machines' wall clocks differ by a few
// nanoseconds, so that generators which are seeded with the time differ too.
//
// # Starting nodes
//
// A node's node.Container works as it does in containers, including After, Variants and WorkDir.
// Image names a program of a [ProgramSet], and Init holds arguments for the node's own program. The
// default host name is "node" and the node's number. All machines resolve the host names, the aliases,
// and n0, n1 and so on. Of the Ulimits only the hard limit of nofile applies. ShmSize and User
// are ignored.
//
// The system's NodeReady, Setup, Act, InState and Version run in the client program, like Open and
// Leader; Roles, States and Actions run in this process. Setup and Act may stop and start nodes
// through the world that they receive. No command can run inside a node.
//
// # Faults
//
//   - partition: TCP segments on a cut link are retransmitted with backoff, at least once per
//     second, and connections survive a cut of 13 s. UDP datagrams are lost.
//   - link: a sender blocks when 256 KiB are in flight or unread.
//   - kill: the kernel closes the process's connections. kill:stop sends the StopSignal, or SIGTERM.
//     Package os/signal works, and a signal without a handler has the effect that it has on a Go program
//     on Linux. That also applies to a signal that a process sends to itself.
//   - power: unsynced data is lost, and peers are not notified that their connections are gone.
//   - pause: incoming data waits in the machine.
//   - clock: time.Now is wrong. The timer variants affect time.Since, time.Sleep, tickers and
//     deadlines, including those already running.
//   - disk:eio, disk:full: the program's calls fail. Mapped memory and the files that came with the
//     machine stay readable, and stores to mapped memory succeed.
//   - resource:memory: nothing can be reclaimed, so a limit below 100% kills the process
//     immediately.
//
// Every change of a file, sync, message and gofail comment is a [harness.Site]. The world counts the
// passes in every run, and can crash a node or delay a goroutine at one. Stores into mapped memory are
// not sites.
//
// File.Sync, Fdatasync, Msync, and File.Write with O_SYNC block only their goroutine. syscall.Fsync
// and unix.Fsync stop the whole process until the file is durable. With O_SYNC, so do WriteAt,
// syscall.Write and any write after File.Fd.
//
// Under disk:hang, the same holds for syncs, and File.Read and File.Write block only their goroutine.
// ReadAt, WriteAt, direct system calls and calls after File.Fd stop the whole process, except that such
// a write succeeds if syncs hang too. An empty write never hangs or fails.
//
// At the end of a run, Inspect reads the keys that operations have named, and a sample of the others.
// It reads them all if a node holds a key of that sample.
//
// # System calls and modules
//
// Packages syscall and golang.org/x/sys/unix have their names for Linux. Fallocate returns EOPNOTSUPP,
// and SyncFileRange makes nothing durable. Getrlimit always reports 1,048,576 descriptors, and
// Setrlimit has no effect. A Unix socket exists only within its process and leaves no file, so a stale
// socket never blocks a restart.
//
// An Antithesis SDK writes to the device /dev/assertions, and the run seeds its random package.
//
// A module that is named with a version gets its replace directives. A directory of its repository is
// not part of the download, so the build uses that module at the same commit if the proxy serves it,
// and otherwise its next release. Explicit versions override this.
//
// # Mapped files
//
// A store to a shared mapping becomes durable through msync with MS_SYNC, fsync, or the write-back
// after 5 to 6 s, but not through munmap or MS_ASYNC. It never raises SIGBUS, and is ignored beyond the
// end of the file.
//
// A process can map 1.5 GiB. A larger read-only mapping gets addresses only for its beginning: an
// eighth of what is free, or twice the file's size. A file that outgrows them ends the run with an
// error. Badger maps twice its ValueLogFileSize, so the build lowers that default from 1 GiB to 32 MiB.
//
// Stores are found by comparing memory with the file. Storing the same bytes again after a failed sync
// therefore does not make them durable, and a second mapping shows a store only after the next system
// call. On Linux only accessed pages are compared; elsewhere every sync compares the whole mapping.
//
// # Preemption
//
// A goroutine can be preempted before a lock, atomic or channel operation, and less often before an
// allocation, but never during package initialization, in the runtime's own goroutines, or where Go
// forbids it. Rarely passed points are preempted most. A wait lasts up to 32 ms, and the waits of one
// process total at most a quarter of its lifetime plus 250 ms. A lease whose safety margin is below a
// few such waits can fail, as it can on a busy machine.
//
// # Implementation
//
// Package internal/build compiles for wasip1 with an overlay that replaces a few functions of the
// standard library. Each edit must match exactly once, so an unsupported Go version causes an
// error. The user's module is not modified. Package internal/wasm adds a counter to each loop,
// which ends a program that never yields, and optimizes the code for wazero. Package
// internal/layout reorders the resulting machine code. Package internal/machine is the host. The Go
// scheduler draws its random numbers from the host, so the seed also determines the order of
// goroutines. All host calls and their arguments are hashed, and two runs with one seed have the
// same hash.
//
// A panic in the added code or in the host ends the run with an error, even if the program would recover it, and
// is never a crash of a node. The innermost frame outside the standard library decides whose panic it is.
//
// Package internal/evict limits the build cache, and spares files that may be in use. Programs share its machine code
// if they have the same versions of assay and wazero, and wazero is not vendored.
//
// For diagrams, a trace attributes what a program sends to the input that it received since it last
// waited, and package internal/dissect recognizes HTTP and gRPC in the bytes. Package internal/unwind
// reads goroutine stacks from a program's memory, for traces and for a [Snapshot].
//
// This package contains only mechanisms. Package nemesis decides which faults to inject.
package program
