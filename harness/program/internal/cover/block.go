// Package cover selects the code of a program that is counted, and maps the counters to its source.
package cover

// Block is the code of one function within one basic block. See program.Block for its fields.
type Block struct {
	Function, Package, File string
	Line, EndLine           int
	Entry                   bool
}
