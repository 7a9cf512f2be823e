// Package backend defines what a real world needs from the [Runtime] that runs its containers.
// harness/docker implements it with a container engine, and package namespaces with a child process.
// A runtime knows nothing about faults.
package backend
