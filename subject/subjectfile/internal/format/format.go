// Package format defines the keys of a subject file and decodes them. The comments on the fields
// are published, as the JSON Schema and as the tables of docs/reference/subject-file.md.
//
// Beside the yaml tag, a field may have these tags: enum lists its values, and short lets a scalar
// stand for a mapping with only that field.
package format

import (
	"math"
	"time"
)

// Version is the latest version of the format.
const Version = 1

// File is a whole subject file.
type File struct {
	// The version of this format. The default is 1.
	Version int `yaml:"version"`
	// One word that names the subject in reports. The default is the driver's name.
	Name string `yaml:"name"`
	// A description in one line.
	Doc string `yaml:"doc"`
	// A compose file whose services become roles. An entry under roles with the same name overrides
	// fields of the service, and null omits it.
	Compose Compose `yaml:"compose"`

	System `yaml:",inline"`

	// The variables that a run can set with --with NAME=VALUE, by name.
	Options Named[Option] `yaml:"options"`
	// What --release accepts, for the help. With this key, that flag sets the variable release, which
	// is empty unless vars gives a default.
	Releases string `yaml:"releases"`

	// The configurations to test, the weakest first; the last is the default. Each overrides the keys
	// above, except for version, name, doc, compose, options and releases.
	Settings Named[System] `yaml:"settings"`
}

// Option is a variable that a run can set.
type Option struct {
	// A description in one line.
	Doc string `yaml:"doc" short:"true"`
	// The values that a hunt tries besides the default. They must not weaken a promise.
	Values []string `yaml:"values"`
}

// Compose names a compose file.
type Compose struct {
	// The compose file.
	File string `yaml:"file" short:"true"`
	// The services to use, with those that they depend on. The default is all active services.
	Services []string `yaml:"services"`

	Line int `yaml:"-" json:"-"`
}

// System is the part of a file that a setting can override.
type System struct {
	// How clients talk to the system: a driver's name, or a mapping from that name to its options.
	Driver Driver `yaml:"driver"`
	// Values for templates. A variable x is used as {{x}}.
	Vars map[string]Var `yaml:"vars"`
	// The default n, r and w of a quorum store.
	Quorums *Quorums `yaml:"quorums" json:"-"`
	// The groups of nodes, by name. Nodes are numbered from 0 in this order.
	Roles Named[Role] `yaml:"roles"`
	// Steps that run once, when all nodes are ready and before the driver creates its schema. By
	// default they run on the first node that serves clients.
	Setup []Step `yaml:"setup"`
	// Operator actions by name, for the fault action:NAME.
	Actions Named[Action] `yaml:"actions"`
	// How nodes join and leave, for the faults join, leave and replace.
	Membership *Membership `yaml:"membership" json:",omitempty"`
	// States that faults can target, by name. A node is in a state if the step's output matches expect.
	States Named[Step] `yaml:"states"`
	// How to ask a node for the leader, so that faults can target it. The default is the driver's way.
	Leader *Leader `yaml:"leader" json:",omitempty"`

	// The claims that must hold. The default is linearizable, no-lost-write, converges, recovers and
	// strict-serializable, as far as the driver can check them.
	Promises []Promise `yaml:"promises"`
	// Claims that people assume but that are not promised. Runs check them too, and report a violation
	// as expected.
	Claimed []string `yaml:"claimed"`
	// Regular expressions that no line of a node's output may match. Every run then checks the claim
	// no-forbidden-log.
	LogNever []string `yaml:"log-never" json:",omitempty"`
	// Regular expressions that some run should log. Reports name those that never appeared; the verdict
	// does not change.
	LogExpect []string `yaml:"log-expect" json:",omitempty"`
	// Facts on which the nodes must agree throughout a run, by name. Every run then checks the claim
	// invariants.
	Invariants Named[Invariant] `yaml:"invariants" json:",omitempty"`
	// What people claim of this configuration, for reports.
	Says string `yaml:"says"`
	// The source of that claim, such as a URL.
	Source string `yaml:"source"`
	// The default workload. The default is the driver's.
	Workload string `yaml:"workload"`
	// The default of --rate in every command: operations per second in total.
	Rate float64 `yaml:"rate" json:"-"`
	// The default of --duration: the length of a run.
	Duration time.Duration `yaml:"duration" json:"-"`
	// The default of --op-timeout: how long a client waits for an operation.
	OpTimeout time.Duration `yaml:"op-timeout" json:"-"`
	// The default of --nemesis: the faults to inject, and those that a hunt chooses from.
	Nemesis []string `yaml:"nemesis" json:"-"`
	// The default of --zones: zones and their round-trip times, such as [east, west, rtt=40ms].
	Zones []string `yaml:"zones" json:"-"`
	// Faults that do not apply, such as clock for a system that never reads the time.
	NotApplicable []string `yaml:"not-applicable"`
	// How many faulty nodes the system tolerates: a number, or minority. The fault limit survivable
	// needs it.
	Survives string `yaml:"survives"`
	// Whether a compare-and-set may fail although the key has the expected value.
	SpuriousCAS bool `yaml:"spurious-cas"`
	// The size in bytes of the largest value that the system accepts, as a number or a template. With
	// --large-values, and in some runs of a test, a few writes are padded with spaces to approach it.
	MaxValueSize string `yaml:"max-value-size" json:"-"`
	// Whether values keep bytes that are not UTF-8. Some runs of a test then write such values.
	BinaryValues bool `yaml:"binary-values" json:"-"`
	// Whether a node refuses writes after a disk error until it is restarted. assay then restarts it when
	// the disk is healed.
	RestartAfterDiskError bool `yaml:"restart-after-disk-error" json:"-"`
	// Files at whose operations no fault crashes a node, such as a lock file that must not be empty. Each
	// is a pattern for the end of a path, such as server.pid or locks/*.
	NotSites []string `yaml:"not-sites" json:"-"`
	// How long after the last fault every node must serve again. The default is 1m.
	RecoverWithin time.Duration `yaml:"recover-within"`
	// Whether a faulty leader is replaced. The default is true, unless the driver knows otherwise.
	Failover *bool `yaml:"failover" json:"-"`
	// How long a node may take to become ready. The default is 5m.
	StartTimeout time.Duration `yaml:"start-timeout"`
}

