package namespaces

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"syscall"

	"github.com/docker/go-units"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor/enter"
)

// nodeCaps are an engine's default capabilities without MKNOD, because no device cgroup restricts a node
// here.
var nodeCaps = strings.Fields("AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL NET_BIND_SERVICE NET_RAW SETFCAP " +
	"SETGID SETPCAP SETUID SYS_CHROOT")

// process returns what the container runs, in an image with that entry point.
func process(s backend.Spec, entrypoint []string) enter.Process {
	if s.Entrypoint != nil {
		entrypoint = s.Entrypoint
	}
	p := enter.Process{
		Args: slices.Concat(entrypoint, s.Cmd), Hostname: s.Name[strings.LastIndex(s.Name, "-")+1:],
		Sysctls: s.Sysctls, User: s.User, Caps: s.Caps, Self: s.Agent,
	}
	if !s.Agent {
		p.Caps = slices.Concat(nodeCaps, s.Caps)
	}
	furnish(s, &p)
	for _, key := range slices.Sorted(maps.Keys(s.Env)) {
		p.Env = append(p.Env, key+"="+s.Env[key])
	}
	for _, b := range s.Binds {
		p.Binds = append(p.Binds, enter.Bind{Source: b.Source, Target: b.Target, Shared: b.Shared})
	}
	for _, m := range s.Mounts {
		p.Binds = append(p.Binds, enter.Bind{Source: m.Source, Target: m.Target, ReadOnly: m.ReadOnly})
	}
	for _, device := range s.Devices {
		p.Binds = append(p.Binds, enter.Bind{Source: device, Target: device})
	}
	if s.FUSE {
		p.Binds = append(p.Binds, enter.Bind{Source: "/dev/fuse", Target: "/dev/fuse"})
	}
	return p
}

// furnish gives a process its names, limits and working directory.
func furnish(s backend.Spec, p *enter.Process) {
	p.ShmSize, p.WorkDir = s.ShmSize, cmp.Or(s.WorkDir, p.WorkDir)
	for _, name := range slices.Sorted(maps.Keys(s.Ulimits)) {
		u := units.Ulimit{Name: name, Soft: s.Ulimits[name].Soft, Hard: s.Ulimits[name].Hard}
		l, _ := u.GetRlimit() // Container.Validate has checked the name
		limit := syscall.Rlimit{Cur: l.Soft, Max: l.Hard}
		p.Rlimits = append(p.Rlimits, enter.Rlimit{Name: name, Resource: l.Type, Rlimit: limit})
	}
	if len(s.Names) == 0 {
		return
	}
	p.Hostname = s.Names[0]
	hosts := "127.0.0.1 localhost\n"
	for _, h := range s.Hosts {
		hosts += h.Addr.String() + " " + strings.Join(h.Names, " ") + "\n"
	}
	p.Etc = map[string]string{
		"hosts": hosts, "hostname": p.Hostname + "\n",
		"resolv.conf": "nameserver " + backend.NoNameServer.String() + "\n",
	}
	for _, f := range s.Files {
		switch name, inEtc := strings.CutPrefix(f.Path, "/etc/"); {
		case inEtc && name == "hosts":
			own, _ := f.Content() // creating the container reports the error
			p.Etc[name] += string(own)
		case inEtc:
			delete(p.Etc, name)
		}
	}
}
