// Package nofile lowers the soft RLIMIT_NOFILE of a node's processes, and counts their calls that
// fail because of it. The kernel keeps no such count, so a small BPF program makes it (Linux 5.8).
package nofile