// Quorums are the defaults of N, R and W.
type Quorums struct {
	// The number of replicas of a key, for {{n}}. By default every node holds every key.
	N string `yaml:"n"`
	// The read quorum, for {{r}}: a number, one, quorum or all. The default is quorum, a majority of n.
	R string `yaml:"r"`
	// The write quorum, for {{w}}: a number, one, quorum or all. The default is quorum.
	W string `yaml:"w"`
	// The store's own names for r and w, which are then the only choices.
	Levels Named[Level] `yaml:"levels"`

	Line int `yaml:"-" json:"-"`
}

// Level is a consistency level.
type Level struct {
	// How many replicas it waits for: a number, quorum, all, or a formula such as (n + 1) / 2.
	Replicas string `yaml:"replicas" short:"true"`
	// The value of {{r_level}} or {{w_level}}. The default is the level's name.
	Send *Var `yaml:"send"`
	// Restricts the level to read or write.
	Only string `yaml:"only"`
}

// Role is a group of nodes.
type Role struct {
	// The number of nodes. The default is 1.
	Count *int `yaml:"count"`
	// Whether the role grows or shrinks with --nodes and in hunts of the program world. At most one role can scale.
	Scales bool `yaml:"scales"`
	// Whether the nodes hold data and serve clients. The default is true.
	Clients *bool `yaml:"clients"`
	// Whether the role is a command that runs to completion while the cluster starts, and has no nodes.
	Job bool `yaml:"job" json:",omitempty"`
	// Whether a job that fails is repeated, until start-timeout.
	Retry bool `yaml:"retry" json:",omitempty"`
	// The image to run: a reference such as postgres:15, or a mapping.
	Image Image `yaml:"image"`
	// A Go main package to run in place of an image: a directory, an import path, or PACKAGE@VERSION.
	Go Go `yaml:"go"`
	// An entry point that replaces the image's.
	Entrypoint Words `yaml:"entrypoint"`
	// The program and its arguments. After an entry point, and for a Go package, only the arguments.
	Command Words `yaml:"command"`
	// A command that prepares the empty data directory before a node's first start, such as initdb.
	Init Words `yaml:"init"`
	// Environment variables.
	Env map[string]string `yaml:"env"`
	// Files to add, by absolute path: the content, or a mapping.
	Files map[string]Content `yaml:"files"`
	// The TCP ports that clients and steps use; clients use the first. The default is the driver's port.
	Ports []int `yaml:"ports"`
	// The data directory, or a list of them. They survive restarts, and power and disk faults act on them.
	Data []string `yaml:"data"`
	// Paths or patterns outside data whose loss would not matter. Other persistent files that a node
	// writes there make a run with power faults unknown.
	NotData []string `yaml:"not-data"`
	// The user, as a name or UID[:GID]. The default is the image's.
	User string `yaml:"user"`
	// The working directory. The default is the image's.
	WorkDir string `yaml:"workdir"`
	// The host name of the role's only node. The role's name still resolves.
	Hostname string `yaml:"hostname"`
	// Further names that resolve to the role's nodes. In a name, {number} counts those nodes from 1.
	Aliases []string `yaml:"aliases"`
	// The signal that asks a node to shut down. The default is the image's, or SIGTERM.
	StopSignal string `yaml:"stop-signal"`
	// Roles that must be ready, and jobs that must have succeeded, before this one first starts.
	After []Dependency `yaml:"after"`
	// Whether each node first starts only when the previous one is ready.
	Sequential bool `yaml:"sequential"`
	// Whether the first node starts alone, and the others one after another once it leads.
	Bootstrap bool `yaml:"bootstrap" json:",omitempty"`
	// Steps that must succeed for a node to be ready. Nodes that serve clients must also pass the
	// driver's check. Others must by default accept a connection on their first port.
	Ready []Step `yaml:"ready"`
	// Other ways to start a node, by name. The variant first is used for the first start, and the
	// others by the step start.
	Variants map[string]Variant `yaml:"variants"`
	// The next version, to which the fault upgrade switches the nodes.
	Upgrade *Upgrade `yaml:"upgrade"`
	// The size of /dev/shm, such as 256MB. The default is 64MB.
	ShmSize Size `yaml:"shm-size"`
	// Resource limits by name, such as nofile: a number, SOFT:HARD, or -1 for no limit.
	Ulimits map[string]string `yaml:"ulimits"`
	// Linux capabilities to add, such as IPC_LOCK.
	Capabilities []string `yaml:"capabilities"`
	// Devices of the host that the node may use.
	Devices []string `yaml:"devices"`
	// A limit on CPU time, in cores.
	CPUs float64 `yaml:"cpus"`
	// A limit on memory, such as 1GB.
	Memory Size `yaml:"memory"`
}

