package harness

// Ending is what became of a process that was asked to end.
type Ending struct {
	How string // as in "exited with status 0"
	// Signalled says that the process has taken the signal, or was ended by it.
	Signalled bool
	// Signal is the signal that was sent, such as "SIGINT". Empty means SIGTERM.
	Signal string
}
