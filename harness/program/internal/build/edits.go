package build

import (
	"embed"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// guest has sources for programs on the simulated host. They compile there only.
//
//go:embed all:_guest
var guest embed.FS

// testedGo are the releases of Go that the edits were tried with. To try another one:
//
//	ASSAY_TEST_SIZE=long GOTOOLCHAIN=go1.28rc1 go test ./harness/program/...
const testedGo = "Go 1.26 and 1.27"

// edit changes a file of the standard library. Most rename a function, and one in
// _guest/std takes its place.
type edit struct{ file, old, new string }

var edits = []edit{
	// TCP and UDP are the host's. Unix sockets stay within the process.
	{"net/net_fake.go", "func socket(", "func stdSocket("},
	// A connection that was accepted knows its addresses.
	{"net/fd_fake.go", "func (fd *netFD) accept(", "func (fd *netFD) stdAccept("},
	// Servers take it for an error of the connection if an option cannot be set.
	{"net/tcpsockopt_stub.go", "func setNoDelay(", "func stdSetNoDelay("},
	{"net/tcpsockopt_stub.go", "func setKeepAliveIdle(", "func stdSetKeepAliveIdle("},
	{"net/tcpsockopt_stub.go", "func setKeepAliveInterval(", "func stdSetKeepAliveInterval("},
	{"net/tcpsockopt_stub.go", "func setKeepAliveCount(", "func stdSetKeepAliveCount("},
	{"net/sockopt_fake.go", "func setKeepAlive(", "func stdSetKeepAlive("},
	{"net/sockopt_fake.go", "func setReadBuffer(", "func stdSetReadBuffer("},
	{"net/sockopt_fake.go", "func setWriteBuffer(", "func stdSetWriteBuffer("},
	{"net/sockopt_fake.go", "func setLinger(", "func stdSetLinger("},
	// Clusters find out by their interfaces, and by their name, who they are.
	{"net/interface_stub.go", "func interfaceTable(", "func stdInterfaceTable("},
	{"net/interface_stub.go", "func interfaceAddrTable(", "func stdInterfaceAddrTable("},
	{"os/sys_bsd.go", "func hostname(", "func stdHostname("},
	// A goroutine waits for the disk, and not the whole process.
	{"internal/poll/fd_fsync_posix.go", "func (fd *FD) Fsync(", "func (fd *FD) stdFsync("},
	// Databases make some calls on their mappings by Linux's numbers.
	{"syscall/syscall_wasip1.go", "func Syscall(", "func stdSyscall("},
	{"syscall/syscall_wasip1.go", "func Syscall6(", "func stdSyscall6("},
	// Errors are those of Linux: programs know some by their text, and take a file without a
	// name for one that is not there.
	{"syscall/syscall_wasip1.go", "func (e Errno) Error(", "func (e Errno) stdError("},
	{"os/file_open_wasip1.go", "syscall.EINVAL", "syscall.ENOENT"},
	{"syscall/fs_wasip1.go", "func Stat(", "func stdStat("},
	// Unix sockets have names, which localSocket checks.
	{"net/net_fake.go", `if sa.Name != "" {`, "if false {"},
	prologue("syscall/fs_wasip1.go", "func stdStat(path string, st *Stat_t) error {",
		"if socketNames != nil && statSocket(path, st) { return nil }"),
	prologue("syscall/fs_wasip1.go", "func Lstat(path string, st *Stat_t) error {",
		"if socketNames != nil && statSocket(path, st) { return nil }"),
	prologue("syscall/fs_wasip1.go", "func Unlink(path string) error {",
		"if socketNames != nil && unlinkSocket(path) { return nil }"),
	// Servers exit if these calls fail.
	{"syscall/fs_wasip1.go", "func Chown(", "func stdChown("},
	{"syscall/fs_wasip1.go", "func Lchown(", "func stdLchown("},
	{"syscall/fs_wasip1.go", "func Fchown(", "func stdFchown("},
	{"syscall/net_wasip1.go", "func SetsockoptInt(", "func stdSetsockoptInt("},
	{"syscall/syscall_wasip1.go", "func Getrlimit(", "func stdGetrlimit("},
	{"syscall/syscall_wasip1.go", "RLIMIT_NOFILE = iota", "RLIMIT_NOFILE = 7"},
	// Databases adopt the page size. WebAssembly's would make each of their writes 16 times as large as on Linux.
	{"runtime/runtime.go", "return int(physPageSize)", "return 4096"},
	// Servers send signals to themselves in order to shut down.
	{"syscall/syscall_wasip1.go", "func Kill(", "func stdKill("},
	// With this one, all signals have Linux's numbers.
	{"syscall/syscall_wasip1.go", "\tSIGTERM\n", "\tSIGTERM; SIGSTKFLT\n"},
	// These types get their fields from Linux (surface.go).
	{"syscall/syscall_wasip1.go", "type SysProcAttr struct", "type stdSysProcAttr struct"},
	{"syscall/syscall_wasip1.go", "type Rusage struct", "type stdRusage struct"},
	// The host can name the calls that were refused.
	prologue("syscall/syscall_wasip1.go", "attr *ProcAttr) (pid int, handle uintptr, err error) {",
		`AssayRefuse("syscall.StartProcess")`),
	prologue("syscall/syscall_wasip1.go", "func RawSyscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {",
		"refuseNumber(trap)"),
	prologue("syscall/syscall_wasip1.go", "func RawSyscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {",
		"refuseNumber(trap)"),
	prologue("syscall/net_wasip1.go", "func Socket(proto, sotype, unused int) (fd int, err error) {",
		`AssayRefuse("syscall.Socket")`),
	prologue("syscall/net_wasip1.go", "func GetsockoptInt(fd, level, opt int) (value int, err error) {",
		`AssayRefuse("syscall.GetsockoptInt")`),
	prologue("syscall/fs_wasip1.go", "func Dup(fd int) (int, error) {", `AssayRefuse("syscall.Dup")`),
	prologue("syscall/fs_wasip1.go", "func Dup2(fd, newfd int) error {", `AssayRefuse("syscall.Dup2")`),
	prologue("syscall/fs_wasip1.go", "func Pipe(fd []int) error {", `AssayRefuse("syscall.Pipe")`),
	prologue("os/pipe_wasm.go", "func Pipe() (r *File, w *File, err error) {",
		`syscall.AssayRefuse("os.Pipe")`),
	prologue("syscall/syscall_wasip1.go", "infd int, offset *int64, count int) (written int, err error) {",
		`AssayRefuse("syscall.Sendfile")`),
	prologue("syscall/syscall_wasip1.go", "wstatus *WaitStatus, options int, rusage *Rusage) (wpid int, err error) {",
		`AssayRefuse("syscall.Wait4")`),
	prologue("syscall/net_wasip1.go", "p []byte, flags int) (n int, from Sockaddr, err error) {",
		`AssayRefuse("syscall.Recvfrom")`),
	prologue("syscall/net_wasip1.go", "func Sendto(fd int, p []byte, flags int, to Sockaddr) error {",
		`AssayRefuse("syscall.Sendto")`),
	prologue("syscall/net_wasip1.go", "oob []byte, flags int) (n, oobn, recvflags int, from Sockaddr, err error) {",
		`AssayRefuse("syscall.Recvmsg")`),
	prologue("syscall/net_wasip1.go", "oob []byte, to Sockaddr, flags int) (n int, err error) {",
		`AssayRefuse("syscall.SendmsgN")`),
	prologue("internal/syscall/unix/at_wasip1.go", "path string, mode uint32, flags int) error {",
		`syscall.AssayRefuse("os.Root.Chmod")`),
	prologue("internal/syscall/unix/at_wasip1.go", "path string, uid, gid int, flags int) error {",
		`syscall.AssayRefuse("os.Root.Chown")`),
	{"os/exec/lp_wasm.go", `"errors"`, `"errors"; "syscall"`},
	{"os/exec/lp_wasm.go", `return "", &Error{`, `syscall.AssayRefuse("exec.LookPath"); return "", &Error{`},
	{"os/executable_wasm.go", `"errors"`, `"errors"; "syscall"`},
	prologue("os/executable_wasm.go", "func executable() (string, error) {", `syscall.AssayRefuse("os.Executable")`),
	// Signals come from the host. The runtime would wait for them busily.
	{"os/signal/signal_unix.go", "func loop(", "func stdLoop("},
	{"os/signal/signal_unix.go", "func enableSignal(", "func stdEnableSignal("},
	{"os/signal/signal_unix.go", "func disableSignal(", "func stdDisableSignal("},
	{"os/signal/signal_unix.go", "func ignoreSignal(", "func stdIgnoreSignal("},
	{"os/signal/signal_unix.go", "func signalIgnored(", "func stdSignalIgnored("},
	{"os/signal/signal.go", "\tsignalWaitUntilIdle()\n", "\tdeliverPending()\n"},
	// A failure of the code that is added here must not count as a crash of the program.
	prologue("runtime/panic.go", "func gopanic(e any) {", "exitIfOwnPanic(e)"),
	prologue("runtime/panic.go", "func fatalthrow(t throwType) {", "sim_panicking()"),
	// The order in which goroutines run is drawn, as it is in builds for the race detector.
	{"runtime/proc.go", "const randomizeScheduler = raceenabled", "const randomizeScheduler = true"},
	// Goroutines that are always ready do not keep the others from the network and the disk.
	{"runtime/proc.go", "if pp.schedtick%61 == 0", "if pollWhileBusy(); pp.schedtick%61 == 0"},
	// The host may preempt a goroutine before it synchronizes or allocates.
	{"runtime/proc.go", "fn := main_main", "enablePreemption(); fn := main_main"},
	preemptionPoint("runtime/chan.go", "func chansend(c *hchan, ep unsafe.Pointer, block bool, callerpc uintptr) bool {", "atSync, callerpc"),
	preemptionPoint("runtime/chan.go", "func chanrecv(c *hchan, ep unsafe.Pointer, block bool) (selected, received bool) {", "atSync, sys.GetCallerPC()"),
	preemptionPoint("runtime/chan.go", "func closechan(c *hchan) {", "atSync, sys.GetCallerPC()"),
	preemptionPoint("runtime/select.go", "nsends, nrecvs int, block bool) (int, bool) {", "atSync, sys.GetCallerPC()"),
	preemptionPoint("runtime/malloc.go", "func mallocgc(size uintptr, typ *_type, needzero bool) unsafe.Pointer {", "atAllocation, sys.GetCallerPC()"),
	preemptibleAtomics("Load", "Load64", "Loadp", "Store", "Store64", "Xadd", "Xadd64", "Xchg", "Xchg64", "Cas", "Cas64"),
}

// prologue returns an edit that begins a function with a statement.
func prologue(file, signature, statement string) edit {
	return edit{file, signature, signature + " " + statement + ";"}
}

// preemptionPoint returns an edit that begins a function of the runtime with a preemption point.
func preemptionPoint(file, signature, arguments string) edit {
	return edit{file, signature, signature + " if preempting { preemptionPoint(" + arguments + ") }"}
}

// preemptibleAtomics returns an edit that makes package sync/atomic jump to the replacements of the
// named functions of internal/runtime/atomic.
func preemptibleAtomics(names ...string) edit {
	const include = `#include "textflag.h"`
	macros := ""
	for _, name := range names {
		macros += "\n#define internal∕runtime∕atomic·" + name + " runtime·preemptible" + name
	}
	return edit{"sync/atomic/asm.s", include, include + macros}
}

// standardLibrary puts the changes to the standard library into the overlay.
func (o *overlay) standardLibrary(env *goEnv) error {
	src := filepath.Join(env.GOROOT, "src")
	changed := map[string]string{}
	for _, e := range edits {
		text, ok := changed[e.file]
		if !ok {
			b, err := os.ReadFile(filepath.Join(src, filepath.FromSlash(e.file)))
			if err != nil {
				return env.unknownGo(err.Error())
			}
			text = string(b)
		}
		if n := strings.Count(text, e.old); n != 1 {
			return env.unknownGo(fmt.Sprintf("%q occurs %d times in %s of its standard library, instead of once", e.old, n, e.file))
		}
		changed[e.file] = strings.Replace(text, e.old, e.new, 1)
	}
	for name, text := range changed {
		if err := o.put(filepath.Join(src, filepath.FromSlash(name)), []byte(text)); err != nil {
			return err
		}
	}
	var err error
	if o.syscall, err = surfaceOf(filepath.Join(src, "syscall"), "std/syscall", changed, nil); err != nil {
		return err
	}
	if err := o.put(filepath.Join(src, "syscall", generatedFile), []byte(o.syscall.code.String())); err != nil {
		return err
	}
	const std = "_guest/std"
	return fs.WalkDir(guest, std, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := guest.ReadFile(name)
		if err != nil {
			return err
		}
		return o.put(filepath.Join(src, filepath.FromSlash(strings.TrimPrefix(name, std+"/"))), b)
	})
}

func (e *goEnv) unknownGo(why string) error {
	return fmt.Errorf("%s is not supported: %s. assay supports %s: select one with GOTOOLCHAIN, or upgrade assay", e.GOVERSION, why, testedGo)
}

// source returns a file of _guest.
func source(name string) string {
	b, err := guest.ReadFile(path.Join("_guest", name))
	if err != nil {
		panic(err) // it is part of this program
	}
	return string(b)
}
