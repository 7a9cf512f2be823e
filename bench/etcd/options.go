package main

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/version"

	"github.com/assay-chaos/assay/harness"
	subjects "github.com/assay-chaos/assay/subject"
)

const releases = "a 3.5, 3.6 or 3.7 version of " + module + ", such as v3.5.21"

// option is a flag of the server, or a parameter of the clients.
type option struct {
	name, doc string
	values    []string // for hunts
	check     func(value string) error
	// client means that the option is no flag of the server.
	client bool
	// experimental means that the flag has the prefix "experimental-" in 3.5.
	experimental bool
	// since is the first patch release of 3.5 that has the flag.
	since int
}

var options = []option{
	{name: "snapshot-count", doc: "applied entries between two snapshots", values: []string{"10", "100"}, check: atLeast(1)},
	{name: "snapshot-catchup-entries", doc: "entries kept after a snapshot; a member that lags further is sent the database (3.5.14 and later)", values: []string{"1", "10"}, check: atLeast(1), experimental: true, since: 14},
	{name: "compaction-batch-limit", doc: "revisions that a compaction deletes in one batch", values: []string{"1", "10"}, check: atLeast(1), experimental: true},
	{name: "compaction-sleep-interval", doc: "pause between the batches of a compaction (3.5.16 and later)", values: []string{"1ms", "100ms"}, check: duration, experimental: true, since: 16},
	{name: "backend-batch-interval", doc: "longest time between two commits of the database", values: []string{"10ms", "5s", "1m"}, check: duration},
	{name: "backend-batch-limit", doc: "changes after which the database is committed", values: []string{"1", "10"}, check: atLeast(1)},
	{name: "watch-progress-notify-interval", doc: "time between the progress notifications of an idle watch", values: []string{"10ms", "100ms"}, check: duration, experimental: true},
	{name: "corrupt-check-time", doc: "time between the leader's comparisons of the members' hashes", values: []string{"1s"}, check: duration, experimental: true},
	{name: "heartbeat-interval", doc: "milliseconds between heartbeats", values: []string{"20", "50"}, check: atLeast(1)},
	{name: "election-timeout", doc: "milliseconds without a heartbeat before an election; at least five heartbeats", values: []string{"500", "2000"}, check: atLeast(1)},
	{name: "pre-vote", doc: "whether a candidate polls the members before it starts an election", values: []string{"false"}, check: oneOf("true", "false")},
	{name: "strict-reconfig-check", doc: "whether a membership change waits until the members have been connected for 5 s (default false)", check: oneOf("true", "false")},
	{name: "max-request-bytes", doc: "size of the largest request (default 1.5 MiB)", values: []string{"16777216"}, check: atLeast(1)},
	{name: "quota-backend-bytes", doc: "size of the database at which writes are refused (default 64 MiB, plus 3 times a given max-request-bytes)", check: atLeast(1)},
	{name: "log-level", doc: "debug, info (the default), warn or error", check: oneOf("debug", "info", "warn", "error")},

	{name: "value-size", doc: "bytes to which clients pad each value", values: []string{"600", "5000", "20000", subjects.PerOperation}, check: atLeast(0), client: true},
	{name: "txn-reads", doc: "what a transaction reads: latest (the default), snapshot, or repeated to read the snapshot again in the commit", values: []string{snapshot, repeated, subjects.PerOperation}, check: oneOf(latest, snapshot, repeated), client: true},
	{name: "watch-prev-kv", doc: "whether a watch asks for the previous value with each event (default false)", values: []string{"true", subjects.PerOperation}, check: oneOf("true", "false"), client: true},
	{name: "compact-keep", doc: "revisions before the current one that the action compact keeps (default 0)", values: []string{"20"}, check: atLeast(0), client: true},
}

// defaults returns the options that differ from etcd's own defaults.
func (s System) defaults() map[string]string {
	// etcd maps the quota, rounded up to a power of two, and a defragmentation maps it twice more.
	quota := 64<<20 + 3*int64(s.number("max-request-bytes", 0))
	return map[string]string{
		"quota-backend-bytes":   strconv.FormatInt(quota, 10), // otherwise 10 GB of memory are mapped
		"strict-reconfig-check": "false",                      // otherwise no membership change overlaps a fault
	}
}

