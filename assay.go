// Package assay tests whether a replicated store keeps its promises under faults.
//
// A [Subject] describes the store: its configurations, how to start a node and connect a client, and what it promises.
// Package subject/subjectfile loads one from YAML. The examples use the reference store.
//
// # Run chaos tests
//
// [Test] runs a workload under faults. It shrinks a failure, reports it, and saves it as a regression case. In a file
// with the build tag chaos, go test -tags chaos also runs it in containers.
//
//	func TestStore(t *testing.T) {
//		assay.Test(t, sut.Subject(), "register", assay.In("abd"))
//	}
//
// [Hunt] searches for longer, and [Script] lets the test choose each operation and fault.
//
// # Run every night
//
// [Main] makes your program the assay command for your subjects. Its command nightly tries new seeds, and follows
// each failure until it is fixed.
//
//	func main() { assay.Main(sut.Subject()) }
//
//	$ go build -o kvtest . && ./kvtest nightly --for 30m
//
// # Compare N, R and W
//
// The command matrix shows which claims each choice of quorums keeps, and at what cost.
//
//	$ ./kvtest matrix --quorums 3/1/1,3/2/2 --claims no-stale-read
//
// # Worlds
//
// A subject runs in one or more worlds, depending on the interfaces that its System implements:
// harness/program.System for an unmodified Go server in the simulator, harness/docker.System for
// containers or local processes, and harness/sim.System for a simulated state machine. The
// tutorial docs/tutorials/your-server.md goes from an empty directory to a fixed bug.
//
// # Supported packages
//
// Most programs need only this package, harness and one world. The supported API consists of:
//
//   - subject, subject/subjectfile, subject/adopt and harness/cluster, which describe and test a store;
//   - harness, harness/node and harness/docker/images, for systems, nodes and images;
//   - harness/driver and its subpackages, harness/kv, harness/httpkv and harness/watch, for clients;
//   - the worlds harness/sim, harness/program with harness/program/instrument, harness/docker and harness/local;
//   - workloads, harness/gen and harness/gen/gentest, for workloads, and nemesis, for faults;
//   - checkers, checkers/model and checkers/verdict, for models and claims;
//   - harness/history and harness/history/exchange, which record, import and export histories;
//   - results, results/trial and results/experiment, which execute and read runs;
//   - store/sut, store/client, store/httpapi and store/trust, for the reference store.
//
// Other exported packages keep working, but new code should not import them. Programs written for
// a release keep compiling, with the exceptions that CHANGELOG.md lists.
package assay

import "github.com/assay-chaos/assay/subject"

// Subject describes a replicated store under test. It has these fields:
//
//	Name       string              // one word, used in commands and run directories
//	Doc        string              // a one-line description
//	Settings   []Setting           // the configurations to test, the weakest first
//	Workloads  []string            // the workloads that its clients support, the default first; nil: register
//	Deletes    bool                // its clients can delete keys
//	ExplicitDeletes bool           // no driver has merely assumed that
//	OptionalDeletes bool           // the store may lack the driver's request for that
//	Variations []subject.Variation // optional changes to a setting
//	Options    []subject.Option    // parameters that a run can set, and a hunt varies
//	Releases   string              // what --release accepts; "": there is only one release
//	Grid       string              // the setting on which a matrix compares all R and W
//	Files      map[string][]byte   // copied into every run directory
//	File, Path string              // its subject file, among Files and as the user named it
//	Secrets    []string            // removed from everything that is saved or printed
//
// See [subject.Subject] for details.
type Subject = subject.Subject

// Setting is one configuration of a [Subject]. It has these fields:
//
//	Name          string         // one word
//	Doc           string         // how it works, in a few words
//	Says, Source  string         // what people claim of it, and where
//	Workload      string         // its default workload
//	Shows         []string       // the workloads for which it is the default setting
//	Nodes         int            // its default cluster size; 0: the default of each command
//	MinNodes      int            // if not 0, a simulated hunt varies Nodes down to this size
//	System        harness.System // starts nodes and connects clients
//	Quorums       string         // its default N/R/W, such as "3/2/2", if a run can choose them
//	Levels        []subject.Level // the store's own names for R and W
//	CAS           bool           // its clients support compare-and-set
//	SpuriousCAS   bool           // a compare-and-set may fail although the value matches
//	Native        []string       // the workloads whose operations its clients implement directly
//	Types         []string       // a workload for each of its data types; a test that names none runs them all
//	SetRemovals   bool           // its native sets have removals
//	Amounts       string         // what its native counters can add: "one", "positive" or "any"
//	Unfelt        string         // the faults that do not apply to it, such as "clock"
//	Survives      func(int) int  // how many faulty nodes a cluster tolerates, such as Minority
//	Promises      []Promise      // nil: linearizable, no-lost-write, converges, recovers, strict-serializable
//	Claimed       []checkers.Claim // assumed by people but not promised; checked by default
//	Rate          float64        // its default operations per second; 0: the default of each command
//	Duration      time.Duration  // its default length of a run
//	OpTimeout     time.Duration  // its default time limit of an operation
//	Nemesis       string         // its default faults, such as "partition:leader,kill"
//	Zones         string         // its default zones, such as "east,west,rtt=40ms"
//	RecoverWithin time.Duration  // time for every node to serve again after the faults; 0: one minute
//	StartTimeout  time.Duration  // time for a node to become ready; 0: five minutes
//	NoFailover    bool           // no node replaces a faulty leader
//	RestartAfterDiskError bool   // a node refuses writes after a disk error, so runs restart it
//	BinaryValues  bool           // values keep bytes that are not UTF-8
//	LogNever      []string       // regular expressions that no log line may match
//	LogExpect     []string       // regular expressions that some run should log
//	Invariants    []harness.Invariant // conditions on the replicas' states, checked during the run
//	Unavailable   error          // why it cannot run on this machine; nil: it can
//	Configure     func(subject.Configuration) (harness.System, error) // applies quorums, --release and --with
//	Deploy        func(subject.Deployment) subject.Deployed // replaces the fields from System to Promises
//
// See [subject.Setting] for details.
type Setting = subject.Setting

// Promise is a claim that a [Setting] guarantees. It has these fields:
//
//	Claim   checkers.Claim // such as "linearizable"
//	Except  string         // the faults under which it is not promised, such as "clock,kill"
//	Because string         // the reason, in one sentence
//	If      string         // the quorums for which it is promised, such as "r + w > n"
//	Types   string         // the data types that it covers, such as "set,counter"; "": all
type Promise = subject.Promise

// Minority is the Survives function of a [Setting] that serves while a majority of its nodes is healthy.
func Minority(nodes int) int { return (nodes - 1) / 2 }
