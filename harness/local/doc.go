// Package local implements the local world, in which nodes are real processes in Linux namespaces.
//
// It has the faults of the docker world, but needs no container engine and links no engine's client
// library. It requires Linux 5.12, and root or user namespaces. Importing the package makes
// --world local available to every [node.System]:
//
//	import _ "github.com/assay-chaos/assay/harness/local"
//
// Images are made of files, such as the result of [GoBinary]. A [node.Image.Ref] is exported from an
// engine, which works only if the program also imports harness/docker.
//
// A child process supervises the nodes, and the kernel removes them when the harness exits. Clients
// reach the nodes through ports of 127.0.0.1. The namespaces do not contain a hostile program.
//
// docs/reference/worlds.md lists the requirements of each fault, and
// [github.com/assay-chaos/assay/harness/internal/realworld] describes their mechanisms and limits.
// When built for wasip1, [Start] only serves the clients of a cluster that another process runs.
//
// The agents are the running program if it was built with CGO_ENABLED=0, and are otherwise built with
// the go command. Unpacked archives and images are cached in assay/archives and assay/images in the
// user's cache directory. A file is read again only if its size or times have changed.
package local
