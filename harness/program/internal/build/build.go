// Package build compiles an unmodified Go main package, or a package's test binary, to WebAssembly
// whose only I/O is through functions imported from the simulated host.
//
// It runs the go command with GOOS=wasip1 and an -overlay that substitutes some files:
//
//   - A few standard library functions are replaced, so that the host provides sockets, fsync
//     and signals (edits.go). The replacements are in _guest/std.
//   - Packages syscall and golang.org/x/sys/unix get the rest of their names for Linux (surface.go).
//   - Modules that support Linux but not wasip1 are patched (fixes.go).
//   - A package that does not compile for wasip1 gets its files for a Unix system (port.go).
//     A type check finds those, and all that cannot be built, before the compiler runs (typecheck.go).
//   - The comments of gofail become calls of the host (failpoints.go).
//
// No module and nothing in the module cache is modified. A go.work file and a vendor directory
// apply as they do for go build.
//
// # What a program imports
//
// From wasi_snapshot_preview1, what every Go program for wasip1 does. From sim,
// each returning 0 or an error's number as WASI has them, where ip is 16 bytes:
//
//	listen(ip, port, *fd)          a TCP socket that listens; port 0: any
//	connect(ip, port, *fd)         begins to connect; writable when that has ended
//	connected(fd)                  EINPROGRESS, 0, or why there is no connection
//	addr(fd, peer, *ip, *port)     a socket's own address, or with peer 1 the other side's
//	udp(ip, port, peerIP, peerPort, *fd)
//	                               a UDP socket; with peerPort 0 it is connected to nobody
//	sendto(fd, *data, n, ip, port)
//	recvfrom(fd, *buf, n, *size, *ip, *port)
//	                               a datagram, or EAGAIN
//	fsync(fd, *done)               begins a sync; done is readable when it is complete
//	fsynced(done)                  EAGAIN, 0, or why it failed
//	mmap(fd, *memory, n, offset)   memory shows the file's content, also what is written later
//	mmap_shared(fd, *memory, n, offset)
//	                               the same, and stores to the memory are written to the file
//	mmap_window(fd, *memory, room, n, offset)
//	                               as mmap, but only room bytes exist, and the file must not grow beyond them
//	mmap_fixed(fd, *memory, n, offset, shared)
//	                               replaces the mappings in some memory, with zeros if fd is -1
//	mremap(*old, *memory, n)       moves or resizes a mapping
//	msync(*memory, n, *done)       begins a sync of mapped memory, as fsync does; done is -1 if there is none
//	munmap(*memory)
//	flock(fd, operation)           as flock(2), but EAGAIN instead of waiting
//	lock(fd, command, *flock)      a record lock as in fcntl(2), but EAGAIN instead of waiting
//	signals(*fd)                   readable while a signal that the program handles is pending
//	signal(fd, *number)            the next such signal, or EAGAIN; fd is ignored
//	raise(number)                  sends the process a signal
//	preempt(site, kind, *skip, *delay)
//	                               at a preemption point, if $ASSAY_PREEMPT is set: the goroutine sleeps
//	                               for delay ns unless that is negative, and skips that many passes of the site
//
// These functions take no time, and return no error:
//
//	failpoint(*name, n)            returns for how many microseconds the goroutine has to sleep
//	refused(*name, n, number, fatal)
//	                               notes a call that the simulator lacks
//	sigaction(number, action)      gives a signal its default action (0), ignores it (1) or handles it (2),
//	                               and returns how many signals are pending
//	panicking()                    returns 1 if the panic or fatal error that is beginning arose in an added file.
//	                               The host recognizes these by their names, which end in assay_wasip1.go.
//
// The machine's name is in /etc/hostname, its addresses and other machines' names are
// in /etc/hosts.
package build

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Program says what to build.
type Program struct {
	// Package is a main package's import path or directory, as the go command takes
	// it in Dir. With a version, as in go.etcd.io/etcd/server/v3@v3.5.4, it is in no
	// module of yours, and Dir does not matter.
	Package string
	// Dir is a directory of the module; "" is the current one.
	Dir  string
	Tags []string
	// Test builds the package's test binary.
	Test bool
	// Flags are more flags of go build, such as -ldflags=-X=main.version=1 (which
	// takes the place of -ldflags=-w).
	Flags []string
	// Overlay is a file that shows other sources in place of some, as go build -overlay
	// takes it. That flag itself is needed for the simulated host.
	Overlay string
	// Fixes are for modules that do not build for wasip1. They go before the known ones.
	Fixes []Fix
	// Versions, such as github.com/hashicorp/raft@v1.7.3, replace those of the dependencies in go.mod.
	Versions []string `json:",omitempty"`
}

// Name returns what messages call a program: its package, or the name of its directory if the
// package is "." or "..".
func Name(p Program) string {
	if base := filepath.Base(p.Package); base != "." && base != ".." {
		return p.Package
	}
	dir, err := filepath.Abs(filepath.Join(p.Dir, p.Package))
	if err != nil {
		return p.Package
	}
	return filepath.Base(dir)
}

