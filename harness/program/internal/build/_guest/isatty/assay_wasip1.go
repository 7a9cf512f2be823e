package isatty

// A simulated machine has no terminal.

func IsTerminal(uintptr) bool       { return false }
func IsCygwinTerminal(uintptr) bool { return false }
