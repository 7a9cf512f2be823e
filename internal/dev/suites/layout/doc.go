// Package layout tests the structure of the source tree: its layers, and the alias files that moved
// packages leave behind.
package layout
