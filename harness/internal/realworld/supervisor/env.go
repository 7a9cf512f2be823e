package supervisor

// EnvProc is the variable that directs gopsutil to /proc, and NoProc a value that hides all processes. The
// initialization of testcontainers reads every visible process, which wastes time in agents and the
// supervisor.
const EnvProc, NoProc = "HOST_PROC", "/nonexistent"

// RTOMax is the file that bounds the time between TCP's retransmissions, in milliseconds.
const RTOMax = "/proc/sys/net/ipv4/tcp_rto_max_ms"
