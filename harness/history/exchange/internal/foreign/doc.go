// Package foreign reads the notations of other tools: EDN, JSON, CSV, TSV and Jepsen's text logs.
// [Detect] distinguishes them, [Open] returns the events of a file as data, [Events] finds
// the parts of each and puts them in order, and a [Clock] gives an event its time. [InStore]
// finds the history in a directory of Jepsen.
//
// Input is hostile: every reader bounds what it holds, and names the line of an error. What
// an operation is, and what a history, is known to exchange.
package foreign
