package harness

// Ending describes how a process exited after it was asked to stop.
type Ending struct {
	How string // as in "exited with status 0"
	// Signalled reports that the process handled the signal, or was ended by it.
	Signalled bool
	// Signal is the signal that was sent, such as "SIGINT". Empty means SIGTERM.
	Signal string
}
