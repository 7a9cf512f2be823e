// Package docker implements the docker world, in which nodes are real containers.
//
// [Start] runs a [node.System] through testcontainers-go on any reachable engine. It needs only the
// engine's socket, and installs nothing in the node's image. Importing this package also provides the
// local world; see [Config.Local]. For containers that a test has started itself, see package subject/adopt.
//
// docs/reference/worlds.md lists the requirements of each fault, and
// [github.com/assay-chaos/assay/harness/internal/realworld] describes their mechanisms and limits.
// When built for wasip1, [Start] only serves the clients of a cluster that another process runs.
//
// # Engines and addresses
//
// The engine is the first of these that is set, and one that was selected explicitly must respond:
//
//   - DOCKER_HOST, or tc.host in ~/.testcontainers.properties. If both are set, they must agree.
//   - DOCKER_CONTEXT, then the current context, which is exported in this process as DOCKER_HOST,
//     DOCKER_CERT_PATH and DOCKER_TLS_VERIFY.
//   - /var/run/docker.sock, then the sockets of rootless Docker, and if none exists, those of Podman.
//
// Clients use the nodes' addresses on the engine's machine, and in one of its containers, which then
// joins the run's network. Elsewhere, or with TESTCONTAINERS_HOST_OVERRIDE, they use published ports.
// The run's subnet avoids this machine's own subnets and OrbStack's 198.19.249.0/24. Images are named
// assay.invalid/agent and assay.invalid/node, which no registry can serve.
//
// Nodes log through json-file without rotation, whatever the engine's default is. Their logs are blocking, unless
// the engine has a default max-buffer-size. They then get a buffer of 1 GiB.
//
// Untested platforms rely on two fallbacks: packet filters at each node when the bridge is unavailable,
// and a probe for mount propagation. Both were tested on Docker 20.10 with the feature disabled. Docker
// contexts, SELinux labels and Podman's subnet conflicts were tested only with mocks.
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