// MaxValueSize implements harness.SizeLimited. The limit of a request includes its key and its header.
func (s System) MaxValueSize() int { return s.number("max-request-bytes", 1536<<10) - 256 }

// declared returns the options as a subject lists them.
func declared() (all []subjects.Option) {
	for _, o := range options {
		all = append(all, subjects.Option{Name: o.name, Doc: o.doc, Values: o.values})
	}
	return all
}

// Configure implements subject.Configurable.
func (s System) Configure(c subjects.Configuration) (harness.System, error) {
	if c.Release != "" {
		s.Release = "v" + strings.TrimPrefix(c.Release, "v")
	}
	minor, patch := s.numbers()
	if minor == 0 {
		return nil, fmt.Errorf("the release %s is not supported: give %s", c.Release, releases)
	}
	s.Options = merged(s.Options, c.Options)
	for _, o := range options {
		value, set := s.Options[o.name]
		if !set {
			continue
		}
		if err := o.check(value); err != nil {
			return nil, fmt.Errorf("the option %s is %q: %w", o.name, value, err)
		}
		if minor == 5 && patch < o.since {
			return nil, fmt.Errorf("etcd %s has no option %s: omit it, or use v3.5.%d or later", s.Release, o.name, o.since)
		}
	}
	if heartbeat, election := s.number("heartbeat-interval", 100), s.number("election-timeout", 1000); election < 5*heartbeat {
		return nil, fmt.Errorf("an election-timeout of %d ms is too short for a heartbeat-interval of %d ms: use at least %d", election, heartbeat, 5*heartbeat)
	}
	return s, nil
}

// moduleRelease is the release that go.mod requires.
var moduleRelease = "v" + version.Version

var releasePattern = regexp.MustCompile(`^v3\.([567])\.(\d{1,3})(-[a-z]+\.\d+)?$`)

// numbers returns the minor and patch numbers of the release, or zeros if it is not supported.
func (s System) numbers() (minor, patch int) {
	release := s.Release
	if release == "" {
		release = moduleRelease
	}
	if m := releasePattern.FindStringSubmatch(release); m != nil {
		minor, _ = strconv.Atoi(m[1])
		patch, _ = strconv.Atoi(m[2])
	}
	return minor, patch
}

// flags returns the server's options as the release spells them.
func (s System) flags() (flags []string) {
	minor, _ := s.numbers()
	values := merged(s.defaults(), s.Options)
	for _, o := range options {
		value, set := values[o.name]
		switch {
		case !set || o.client:
		case o.experimental && minor == 5:
			flags = append(flags, "--experimental-"+o.name+"="+value)
		default:
			flags = append(flags, "--"+o.name+"="+value)
		}
	}
	return flags
}

// number returns the value of a numeric option, or a default if it is not set.
func (s System) number(name string, unset int) int {
	if n, err := strconv.Atoi(s.Options[name]); err == nil {
		return n
	}
	return unset
}

func merged(base, over map[string]string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, base)
	maps.Copy(all, over)
	return all
}

func atLeast(least int) func(string) error {
	return func(value string) error {
		// etcd would read a leading zero as octal.
		if n, err := strconv.ParseInt(value, 10, 32); err != nil || int(n) < least || fmt.Sprint(n) != value {
			return fmt.Errorf("use a whole number from %d to 2147483647, without leading zeros", least)
		}
		return nil
	}
}

func duration(value string) error {
	if d, err := time.ParseDuration(value); err != nil || d <= 0 {
		return errors.New("use a positive duration, such as 100ms")
	}
	return nil
}

func oneOf(values ...string) func(string) error {
	return func(value string) error {
		if !slices.Contains(values, value) {
			return fmt.Errorf("use one of %s", strings.Join(values, ", "))
		}
		return nil
	}
}
