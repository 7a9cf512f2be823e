// Package page writes self-contained HTML pages. [Page] shows a run, [ExplorePage] adds a movable time
// window, and [CompareRuns] shows two runs side by side.
//
// # The first screen
//
// A run's page begins with the verdict, whether it was expected, the command that repeats the run, the contents,
// and the most serious counterexample beside its faults. Those faults are selected by time and node, so the page
// does not call them the cause. Claims that one anomaly breaks share a section. A section shows one picture: the
// cycle of transactions, or else the messages, or else the operations. Other views are folded.
//
// # The message diagram
//
// A simulated run that breaks a claim is repeated with tracing, and its page shows a space-time
// diagram with one line per node. The diagram has the messages that the numbered operations caused,
// and any other message that changed a node's value. A dot marks a change of a node's value. A ring
// marks a node that kept its value because the incoming one was older.
//
// The version follows an @, and is a counter or a clock reading. Siblings have a version vector:
// @n0:7 n2:4 includes node 0's writes up to number 7 and node 2's up to number 4, and n2:3.4 is
// write 4 since node 2's third start. A put replaces the values that its client had read, and keeps
// all others.
//
// In the program world a message is an HTTP request or response, a gRPC call, or a number of bytes
// of another protocol over TCP, or a datagram. The nodes' values are unknown. The diagram also has the
// file writes that the operations caused, and the Go stack of each message, write and sync of a node. A
// program that hands its messages to another goroutine, as HTTP and gRPC clients do, shows the stack of
// that goroutine.
//
// # Faults before a violation
//
// A failure report lists the faults in force during the violation, and the last earlier fault on
// each node involved. If that fault affected links, the last fault on the node itself is also
// listed. The nodes involved depend on the claim:
//
//   - converges, no-lost-write: the replicas that lack the key's newest value. The first fault that
//     could have affected the write there is also listed.
//   - recovers, no-crash: the node that did not serve, or that crashed.
//   - all others: the nodes that received or served the operations.
//
// # Other sections
//
// Client errors that differ only in addresses, numbers or identifiers form one group, but status
// and error codes keep groups apart. The page shows ten groups, and the summary three.
//
// In the sim world, replica divergence is sampled 200 times during the load without affecting the
// run. In containers it is sampled only after the clients stop.
//
// Each power fault records the 50 files that lost the most bytes, and whether a creation, rename or
// removal was undone. The page lists ten per fault, the summary the three largest of the run, and
// account.json all of them under planned[].lost.
package page
