// Package cgroup lowers the CPU quota or the memory limit of a control group, of version 1 or 2,
// and later restores it. An engine's own "update" command cannot remove a memory limit.
package cgroup

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// field is a number in a file of a group: the word after a key or, without a key, the last one.
type field struct{ file, key string }

// controller says where one version keeps the figures of one resource.
type controller struct {
	limit           string // the file; the limit is its first word
	base            field  // what a share is of: the period in µs, or the bytes in use
	hits, kills     field
	throttled       field
	unitOfThrottled time.Duration
}

var (
	v1 = map[harness.Resource]controller{
		harness.CPU: {limit: "cpu.cfs_quota_us", base: field{file: "cpu.cfs_period_us"},
			hits: field{"cpu.stat", "nr_throttled"}, throttled: field{"cpu.stat", "throttled_time"}, unitOfThrottled: time.Nanosecond},
		harness.Memory: {limit: "memory.limit_in_bytes", base: field{file: "memory.usage_in_bytes"},
			hits: field{file: "memory.failcnt"}, kills: field{"memory.oom_control", "oom_kill"}},
	}
	v2 = map[harness.Resource]controller{
		harness.CPU: {limit: "cpu.max", base: field{file: "cpu.max"},
			hits: field{"cpu.stat", "nr_throttled"}, throttled: field{"cpu.stat", "throttled_usec"}, unitOfThrottled: time.Microsecond},
		harness.Memory: {limit: "memory.max", base: field{file: "memory.current"},
			hits: field{"memory.events", "max"}, kills: field{"memory.events", "oom_kill"}},
	}
)

// Group is the control group of a process for one resource.
type Group struct {
	dir string
	controller
}

// Of finds a group below root, where the hierarchies are mounted, by a file /proc/PID/cgroup.
func Of(root, membership string, r harness.Resource) (Group, error) {
	text, err := os.ReadFile(membership)
	if err != nil {
		return Group{}, err
	}
	var unified Group
	for line := range strings.Lines(string(text)) {
		switch f := strings.SplitN(strings.TrimSpace(line), ":", 3); {
		case len(f) < 3 || strings.HasPrefix(f[2], "/.."): // outside of the caller's namespace
		case slices.Contains(strings.Split(f[1], ","), string(r)):
			return Group{filepath.Join(root, string(r), f[2]), v1[r]}, nil
		case f[1] == "":
			unified = Group{filepath.Join(root, f[2]), v2[r]}
		}
	}
	if unified.dir == "" {
		return Group{}, fmt.Errorf("%s names no control group for %s", membership, r)
	}
	return unified, nil
}

func (g Group) read(file string) (string, error) {
	text, err := os.ReadFile(filepath.Join(g.dir, file))
	return strings.TrimSpace(string(text)), err
}

func (g Group) write(limit string) error {
	f, err := os.OpenFile(filepath.Join(g.dir, g.limit), os.O_WRONLY|os.O_TRUNC, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteString(limit)
	return errors.Join(err, f.Close())
}

// number reads a field, or returns 0 if the controller lacks it.
func (g Group) number(f field) (int64, error) {
	if f.file == "" {
		return 0, nil
	}
	text, err := g.read(f.file)
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(text) {
		if words := strings.Fields(line); len(words) > 0 && (f.key == "" || words[0] == f.key) {
			return strconv.ParseInt(words[len(words)-1], 10, 64)
		}
	}
	return 0, fmt.Errorf("%s does not contain %q", f.file, f.key)
}

// counts returns the group's pressure counters since its creation.
func (g Group) counts() (harness.Pressure, error) {
	hits, errHits := g.number(g.hits)
	kills, errKills := g.number(g.kills)
	throttled, errThrottled := g.number(g.throttled)
	return harness.Pressure{Hits: uint64(hits), OOMKills: uint64(kills), Throttled: time.Duration(throttled) * g.unitOfThrottled},
		cmp.Or(errHits, errKills, errThrottled)
}

// Try finds out whether the group can be limited, by writing the limit that it has.
func (g Group) Try() error {
	l, err := g.note()
	if err != nil {
		return err
	}
	return l.Lift()
}

// Limited is a group whose limit was lowered.
type Limited struct {
	group         Group
	original, set string           // the file of the limit
	before        harness.Pressure // the counts by then
	bytes         int64
}

func (g Group) note() (*Limited, error) {
	original, errLimit := g.read(g.limit)
	before, errCounts := g.counts()
	return &Limited{group: g, original: original, before: before}, cmp.Or(errLimit, errCounts)
}

// Limit lowers the group's limit.
func (g Group) Limit(to harness.Limit) (*Limited, error) {
	l, errNote := g.note()
	base, errBase := g.number(g.base)
	if err := cmp.Or(errNote, errBase); err != nil {
		return nil, err
	}
	if to.Of == harness.Memory {
		return l, l.lowerMemory(to.MemoryFor(base))
	}
	const leastQuota = 1000 // µs
	_, err := l.lower(max(int64(to.Share*float64(base)), leastQuota))
	return l, err
}

// lower sets the limit, unless the original one is lower. It returns what it has set.
func (l *Limited) lower(to int64) (int64, error) {
	first, period, _ := strings.Cut(l.original, " ")
	if own, err := strconv.ParseInt(first, 10, 64); err == nil && own > 0 { // not "max" or -1
		to = min(to, own)
	}
	l.set = strings.TrimSpace(fmt.Sprintf("%d %s", to, period))
	return to, l.group.write(l.set)
}

// lowerMemory sets a limit in bytes. If too little memory can be reclaimed, cgroup v2 kills, but v1
// rejects the limit. The remaining usage then becomes the limit, so the next allocation kills.
func (l *Limited) lowerMemory(to int64) (err error) {
	page := int64(os.Getpagesize())
	for slack := int64(0); ; slack = 2*slack + page { // to get ahead of a group that grows
		if l.bytes, err = l.lower(to - to%page); !errors.Is(err, syscall.EBUSY) {
			return err
		}
		if to, err = l.group.number(l.group.base); err != nil {
			return err
		}
		to += slack
	}
}

// Pressure returns the counters since the limit was lowered. It fails if the limit has changed.
func (l *Limited) Pressure() (harness.Pressure, error) {
	now, err := l.group.counts()
	if err != nil {
		return harness.Pressure{Bytes: l.bytes}, err
	}
	return harness.Pressure{
		Bytes: l.bytes, Hits: now.Hits - l.before.Hits,
		OOMKills: now.OOMKills - l.before.OOMKills, Throttled: now.Throttled - l.before.Throttled,
	}, l.group.check(l.set)
}

// Lift restores the original limit, and verifies it.
func (l *Limited) Lift() error {
	if err := l.group.write(l.original); err != nil {
		return err
	}
	return l.group.check(l.original)
}

func (g Group) check(want string) error {
	now, err := g.read(g.limit)
	if err == nil && now != want {
		err = fmt.Errorf("%s is %s, but was set to %s", g.limit, now, want)
	}
	return err
}
