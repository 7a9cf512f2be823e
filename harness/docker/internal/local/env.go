package local

// EnvProc is where gopsutil looks for processes, and NoProc a place without any. In a program
// that has testcontainers, the initialization reads up on every process that it sees there.
// Agents and the supervisor have no use for that, and some see all of the machine.
const EnvProc, NoProc = "HOST_PROC", "/nonexistent"
