package main

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/assay-chaos/assay/harness"
	subjects "github.com/assay-chaos/assay/subject"
)

// An option is a parameter of --with, and the function that applies its value.
type option struct {
	subjects.Option
	set func(s *System, value string) error
}

var options = []option{
	{
		subjects.Option{Name: "replicas", Doc: "how many of the first nodes hold the stream (default: all, up to 5)"},
		func(s *System, v string) error { return setNumber(&s.replicas, v, 1, maxReplicas) },
	},
	{
		subjects.Option{Name: "history", Doc: "how many values the bucket keeps for a key (default 1)", Values: []string{"2", "64"}},
		func(s *System, v string) error { return setNumber(&s.history, v, 1, jetstream.KeyValueMaxHistory) },
	},
	{
		subjects.Option{Name: "padding", Doc: "extra bytes in each message, which fill blocks and Raft logs sooner", Values: []string{"1000", "16000", "60000", subjects.PerOperation}},
		func(s *System, v string) error { return setNumber(&s.padding, v, 0, maxPadding) },
	},
	{
		subjects.Option{Name: "compression", Doc: "compression of full blocks: none (default) or s2", Values: []string{"s2"}},
		func(s *System, v string) error { return setWord(&s.compression, v, "none", "s2") },
	},
	{
		subjects.Option{Name: "cipher", Doc: "encryption of the files: chacha or aes (default: none)", Values: []string{"chacha", "aes"}},
		func(s *System, v string) error { return setWord(&s.cipher, v, "chacha", "aes") },
	},
	{
		subjects.Option{Name: "ping-interval", Doc: "how often a server checks its connections (default 2m; at most 30s for routes)", Values: []string{"1s", "5s"}},
		func(s *System, v string) error { return setDuration(&s.pingInterval, v) },
	},
	{
		subjects.Option{Name: "sync-interval", Doc: "how often the setting default syncs its files (default 2m)"},
		func(s *System, v string) error {
			if s.SyncAlways {
				return errors.New("this setting syncs every write: use --setting default")
			}
			return setDuration(&s.syncInterval, v)
		},
	},
	{
		subjects.Option{Name: "log-level", Doc: "info (default), or debug, which includes the decisions of Raft"},
		func(s *System, v string) error { return setWord(&s.logLevel, v, "info", "debug") },
	},
}

func declaredOptions() (all []subjects.Option) {
	for _, o := range options {
		all = append(all, o.Option)
	}
	return all
}

var releaseSyntax = regexp.MustCompile(`^v2\.\d+\.\d+(-.+)?$`)

// Configure applies --release and --with.
func (s System) Configure(c subjects.Configuration) (harness.System, error) {
	if c.Release != "" {
		if s.release = "v" + strings.TrimPrefix(c.Release, "v"); !releaseSyntax.MatchString(s.release) {
			return nil, fmt.Errorf("--release %s is not a version of %s: use one such as %s", c.Release, module, defaultRelease)
		}
	}
	for _, o := range options {
		if value, ok := c.Options[o.Name]; ok {
			if err := o.set(&s, value); err != nil {
				return nil, fmt.Errorf("--with %s=%s: %w", o.Name, value, err)
			}
		}
	}
	if s.replicas > s.nodes {
		return nil, fmt.Errorf("--with replicas=%d needs as many nodes, but the cluster has %d: add --nodes %[1]d", s.replicas, s.nodes)
	}
	return s, nil
}

func setNumber(to *int, text string, least, most int) (err error) {
	if *to, err = strconv.Atoi(text); err != nil || *to < least || *to > most {
		return fmt.Errorf("use a number from %d to %d", least, most)
	}
	return nil
}

func setDuration(to *time.Duration, text string) (err error) {
	if *to, err = time.ParseDuration(text); err != nil || *to <= 0 {
		return errors.New("use a positive duration, such as 5s")
	}
	return nil
}

func setWord(to *string, text string, words ...string) error {
	if *to = text; !slices.Contains(words, text) {
		return fmt.Errorf("use %s", strings.Join(words, " or "))
	}
	return nil
}
