// Package designs runs the default test on Raft, ring, primary-backup and multi-master stores with switchable bugs.
// It also checks that the actions, options and log lines that a subject declares are exercised or reported.
package designs
