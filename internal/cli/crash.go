package cli

import "runtime/debug"

// crashLoudly makes a panic or a fatal runtime error, such as running out of memory, end the process with a
// signal. Go would otherwise exit with status 2, which means an unknown verdict. A fatal error cannot be
// recovered.
func crashLoudly() {
	noCore()
	debug.SetTraceback("crash")
}
