package instrument

import (
	"time"
)

// Cover counts how often the nodes execute each block of their code, in all of their processes.
// The standard library and the client program are not counted. Counting does not change the run.
//
// Set Since and Until, and pass a new Cover to each run. The other fields are set when the world is
// closed.
type Cover struct {
	// Since and Until limit counting to the times t of the history's clock with Since <= t < Until.
	// A zero Since includes the start of the nodes, and a zero Until the end of the run.
	Since, Until time.Duration

	// Blocks describes the code. It is the same in all runs of the same programs, and must not be modified.
	Blocks []Block
	// Counts has the executions of each block, summed over the nodes.
	Counts []uint64
	// Nodes has the executions by node, including the spares, and then by block.
	Nodes [][]uint64
	// Path returns the absolute path of a block's source file, or "" if this computer lacks it. The first call
	// for a program runs the go command.
	Path func(block int) string
}

// Block is the code of one function within one basic block of a compiled program. A function that
// was inlined has its own blocks at each of its call sites.
type Block struct {
	Function string // as in a stack trace: go.etcd.io/raft/v3.(*raft).becomeLeader
	Package  string // the import path, or "main"
	File     string // as in a stack trace of a program that was built with -trimpath
	Line     int    // the first line that the program's line table has for the block
	EndLine  int    // the last one
	Entry    bool   // each execution is one call of Function
}
