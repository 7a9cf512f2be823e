// Package trackrecord reproduces published bugs of real systems and generates the page that lists
// them. It is the command examples/track-record, whose README describes the format of a [Row].
//
// The subjects are separate modules, so the package builds each one and runs its command line, as a
// reader of the page would. It reads the JSON output and the run directories.
package trackrecord
