// Package enter starts a program in a root directory of its own.
//
// Go can run no code between fork and exec. So the running program is started once more, and
// this package's init function prepares the process and replaces it. The package imports little,
// so that this happens before most others are initialized.
//
// The user namespace of an unprivileged supervisor has only root. A program with another user starts in
// a nested namespace that maps only that user, who therefore owns every file and has no other groups.
package enter