// Dependency is a role that another one waits for.
type Dependency struct {
	// The role or job.
	Role string `yaml:"role" short:"true"`
	// How long to wait. The default is ready; healthy omits the driver's check if the role has ready steps.
	Until string `yaml:"until" enum:"started,healthy,ready"`
}

// Image says where an image comes from. A setting replaces it as a whole.
type Image struct {
	// An image that the engine has or can pull.
	Ref string `yaml:"ref" short:"true"`
	// The platform of ref, such as linux/amd64.
	Platform string `yaml:"platform"`
	// Programs installed on this machine, as names, paths or globs. Their libraries are included.
	Programs []string `yaml:"programs"`
	// Further files and directories of this machine to include with programs or packages.
	Paths []string `yaml:"paths"`
	// Installed Debian packages to include with their dependencies. With programs: the packages to take only
	// those and the paths from. In a name, * stands for a number.
	Packages []string `yaml:"packages" json:",omitempty"`
	// The version of those packages, such as 7.0 or {{release}}. The default is what is installed.
	Version string `yaml:"version" json:",omitempty"`
	// A directory that holds a root file system.
	Dir string `yaml:"dir"`
	// A tar file of a root file system, the output of docker save, or an OCI layout.
	Archive string `yaml:"archive"`
	// A Dockerfile, which the engine builds.
	Dockerfile string `yaml:"dockerfile"`
	// The build context. The default is the Dockerfile's directory.
	Context string `yaml:"context"`
	// Build arguments.
	Args map[string]string `yaml:"args"`
}

