// Package behavior describes what the gauntlet's server does: the habits that it has, and the failure that it shows.
package behavior

import "slices"

// Variable is the environment variable from which the server reads its Behavior, as JSON.
const Variable = "GAUNTLET_BEHAVIOR"

// Behavior configures the server. The zero value is a correct server without habits.
type Behavior struct {
	Protocol Protocol `json:",omitempty"`
	Habits   []Habit  `json:",omitempty"`
	Failure  Failure  `json:",omitzero"`
}

// Has reports whether the server has a habit.
func (b Behavior) Has(h Habit) bool { return slices.Contains(b.Habits, h) }

// A Protocol is what the server speaks to its clients.
type Protocol string

// The protocols.
const (
	HTTP  Protocol = "http"
	Redis Protocol = "redis"
)

// The limits on the size of a value, in bytes.
const (
	MaxValueSize   = 16 << 10
	SmallValueSize = 100 // with the habit SmallValues
)

// A Habit is something that some correct servers do. It breaks no promise.
type Habit string

// Signals. By default the server shuts down on SIGTERM and on SIGINT.
const (
	InterruptOnly  Habit = "interrupt-only"   // handles only SIGINT, as many small Go servers do
	NoSignals      Habit = "no-signals"       // handles no signal
	IgnoresSigterm Habit = "ignores-sigterm"  // and has to be killed
	StopsOnSigquit Habit = "stops-on-sigquit" // as nginx does
)

// Stops. By default the server exits at once, with status 0.
const (
	SlowStop        Habit = "slow-stop"          // waits for its clients for longer than the grace period
	StopsWithStatus Habit = "stops-with-status"  // exits with 143, as the JVM does
	StopsByLogFatal Habit = "stops-by-log-fatal" // as log.Fatal(server.ListenAndServe()) does
)

// Starts. By default the server serves as soon as it has read its log.
const (
	SlowStart  Habit = "slow-start"  // listens only after some seconds
	Loading    Habit = "loading"     // listens, but refuses every request for a while, as Redis does
	LateLeader Habit = "late-leader" // is ready before it has a leader, as Raft stores are
)

// Connections. By default the server keeps any number of them open.
const (
	BoundedPool      Habit = "bounded-pool"       // has 20 workers, and an idle connection holds one
	RejectsExcess    Habit = "rejects-excess"     // closes connections beyond a limit, as with maxclients
	ClosesIdle       Habit = "closes-idle"        // closes a connection after a second without a request
	ClosesAfterReply Habit = "closes-after-reply" // has no keep-alive
)

// Disk errors. By default the server writes a new log, and goes on.
const (
	ExitsOnDiskError       Habit = "exits-on-disk-error"        // as etcd and PostgreSQL do
	ReadOnlyAfterDiskError Habit = "read-only-after-disk-error" // until a restart, as RocksDB does
)

// Files.
const (
	LockFile     Habit = "lock-file"    // refuses to start if its lock file is empty, as PostgreSQL does
	Preallocates Habit = "preallocates" // extends its log with zeros, as etcd does
	Compacts     Habit = "compacts"     // replaces its log with a snapshot from time to time
	AccessLog    Habit = "access-log"   // writes each request to a data file that it never syncs
)

// Values. By default the server stores any bytes, up to MaxValueSize.
const (
	SmallValues      Habit = "small-values"       // refuses more than SmallValueSize, and declares no limit
	RefusesBinary    Habit = "refuses-binary"     // accepts only UTF-8
	SavesAsText      Habit = "saves-as-text"      // serves any bytes from memory, but saves only UTF-8, as with encoding/json
	RefusesEmpty     Habit = "refuses-empty"      // requires a value
	EmptyMeansDelete Habit = "empty-means-delete" // takes an empty value for a deletion
)

// Absent keys. By default a read gets the status 404, and a delete succeeds.
const (
	AbsentIsEmpty     Habit = "absent-is-empty"      // answers a read with 200, and no value or an empty list
	AbsentIsNoContent Habit = "absent-is-no-content" // answers a read with 204
	AbsentIsError     Habit = "absent-is-error"      // answers a read with 500, and says why in the body
	DeleteNeedsKey    Habit = "delete-needs-key"     // answers a delete with 404
)

// Sets. By default a read returns a JSON array.
const (
	ListsInField Habit = "lists-in-field" // returns an object with that array
	ListsAsLines Habit = "lists-as-lines" // returns a line for each element
)

// Weaker consistency. By default the primary executes every read.
const (
	ReadsOwnCopy  Habit = "reads-own-copy" // answers a read from a replica that may lag
	SessionTokens Habit = "session-tokens" // does so too, but refuses a session that has seen more than that replica
)

// Unknown requests. With any of these habits the server has no deletes, and its subject file does not mention them.
const (
	UnknownIsRefused Habit = "unknown-is-refused" // answers with 405
	UnknownIsError   Habit = "unknown-is-error"   // answers with an internal error
	UnknownCloses    Habit = "unknown-closes"     // closes the connection
	UnknownIsIgnored Habit = "unknown-is-ignored" // reports success
	UnknownIsWrite   Habit = "unknown-is-write"   // stores the body of every request that is not a read
)

// Followers. By default they forward requests to the primary.
const (
	Redirects              Habit = "redirects"                // with 307, or with MOVED
	RedirectsWithoutScheme Habit = "redirects-without-scheme" // to //host:port/path
	RefusesAsFollower      Habit = "refuses-as-follower"      // with an error in its own words
)

// Others.
const (
	ChunkedReplies  Habit = "chunked-replies"  // sends no Content-Length
	TrailingNewline Habit = "trailing-newline" // ends each value with a line break, as fmt.Fprintln does
	IgnoresClock    Habit = "ignores-clock"    // has no task that reads the wall clock
	BacksOff        Habit = "backs-off"        // reconnects to the primary after ever longer pauses, as gRPC does
	LogsErrors      Habit = "logs-errors"      // logs "FATAL" when a connection fails, as PostgreSQL does
)
