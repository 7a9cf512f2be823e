package supervisor

// EnvProc is where gopsutil looks for processes, and NoProc a place without any. In a program
// that has testcontainers, the initialization reads up on every process that it sees there.
// Agents and the supervisor have no use for that, and some see all of the machine.
const EnvProc, NoProc = "HOST_PROC", "/nonexistent"

// RTOMax is the file that bounds the time between TCP's retransmissions, in milliseconds.
const RTOMax = "/proc/sys/net/ipv4/tcp_rto_max_ms"
