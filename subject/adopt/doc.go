// Package adopt tests containers that a Go test has started itself, typically with testcontainers-go.
//
//	store := adopt.Subject(t, adopt.Config{Driver: redis.Driver{}}, container)
//	assay.Test(t, store, "register", assay.Nemesis("kill,pause"))
//
// The containers need no preparation, and the test needs no build tag. They get the faults of the docker world,
// except for power losses, disk faults, zones and membership changes. A fault that their configuration rules out is
// omitted from the defaults, and rejected with the reason if the test names it. See docs/how-to/testcontainers.md.
//
// # Runs
//
// Runs take turns, even across processes. Each prefixes its keys with "assay-" and a random ID, and leaves them in
// the store. Afterwards the containers are running and free of faults, also if the test process was killed.
//
// # Differences from containers that assay starts
//
//   - A restart keeps the container's IP address, and usually changes its mapped ports. It does not run the
//     container's lifecycle hooks. The address can change if an unrelated container has taken it, which ends the
//     run, or if the test process was killed while a lower address was free.
//   - Containers are killed one after another. A tmpfs at /tmp, /var/tmp, /run or /dev/shm is assumed to hold no data.
//   - Partitions need the kernel option NF_TABLES_BRIDGE, and link faults need Linux 5.12. TCP can take several
//     seconds to resume after a partition.
//   - The links to a restarted container are unimpaired until its new agent runs. Restarts are slower, so a link fault
//     that begins while all nodes are down may affect nothing, which leaves the run undecided.
//   - After a clock fault, reading the clock costs a process a system call until it restarts.
package adopt
