// Package faultfs is a FUSE file system that can lose its power, fail, lie, rot and be slow. Start
// with [New]. It is there on Linux only. Where there is no FUSE, [NewExt4] or [NewLogged] does a part of it.
//
// Every call goes on to a directory of a real file system at once. For a write, a truncation or
// a change of names that is not durable yet, what it has replaced is kept; a sync forgets that,
// and a loss of power puts some of it back. The real file system is never synced: its power
// stays on.
//
// The kernel's page cache stays in use, and writes through. So files can be mapped, and the
// kernel turns fsync, fdatasync, O_SYNC, O_DSYNC and msync into the same request. It does not
// pass on sync(2) and syncfs(2): a sentinel notices those.
//
// To keep more than a disk has to accuses no store, so all else is durable at once: attributes,
// and a punched hole or a very large truncation together with the writes before it.
package faultfs
