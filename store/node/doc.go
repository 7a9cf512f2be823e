// Package node runs the protocol core of store/replica as a real process: a
// network, a disk, a clock and clients.
// This package is outside assay's supported API.
//
//	clients ──HTTP──▶ handlers ────────────▶┌──────┐──▶ outboxes ──gRPC──▶ other nodes
//	other nodes ──gRPC──▶ peer streams ────▶│ loop │
//	clock, timer ──────────────────────────▶│ core │──▶ engine ──fsync──▶ disk
//	engine: durable up to … ───────────────▶└──────┘
//
// One goroutine, the loop, owns the core. Everything else hands it inputs
// through channels and takes outputs from it. The loop never waits for a peer
// or a client: a queue to a peer that does not take its messages drops the
// oldest, since the core sends again what still matters. So streams may block
// on the loop, and the loop blocks on nothing but local memory and the disk.
//
// A disk that fails or is full does not end the process. Clients' writes are
// refused at once and definitely (507 when it is full, 500 otherwise), peers'
// with MsgRefuse, and reads are served from what is durable. When the disk works
// again the node goes on as the same incarnation. A record that is damaged on
// the disk is the core's to repair; here it is logged and counted, see
// httpapi.Health.
//
// Around it, each in a file of its own: config.go and file.go say how a node is
// set up; limits.go bounds what others can make it hold and for how long; tls.go
// says who may talk to it, with the certificates of store/trust; metrics.go
// tells Prometheus how it does. What comes from outside and cannot be understood
// ends its connection with a line in the log.
//
// Clients use only HTTP/1, so people, tests and every language share one code path. A custom
// protocol and gRPC saved too little CPU time to justify a second one, and HTTP/2 cost more.
//
// Decisions about replication belong into the core, not here. Nothing here
// knows of being tested.
//
// # Limits
//
//   - Requests beyond max-in-flight or max-in-flight-bytes get status 429.
//   - A compare-and-set body has at most 12 MiB, a POST to /v1/local 16 MiB, and its response 32 MiB (413).
//   - Headers have at most 64 KiB and must arrive within 5 s, and the whole request within 10 s.
//   - A key has at most 64 siblings, or 2 MiB of them (409). A put that was retried at a second replica may appear
//     twice.
//   - The queue to a peer holds 4,096 messages or 32 MiB. A batch of more than 16 MiB closes the peer's stream.
//   - A membership change proceeds with up to min(R, W) - 1 members down. It is rejected if the new node does not
//     answer, or if fewer than N members would remain.
//   - A damaged file is never rewritten, so its node can no longer hand over records or help collect tombstones.
//
// Under CASPaxos, each turn of a node on a key serves all of its waiting requests. The timeout should allow two rounds
// for each replica and three for each other node, where a round is a round trip plus 5 ms. The minimum is 100 ms plus
// ten round trips.
//
// This package is part of assay's implementation. It keeps working for existing
// programs, but new code should not use it; package assay lists the supported API.
package node
