// Package faultfs is a FUSE file system that injects power losses, errors, ignored syncs,
// corruption, delays and hangs. Start with [New]. It requires Linux. Without FUSE, [NewExt4] and
// [NewLogged] provide power losses only.
//
// Every call is passed to a directory of a real file system immediately. For each write,
// truncation or name change that is not yet durable, the replaced data is saved. A sync discards
// the saved data, and a power loss restores some of it. The real file system is never synced.
//
// The kernel's page cache stays in use, in write-through mode. Files can therefore be mapped, and
// the kernel turns fsync, fdatasync, O_SYNC, O_DSYNC and msync into one kind of request. The kernel
// does not forward sync(2) and syncfs(2), so a watcher process detects those.
//
// Keeping extra data cannot cause a false alarm, so everything else is durable immediately:
// owners, modes, times, and a punched hole or a very large truncation together with the writes before it.
//
// Extended attributes share the journal of names, as in ext4. An fsync of their file always makes them durable.
// An fdatasync does so only if it commits that journal, for a new size or new blocks.
package faultfs
