// Package namespaces is the runtime of the local world. It runs containers as the children of a
// supervisor process, without an engine.
package namespaces
