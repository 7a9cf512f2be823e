// Package promises makes the reference store promise each claim that is broken in the reference matrix, and checks
// that every front end fails.
package promises
