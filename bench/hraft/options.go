package main

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"golang.org/x/mod/semver"

	"github.com/assay-chaos/assay/harness"
	subjects "github.com/assay-chaos/assay/subject"
)

const (
	library = "github.com/hashicorp/raft"
	// oldestRelease is the first that reports its configuration without waiting for its main loop.
	oldestRelease = "v1.1.2"
)

// options are the server's flags of the same names.
var options = []struct {
	name, doc string
	check     func(value string) error
	values    []string
}{
	{"timeout", "heartbeat and election timeout (default 300ms)", durationFrom(10 * time.Millisecond), []string{"100ms", "1s"}},
	{"rpc-timeout", "time limit of a call between nodes (default 10s)", durationFrom(time.Millisecond), []string{"2s"}},
	{"commit-timeout", "how soon an idle leader sends its commit index (default 50ms)", durationFrom(time.Millisecond), []string{"10ms", "200ms"}},
	{"snapshot-interval", "how often the snapshot threshold is checked (default 2m)", durationFrom(5 * time.Millisecond), []string{"100ms", "1s"}},
	{"snapshot-threshold", "entries between snapshots (default 8192)", numberIn(0, 1<<30), []string{"10", "100"}},
	{"trailing-logs", "entries that remain in the log after a snapshot (default 10240)", numberIn(0, 1<<30), []string{"2", "50"}},
	{"max-append-entries", "entries in one message (default 64)", numberIn(1, 1024), []string{"1", "4", "1024"}},
	{"pre-vote", "use pre-votes, from v1.7.0 on (default true)", boolean, []string{"false"}},
	{"replica-reads", "a follower answers a read from its own replica, once that has caught up (default false)", boolean, []string{"true"}},
}

func declaredOptions() (all []subjects.Option) {
	for _, o := range options {
		all = append(all, subjects.Option{Name: o.name, Doc: o.doc, Values: o.values})
	}
	return all
}

// Configure implements subject.Configurable.
func (System) Configure(c subjects.Configuration) (harness.System, error) {
	var s System
	if c.Release != "" {
		if semver.Canonical(c.Release) != c.Release || semver.Compare(c.Release, oldestRelease) < 0 {
			return nil, fmt.Errorf("the release %s is not supported: use a full version with its v, from %s on, such as v1.7.3", c.Release, oldestRelease)
		}
		if _, set := c.Options["pre-vote"]; set && semver.Compare(c.Release, "v1.7.0") < 0 {
			return nil, fmt.Errorf("the release %s has no pre-votes: omit the option pre-vote", c.Release)
		}
		s.versions = []string{library + "@" + c.Release}
	}
	for _, o := range options {
		if value, ok := c.Options[o.name]; ok {
			if err := o.check(value); err != nil {
				return nil, fmt.Errorf("%s=%s: %w", o.name, value, err)
			}
			s.flags = append(s.flags, "-"+o.name+"="+value)
		}
	}
	return s, nil
}

func durationFrom(least time.Duration) func(string) error {
	return func(value string) error {
		if d, err := time.ParseDuration(value); err != nil || d < least {
			return fmt.Errorf("use a duration of at least %v", least)
		}
		return nil
	}
}

func numberIn(least, most int64) func(string) error {
	return func(value string) error {
		if n, err := strconv.ParseInt(value, 0, 64); err != nil || n < least || n > most {
			return fmt.Errorf("use a number from %d to %d", least, most)
		}
		return nil
	}
}

func boolean(value string) error {
	if _, err := strconv.ParseBool(value); err != nil {
		return errors.New("use true or false")
	}
	return nil
}