// Go is a Go program. A setting replaces it as a whole.
type Go struct {
	// The main package: a directory, an import path, or PACKAGE@VERSION.
	Package string `yaml:"package" short:"true"`
	// A directory of the module in which an import path is resolved. The default is that of this file.
	Dir string `yaml:"dir"`
	// Build tags.
	Tags []string `yaml:"tags"`
	// Further flags of go build.
	Flags []string `yaml:"flags"`
	// Versions of dependencies in place of those in go.mod, each as MODULE@VERSION.
	Versions []string `yaml:"versions"`
	// Changes to modules that do not build for the simulator. Other worlds ignore them.
	Fixes []Fix `yaml:"fixes"`
}

// Fix changes which files of a module are built. Files are named by their paths in the module.
type Fix struct {
	// A prefix of the module's PATH@VERSION.
	Module string `yaml:"module"`
	// Files to build despite their build constraints.
	Build []string `yaml:"build"`
	// Files to omit.
	Skip []string `yaml:"skip"`
	// Further files, with their content.
	Add map[string]string `yaml:"add"`
}

// Content is a file to add to a node.
type Content struct {
	// The content, which is a template.
	Text string `yaml:"text" short:"true"`
	// A local file or directory to copy instead.
	From string `yaml:"from"`
	// Expand templates in the copied files.
	Template bool `yaml:"template"`
	// The permissions in octal. The default is 755 for programs and scripts, and otherwise 644.
	Mode string `yaml:"mode"`
	// The owner, as UID[:GID]. The default is root.
	Owner string `yaml:"owner"`
	// Make a symbolic link to this target instead.
	Link string `yaml:"link"`
	// Make an empty directory instead.
	Directory bool `yaml:"directory"`
	// Keep the copied files, such as private keys, out of run directories.
	Private bool `yaml:"private"`
}

// Variant is another way to start a node.
type Variant struct {
	// An entry point that replaces the role's.
	Entrypoint Words `yaml:"entrypoint"`
	// A command that replaces the role's.
	Command Words `yaml:"command"`
	// Arguments to add to the command.
	Args Words `yaml:"args"`
	// Environment variables to add.
	Env map[string]string `yaml:"env"`
}

// Upgrade is the next version of a role.
type Upgrade struct {
	// The next version's image.
	Image Image `yaml:"image"`
	// The next version's Go package.
	Go Go `yaml:"go"`

	Variant `yaml:",inline"`
}

// Step is one check or change.
type Step struct {
	// A request for the driver to send: an SQL statement, a Redis command, or an HTTP request.
	Query string `yaml:"query" short:"true"`
	// A command to run inside the node. It must exit with status 0.
	Run Words `yaml:"run"`
	// An HTTP request as METHOD /PATH [BODY]. It must return a status of 2xx.
	HTTP string `yaml:"http"`
	// The port for http; the default is the role's first. By itself: the port accepts a connection.
	Port int `yaml:"port"`
	// In an action: stop the node.
	Stop bool `yaml:"stop"`
	// In an action: start the stopped node with this variant, or with none if the value is normal.
	Start string `yaml:"start"`
	// A regular expression that the output must match.
	Expect string `yaml:"expect"`
	// Repeat the step until it succeeds. By itself: wait until the node is ready.
	Wait bool `yaml:"wait"`
	// Where the step runs, one node after another: a role, a host name, a node such as n0, all, or
	// others.
	On string `yaml:"on"`
	// In an action: the node whose output is the highest number becomes the target of the later steps.
	PickHighest bool `yaml:"pick-highest"`

	Line int `yaml:"-" json:"-"`
}

