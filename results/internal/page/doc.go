// Package page writes self-contained HTML pages that need no other file and no network. [Page]
// shows a run, [ExplorePage] adds a movable time window, and [CompareRuns] shows two runs side by
// side.
//
// # Faults before a violation
//
// A failure report lists the faults in force during the violation, and the last earlier fault on
// each node involved. If that fault affected links, the report also lists the last fault on the
// node itself. The nodes involved depend on the claim:
//
//   - converges, no-lost-write: the replicas that lack the key's newest value. The report also
//     lists the first fault that could have affected the write there.
//   - recovers, no-crash: the node that did not serve, or crashed.
//   - other claims: the nodes that received or served the operations.
//
// # Messages
//
// A simulated run that breaks a claim is repeated with tracing, and its page shows a space-time
// diagram. The diagram has the messages caused by the numbered operations, and other messages only
// if they changed a node's state. A dot marks a change of state, and a ring marks an older value
// that the node ignored.
//
// The version follows the @ sign: a counter, a clock time, or a version vector for siblings. @n0:7
// n2:4 covers the writes of node 0 up to number 7 and those of node 2 up to number 4, and n2:3.4 is
// write 4 since that node's third start. A put replaces the values that its client had read, and
// all others remain as siblings.
//
// In the program world a message is an HTTP request or response, a gRPC call, or a number of bytes
// of another TCP protocol. Datagrams and node state are not shown.
//
// # Other sections
//
// Client errors are grouped if they differ only in addresses, numbers or identifiers, but not if
// their status or error codes differ. The page shows ten groups and the terminal summary three.
//
// Replica divergence is sampled 200 times during a run in the sim world, which takes no virtual
// time and does not affect the run. In containers it is sampled only after the clients stop.
//
// A power fault records the 50 files that lost the most bytes, and any undone creation, rename or
// removal. The page lists ten, the summary the three largest of the run, and account.json all of
// them under planned[].lost. On ext4 the bytes are those of the pages that differ.
package page
