package instrument

import (
	"regexp"
	"time"
)

// Calls reports the nodes' calls of selected functions, including inlined calls, unless the compiler
// left no instruction of the call. Functions of the standard library and of the client program cannot be
// selected. Reporting does not change the run.
type Calls struct {
	// Pattern selects the functions whose name it matches; see [Block]. program.Start returns an error if
	// there is none.
	Pattern *regexp.Regexp
	// Take receives the calls of each node in order. Calls of different nodes may arrive out of order,
	// and the last ones arrive when the world is closed.
	Take func(Call)
	// Lost, if not nil, receives the number of calls that Take has missed. That happens after about
	// 4,000 calls without a system call, or a million calls before the history's clock starts.
	Lost func(node int, at time.Duration, calls int)
}

// Call is one call of a function.
type Call struct {
	Node int
	// At is on the history's clock, and negative while the nodes start.
	At time.Duration
	// Function, File and Line are the function's declaration.
	Function, File string
	Line           int
	// Inlined reports that the compiler inlined this call.
	Inlined bool
	// Caller, CallerFile and CallerLine are the call site. They are empty if the compiler generated it,
	// as it does for go and defer statements.
	Caller, CallerFile string
	CallerLine         int
}
