// Package foreign reads the notations of other tools: EDN, JSON, CSV, TSV and Jepsen's text logs.
// [Detect] distinguishes them, [Open] returns the events of a file as data, [Events] finds
// the parts of each and puts them in order, and a [Clock] gives an event its time. [InStore]
// finds the history in a directory of Jepsen.
//
// Input is untrusted: every reader bounds its memory, and reports the line of an error. Package exchange interprets the
// events.
package foreign
