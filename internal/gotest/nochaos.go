//go:build !chaos

package gotest

// chaos reports whether the build tag permits containers.
const chaos = false
