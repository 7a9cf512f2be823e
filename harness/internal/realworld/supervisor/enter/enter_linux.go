package enter

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// Process describes a program and its environment.
type Process struct {
	Args, Env []string
	Root      string // a mount point
	Binds     []Bind
	Tasks     []string // the files of that name of the control groups to join
	Hostname  string
	Sysctls   map[string]string // of its own namespaces
	User      string            // USER[:GROUP], by number or by a name in its /etc; empty is root
	Caps      []string          // the permitted capabilities, such as NET_ADMIN
	// Self says that Args name the running program. It then goes on without a second exec.
	Self bool

	Etc     map[string]string // the contents of files in /etc, by name
	ShmSize int64             // of /dev/shm, in bytes; 0 is 64 MiB
	Rlimits []Rlimit
	WorkDir string
	// Join is the directory in /proc of a process whose mounts are used. The other namespaces
	// are then those of the thread that calls [Start].
	Join string
	// Nested is set by [Start] if the process has its own user namespace.
	Nested bool
}

// name is the one under which the program is started again.
const name = "assay-enter"

// parentFD is the socket that delivers the Process and returns an error. Exec closes it.
const parentFD = 3

// joinFD is the result of [Process.openJoined], if Join is set.
const joinFD = 4

// Start starts p with the files and the attributes of cmd, in new namespaces for mounts, IPC and
// the host name. It returns when the program itself runs, or why it cannot.
func Start(cmd *exec.Cmd, p Process) error {
	unmapped, err := p.unmappedUser()
	if err != nil {
		return err
	}
	if unmapped != nil {
		if err := p.nest(cmd.SysProcAttr, unmapped); err != nil {
			return err
		}
	}
	fds, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return os.NewSyscallError("socketpair", err)
	}
	child, far := os.NewFile(uintptr(fds[0]), name), os.NewFile(uintptr(fds[1]), name)
	defer child.Close()
	cmd.Path, cmd.Args, cmd.Env, cmd.ExtraFiles = "/proc/self/exe", []string{name}, []string{}, []*os.File{far}
	if !p.Self {
		cmd.Env = []string{"GOMAXPROCS=1"} // fewer threads to start, and to end
	}
	if p.Join == "" {
		cmd.SysProcAttr.Cloneflags |= unix.CLONE_NEWNS | unix.CLONE_NEWIPC | unix.CLONE_NEWUTS
	} else {
		joined, err := p.openJoined()
		if err != nil {
			return errors.Join(err, far.Close())
		}
		defer joined.Close()
		cmd.ExtraFiles = append(cmd.ExtraFiles, joined)
	}
	if err := errors.Join(cmd.Start(), far.Close()); err != nil {
		return err
	}
	sendErr := errors.Join(json.NewEncoder(child).Encode(p), unix.Shutdown(fds[0], unix.SHUT_WR))
	complaint, err := io.ReadAll(child)
	if len(complaint) > 0 {
		err = errors.New(string(complaint))
	}
	if err = errors.Join(err, sendErr); err != nil {
		_, _ = cmd.Process.Kill(), cmd.Wait() // err tells more
	}
	return err
}

// All of this runs on the first thread, as capabilities need: each thread has its own.
func init() {
	if len(os.Args) != 1 || os.Args[0] != name {
		return
	}
	unix.CloseOnExec(parentFD)
	parent := os.NewFile(parentFD, "parent")
	if err := become(parent); err != nil {
		fmt.Fprint(parent, err)
		os.Exit(1)
	}
	parent.Close()
}

// become returns only if it fails, or if this program is to go on.
func become(parent io.Reader) error {
	var p Process
	text, err := io.ReadAll(parent)
	if err := errors.Join(err, json.Unmarshal(text, &p)); err != nil {
		return err
	}
	steps := []func() error{p.joinGroups, p.configure, p.mount, p.pivot, p.writeEtc}
	if p.Join != "" {
		steps = []func() error{p.joinGroups, p.join}
	}
	for _, step := range append(steps, p.enterWorkDir, p.setRlimits, p.dropCaps, p.setUser) {
		if err := step(); err != nil {
			return err
		}
	}
	return p.exec()
}

func (p *Process) joinGroups() error {
	for _, tasks := range p.Tasks {
		// Only this thread survives exec. Moving all threads would wait for a machine-wide lock.
		if err := os.WriteFile(tasks, []byte("0"), 0); err != nil {
			return err
		}
	}
	return nil
}

func (p *Process) configure() error {
	for key, value := range p.Sysctls {
		if err := setSysctl(key, value); err != nil {
			return err
		}
	}
	return os.NewSyscallError("sethostname", unix.Sethostname([]byte(p.Hostname)))
}

func setSysctl(key, value string) error {
	return os.WriteFile("/proc/sys/"+strings.ReplaceAll(key, ".", "/"), []byte(value), 0)
}

func (p *Process) exec() error {
	if len(p.Args) == 0 {
		return errors.New("there is neither an entry point nor a command")
	}
	os.Clearenv()
	defaults := []string{"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
		"HOME=/", "HOSTNAME=" + p.Hostname}
	for _, variable := range append(defaults, p.Env...) {
		key, value, _ := strings.Cut(variable, "=")
		if err := os.Setenv(key, value); err != nil {
			return err
		}
	}
	if p.Self && confine() {
		os.Args = p.Args
		return nil
	}
	program, err := exec.LookPath(p.Args[0])
	if err != nil {
		return err
	}
	return fmt.Errorf("exec %s: %w", program, syscall.Exec(program, p.Args, os.Environ()))
}
