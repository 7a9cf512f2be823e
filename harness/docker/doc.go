// Package docker implements the docker world, in which nodes are real containers.
//
// [Start] runs a [node.System] through testcontainers-go on any reachable engine. It needs only the
// engine's socket, and installs nothing in the node's image. Importing this package also provides the
// local world; see [Config.Local].
//
// docs/reference/worlds.md lists the requirements of each fault, and
// [github.com/assay-chaos/assay/harness/internal/realworld] describes their mechanisms and limits.
// When built for wasip1, [Start] only serves the clients of a cluster that another process runs.
//
// # Cleanup
//
// If the harness dies, the reaper removes every container, network and volume with the run's label
// within [agent.RunLease], and nothing else. The reaper starts first. It replaces the
// testcontainers reaper, which would have to be pulled and knows neither the leases nor the rules.
// If the reaper is killed too, the next start or [Cleanup] removes the leftovers of runs that have
// no live agent and are older than ten seconds. Images stay as a cache, and old ones are removed
// when a new one is built. The latest build of each Go program stays in assay/programs in the
// user's cache directory.
//
// Containers leave the network one at a time, because Docker 20.10 can otherwise deadlock
// (moby/libnetwork issue 2649). If docker info hangs anyway, restart the engine.
package docker
