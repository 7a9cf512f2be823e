package exec

import (
	"os"
	"os/exec"
	"runtime"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/windows"
)

// A group is a client with its descendants, as a job object. Closing the job kills them, so they also
// end with the harness.
type group struct {
	cmd *exec.Cmd

	mu  sync.Mutex
	job windows.Handle // 0 unless it is open
}

// start keeps the client suspended until it is in the job, so that no child is created outside it.
func (g *group) start() error {
	g.cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: windows.CREATE_SUSPENDED}
	if err := g.cmd.Start(); err != nil {
		return err
	}
	pid := uint32(g.cmd.Process.Pid)
	err := g.createJob(pid)
	if err == nil {
		err = resume(pid)
	}
	if err != nil {
		_ = g.kill() // err has the cause
		_ = g.cmd.Wait()
	}
	return err
}

func (g *group) kill() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	err := g.cmd.Process.Kill() // it may not be in the job yet
	if g.job == 0 {
		return err
	}
	job := g.job
	g.job = 0
	return os.NewSyscallError("CloseHandle", windows.CloseHandle(job))
}

// createJob creates the job and adds a process to it.
func (g *group) createJob(pid uint32) (err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.job, err = windows.CreateJobObject(nil, nil)
	if err != nil {
		return os.NewSyscallError("CreateJobObject", err)
	}
	var limits windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION
	limits.BasicLimitInformation.LimitFlags = windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
	var pinner runtime.Pinner // the address is passed as an integer
	pinner.Pin(&limits)
	defer pinner.Unpin()
	_, err = windows.SetInformationJobObject(g.job, windows.JobObjectExtendedLimitInformation,
		uintptr(unsafe.Pointer(&limits)), uint32(unsafe.Sizeof(limits)))
	if err != nil {
		return os.NewSyscallError("SetInformationJobObject", err)
	}
	process, err := windows.OpenProcess(windows.PROCESS_SET_QUOTA|windows.PROCESS_TERMINATE, false, pid)
	if err != nil {
		return os.NewSyscallError("OpenProcess", err)
	}
	defer windows.CloseHandle(process)
	return os.NewSyscallError("AssignProcessToJobObject", windows.AssignProcessToJobObject(g.job, process))
}

// resume starts the first thread of a suspended process. Package os does not keep that thread's handle.
func resume(pid uint32) error {
	threads, err := windows.CreateToolhelp32Snapshot(windows.TH32CS_SNAPTHREAD, 0)
	if err != nil {
		return os.NewSyscallError("CreateToolhelp32Snapshot", err)
	}
	defer windows.CloseHandle(threads)
	var entry windows.ThreadEntry32
	entry.Size = uint32(unsafe.Sizeof(entry))
	err = windows.Thread32First(threads, &entry)
	for err == nil && entry.OwnerProcessID != pid {
		err = windows.Thread32Next(threads, &entry)
	}
	if err != nil {
		return os.NewSyscallError("Thread32Next", err)
	}
	thread, err := windows.OpenThread(windows.THREAD_SUSPEND_RESUME, false, entry.ThreadID)
	if err != nil {
		return os.NewSyscallError("OpenThread", err)
	}
	defer windows.CloseHandle(thread)
	_, err = windows.ResumeThread(thread)
	return os.NewSyscallError("ResumeThread", err)
}