// announced has the names of the programs whose check was reported. A program may be tried in two directories.
var announced sync.Map

// built remembers what this process has built, as sources do not change under a
// test. A failure is not remembered: the next caller may have more time.
var built sync.Map // of a Program in JSON to *outcome

type outcome struct {
	turn       chan struct{} // holds a token while nobody builds
	file, hash string
}

// Build returns the program's file, whose name is its content's hash, and the
// hash. The first build of all takes a minute, as the standard library is compiled
// too; progress, if it is not nil, is told every few seconds how far it is, and nothing where
// there is nothing to do.
func Build(ctx context.Context, p Program, progress func(doing string)) (file, hash string, err error) {
	if progress == nil {
		progress = func(string) {}
	}
	if p.Dir, err = filepath.Abs(p.Dir); err != nil {
		return "", "", err
	}
	key, err := json.Marshal(p)
	if err != nil {
		return "", "", err
	}
	entry, _ := built.LoadOrStore(string(key), newOutcome())
	o := entry.(*outcome)
	select {
	case <-o.turn:
		defer func() { o.turn <- struct{}{} }()
	case <-ctx.Done():
		return "", "", ctx.Err()
	}
	if o.file == "" {
		file, hash, err := build(ctx, p, progress)
		if err != nil {
			return "", "", fmt.Errorf("build %s for the simulator: %w", Name(p), err)
		}
		o.file, o.hash = file, hash
	}
	return o.file, o.hash, nil
}

// paced forwards the first report, and later ones at intervals that triple from five seconds.
// Where each report is a line, as in a pipe or a test log, a build of five minutes prints five.
func paced(report func(string), now func() time.Time) func(string) {
	var next time.Time
	interval := 5 * time.Second
	return func(text string) {
		if t := now(); !t.Before(next) {
			next = t.Add(interval)
			interval *= 3
			report(text)
		}
	}
}

func newOutcome() *outcome {
	o := &outcome{turn: make(chan struct{}, 1)}
	o.turn <- struct{}{}
	return o
}

func build(ctx context.Context, p Program, progress func(string)) (file, hash string, err error) {
	cache, err := openCache()
	if err != nil {
		return "", "", err
	}
	work, err := os.MkdirTemp(cache.dir, "work-")
	if err != nil {
		return "", "", err
	}
	defer os.RemoveAll(work)
	alone := strings.Contains(p.Package, "@")
	if alone {
		progress("looking up " + p.Package)
		if p.Dir, p.Package, err = cache.requiring(ctx, p.Package); err != nil {
			return "", "", err
		}
	}
	env := &goEnv{dir: p.Dir, tmp: work, alone: alone}
	if err := env.load(ctx, cache); err != nil {
		return "", "", err
	}
	p.Overlay = cmp.Or(p.Overlay, env.overlay())
	latest, began := cache.latest(p, env), time.Now()
	previous := latest.read()
	if file, hash, ok := latest.unchanged(previous); ok {
		return file, hash, nil
	}
	if _, again := announced.LoadOrStore(Name(p), true); !again {
		progress("checking what needs to be built: " + Name(p))
	}
	if err := env.pinVersions(ctx, &p, work); err != nil {
		return "", "", err
	}
	env.enableAssertions(&p)
	// The go command leaves a program alone that is what it would build.
	out := filepath.Join(work, "program.wasm")
	latest.put(out)
	args := []string{"build"}
	if p.Test {
		args = []string{"test", "-c", "-vet=off"}
	}
	// Equal sources make equal programs, whatever directory they lie in.
	args = append(args, "-trimpath", "-buildvcs=false", "-ldflags=-w", "-v", "-o="+out, "-tags="+strings.Join(p.Tags, ","))
	args = append(args, p.Flags...)
	building := paced(progress, time.Now)
	compiled := 0
	port := newPort(env, cache, p, previous.Choices)
	err = port.build(ctx, func(overlay string) (string, error) {
		return env.run(ctx, func() {
			compiled++
			building(fmt.Sprintf("building for the simulator, %s so far: %s", textfmt.Plural(compiled, "package"), Name(p)))
		}, append(args, "-overlay="+overlay, p.Package)...)
	})
	if err != nil {
		return "", "", err
	}
	if !isProgram(out) {
		return "", "", errors.New("the package is not a main package, or has no tests")
	}
	port.report(progress)
	from, err := env.inputs(port.list, p, began)
	if err != nil {
		return "", "", err
	}
	return latest.keep(out, from, port.choices())
}

// isProgram tells WebAssembly from an archive, which is what other packages become.
func isProgram(file string) bool {
	f, err := os.Open(file)
	if err != nil {
		return false
	}
	defer f.Close()
	magic := make([]byte, 4)
	_, err = io.ReadFull(f, magic)
	return err == nil && string(magic) == "\x00asm"
}
