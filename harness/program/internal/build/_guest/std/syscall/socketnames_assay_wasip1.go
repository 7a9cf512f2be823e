package syscall

import _ "unsafe" // for go:linkname

// socketNames has the paths of the process's Unix sockets. Servers stat, chmod and remove them. They are
// not on the disk, so none is left after a crash. The mutex mapping guards it.
var socketNames map[string]bool

// bindSocketName is called by package net.
//
//go:linkname bindSocketName
func bindSocketName(path string) error {
	if Lstat(path, new(Stat_t)) == nil {
		return EADDRINUSE
	}
	path = absolute(path)
	if err := Stat(joinPath(path, "..")+"/", new(Stat_t)); err != nil {
		return err
	}
	mapping.Lock()
	defer mapping.Unlock()
	if socketNames == nil {
		socketNames = map[string]bool{}
	}
	socketNames[path] = true
	return nil
}

// statSocket reports whether a path is that of a socket, and describes it if so.
func statSocket(path string, st *Stat_t) bool {
	path = absolute(path)
	mapping.Lock()
	defer mapping.Unlock()
	if !socketNames[path] {
		return false
	}
	*st = Stat_t{Filetype: FILETYPE_SOCKET_STREAM, Nlink: 1, Mode: 0o755}
	return true
}

// unlinkSocket reports whether a path was that of a socket.
func unlinkSocket(path string) bool {
	path = absolute(path)
	mapping.Lock()
	defer mapping.Unlock()
	bound := socketNames[path]
	delete(socketNames, path)
	return bound
}

func absolute(path string) string {
	if isAbs(path) {
		return joinPath("/", path)
	}
	return joinPath(cwd, path)
}