// Leader is the check that finds the leader. A setting replaces it as a whole.
type Leader struct {
	// A request for the driver to send.
	Query string `yaml:"query" short:"true"`
	// A command to run inside the node. It must exit with status 0.
	Run Words `yaml:"run"`
	// An HTTP request as METHOD /PATH [BODY]. It must return a status of 2xx.
	HTTP string `yaml:"http"`
	// The port for http. The default is the role's first.
	Port int `yaml:"port"`
	// The JSON field that has the answer, or "." for the whole output: the leader's host name, address,
	// URL or number from 0, or true or false for whether the node itself leads.
	Field string `yaml:"field"`
	// The JSON field that has the node's own identifier, if the answer is such an identifier.
	ID string `yaml:"id"`
	// A regular expression that the answer matches only at the leader, or one whose groups named leader
	// and id capture those values.
	Expect string `yaml:"expect"`
	// The role whose nodes are asked, or all. The default is the nodes that serve clients.
	On string `yaml:"on"`

	Line int `yaml:"-" json:"-"`
}

// Membership has the steps that change the members of a cluster.
type Membership struct {
	// The step whose output has the host names or addresses of the members. With expect, a node is a member if that
	// pattern matches when it is expanded for the node.
	List Step `yaml:"list"`
	// A regular expression that the output of list matches while a change is in progress.
	Changing string `yaml:"changing"`
	// The steps that add a node. It starts before them, unless one of them is start.
	Join []Step `yaml:"join"`
	// The steps that remove a node.
	Leave []Step `yaml:"leave"`
	// The steps with which a new node replaces the node named lost. The default is leave, and then join.
	Replace []Step `yaml:"replace"`

	Line int `yaml:"-" json:"-"`
}

// Action is an operator action.
type Action struct {
	// The steps, which by default run on the action's target.
	Do []Step `yaml:"do" short:"true"`
	// A description in one line.
	Doc string `yaml:"doc"`
	// The default target: leader, follower, a role, a state, or a node such as n0. The default is any
	// one node.
	Target string `yaml:"target"`
	// Whether the action runs after every fault that stopped all nodes, without being requested.
	AfterOutage bool `yaml:"after-outage"`
	// Whether such an action waits until partitions are healed.
	NeedsPeers bool `yaml:"needs-peers"`
}

// Invariant is a set of facts, each of which must have one value on all nodes and at all times.
type Invariant struct {
	// The step that prints a node's facts: on each line a key, a tab or space, and a value.
	Facts Step `yaml:"facts"`
	// The pause between two readings of a node. The default is 250ms.
	Every time.Duration `yaml:"every"`
	// The roles whose nodes are read. The default is those that serve clients.
	Roles []string `yaml:"roles"`
}

// Promise is a claim that must hold.
type Promise struct {
	// The claim; see assay help claims.
	Claim string `yaml:"claim" short:"true"`
	// Faults under which it is not promised.
	Except []string `yaml:"except"`
	// The quorums for which it is promised, as a rule such as r + w > n.
	If *string `yaml:"if"`
	// The data types for which it is promised, such as set. By default these are all on which the claim has a meaning.
	Types []string `yaml:"types"`
	// The reason, for reports.
	Because string `yaml:"because"`

	Line int `yaml:"-" json:"-"`
}

// Words is a command: a list of arguments, or a text that is split as a shell splits it.
type Words struct {
	Text string   `json:",omitempty"`
	List []string `json:",omitempty"`
	// Literal means that Text is a block that keeps its lines (|), and Folded one that joins them (>).
	Literal, Folded bool `json:",omitempty"`
}

// Var is the value of a variable, as it was written.
type Var struct {
	Text string
	// Quoted means that it is a text, even if it looks like a number or a Boolean.
	Quoted bool `json:",omitempty"`
}

// IsZero reports whether no command was given.
func (w Words) IsZero() bool { return w.Text == "" && w.List == nil }

// NumberTemplate is a template that was given for a driver's numeric option.
type NumberTemplate struct {
	Key, Text string
	// Value is the option. It is [Unexpanded], unless a setting has replaced the template.
	Value *int
}

// Unexpanded is the value of an option that has a [NumberTemplate].
const Unexpanded = math.MinInt

// Size is a number of bytes, written with an optional binary unit.
type Size int64

// Named is a mapping whose order matters.
type Named[T any] []Entry[T]

// Entry is one element of a [Named].
type Entry[T any] struct {
	Name  string
	Value T
	Line  int `json:"-"`
}
