package machine

import (
	"context"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/sys"
)

// hostCall is a function that programs import.
type hostCall struct {
	module, name string
	params       string // a letter each: i for 32 bits, l for 64
	do           func(p *process, m memory, a []uint64) errno
}

const wasi = "wasi_snapshot_preview1"

// hostCalls are all functions that there are: those of WASI preview 1 that Go's library
// uses, and those of module sim, which the library was changed to use. Their meaning is
// written where they are made.
var hostCalls = []hostCall{
	{wasi, "args_sizes_get", "ii", argsSizes},
	{wasi, "args_get", "ii", argsGet},
	{wasi, "environ_sizes_get", "ii", environSizes},
	{wasi, "environ_get", "ii", environGet},
	{wasi, "clock_time_get", "ili", clockTime},
	{wasi, "random_get", "ii", randomGet},
	{wasi, "sched_yield", "", func(*process, memory, []uint64) errno { return success }},
	{wasi, "proc_exit", "i", func(p *process, _ memory, a []uint64) errno {
		p.logExit()
		panic(sys.NewExitError(uint32(a[0])))
	}},
	{wasi, "poll_oneoff", "iiii", poll},
	{"sim", "signals", "i", openSignals},
	{"sim", "signal", "ii", nextSignal},

	{wasi, "fd_close", "i", fdClose},
	{wasi, "fd_fdstat_get", "ii", fdStat},
	{wasi, "fd_fdstat_set_flags", "ii", fdSetFlags},
	{wasi, "fd_fdstat_set_rights", "ill", ignored},
	{wasi, "fd_prestat_get", "ii", prestat},
	{wasi, "fd_prestat_dir_name", "iii", prestatName},
	{wasi, "fd_filestat_get", "ii", fileStat},
	{wasi, "fd_filestat_set_size", "il", fileSetSize},
	{wasi, "fd_seek", "ilii", fdSeek},
	{wasi, "fd_read", "iiii", fdRead},
	{wasi, "fd_pread", "iiili", fdPread},
	{wasi, "fd_write", "iiii", fdWrite},
	{wasi, "fd_pwrite", "iiili", fdPwrite},
	{wasi, "fd_readdir", "iiili", readDir},
	{wasi, "fd_sync", "i", fdSync},
	{"sim", "fsync", "ii", startFsync},
	{"sim", "fsynced", "i", fsynced},
	{"sim", "mmap", "iiil", mmap},
	{"sim", "munmap", "i", munmap},
	{"sim", "flock", "ii", flock},
	{"sim", "space", "", space},

	{wasi, "path_open", "iiiiillii", opening(pathOpen)},
	{wasi, "path_filestat_get", "iiiii", pathStat},
	{wasi, "path_filestat_set_times", "iiiilli", pathSetTimes},
	{wasi, "path_create_directory", "iii", pathMkdir},
	{wasi, "path_remove_directory", "iii", pathRmdir},
	{wasi, "path_unlink_file", "iii", pathUnlink},
	{wasi, "path_rename", "iiiiii", pathRename},
	{wasi, "path_link", "iiiiiii", pathLink},
	{wasi, "path_symlink", "iiiii", pathSymlink},
	{wasi, "path_readlink", "iiiiii", pathReadlink},

	{wasi, "sock_accept", "iii", opening(sockAccept)},
	{wasi, "sock_shutdown", "ii", sockShutdown},
	{"sim", "listen", "iii", opening(sockListen)},
	{"sim", "connect", "iii", opening(sockConnect)},
	{"sim", "connected", "i", sockConnected},
	{"sim", "addr", "iiii", sockAddr},
	{"sim", "udp", "iiiii", opening(openUDP)},
	{"sim", "sendto", "iiiii", sendTo},
	{"sim", "recvfrom", "iiiiii", receiveFrom},

	{"sim", "preempt", "iiii", preempt},
	{"sim", "mmap_shared", "iill", mmapShared},
	{"sim", "mremap", "iil", mremap},
	{"sim", "msync", "iii", msync},
	{"sim", "lock", "iii", lockRecord},
	{"sim", "mmap_window", "iilll", mmapWindow},
	{"sim", "mmap_fixed", "iilli", mmapFixed},
	{"sim", "raise", "i", raise},
}

// ignored is for what makes no difference here.
func ignored(*process, memory, []uint64) errno { return success }

// export gives programs of a runtime the host calls.
func export(ctx context.Context, r wazero.Runtime) error {
	for _, module := range []string{wasi, "sim"} {
		b := r.NewHostModuleBuilder(module)
		for i := range hostCalls {
			if h := &hostCalls[i]; h.module == module {
				params, results := h.signature()
				b.NewFunctionBuilder().WithGoModuleFunction(h.function(uint64(i)), params, results).Export(h.name)
			}
		}
		if module == "sim" {
			exportFailpoint(b)
			exportRefused(b)
			exportSigaction(b)
			exportPanicking(b)
		}
		if _, err := b.Instantiate(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (h *hostCall) signature() (params, results []api.ValueType) {
	for _, c := range h.params {
		t := api.ValueTypeI32
		if c == 'l' {
			t = api.ValueTypeI64
		}
		params = append(params, t)
	}
	if h.name == "proc_exit" {
		return params, nil
	}
	return params, []api.ValueType{api.ValueTypeI32}
}

// function is the call as a program makes it.
func (h *hostCall) function(id uint64) api.GoModuleFunc {
	return func(ctx context.Context, instance api.Module, stack []uint64) {
		p := ctx.Value(processKey{}).(*process)
		p.tick()
		p.m.work++
		trail, args := &p.c.trail, stack[:len(h.params)]
		trail.add(id | uint64(p.m.index)<<8 | uint64(p.now)<<20)
		for i := range args {
			if h.params[i] == 'i' {
				args[i] = uint64(uint32(args[i])) // the upper half is not defined
			}
			trail.add(args[i])
		}
		at := p.now
		m := instance.Memory()
		all, _ := m.Read(0, m.Size())
		result := h.do(p, all, args)
		trail.add(uint64(result))
		if r := p.c.cfg.Record; r != nil {
			recordCall(r, trail.calls, at, p.m, h, args, result)
		}
		trail.step()
		if p.meter.Meter != nil {
			p.readMeter()
		}
		if len(stack) > 0 {
			stack[0] = uint64(result)
		}
	}
}
