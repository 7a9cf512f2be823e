package planner

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/domain/fileclass"
)

// probeElection measures how long the other nodes take to serve when the leader is isolated.
func (p *prober) probeElection() {
	s := p.Calm
	s.SetDuration(2400 * time.Millisecond)
	s.Rate = min(s.Rate, 20)
	s.Burst = 0
	s.Nemesis = "partition:one:part=lead@0s-2ms@first=3-writes@until=serving"
	if faults, _ := s.FaultList(); !p.led || s.Nodes < 3 || !p.Allows(faults[0]) {
		return
	}

	run, _ := withPatience(Run{Spec: s})
	run.Entry = probeEntry("election-probe", "a failover", "The leader is cut off until another node serves.")
	run.Learn = func(r *Result) {
		if r.Outcome != nil {
			p.can.failover = failoverIn(r.Outcome.Run.History)
		}
	}
	p.add(run)
}

// failoverIn returns the time from the first fault until a later write was acknowledged, or 0 if none was before the
// fault ended.
func failoverIn(h *history.History) time.Duration {
	if len(h.Faults) == 0 || !h.Faults[0].Effect.OK {
		return 0
	}

	f := &h.Faults[0]
	first := f.End + 1
	for _, op := range h.Ops {
		if op.Outcome == history.OK && !op.F.ReadOnly() && op.Call > f.Start {
			first = min(first, op.Return)
		}
	}
	if first > f.End {
		return 0
	}
	return time.Duration(first - f.Start)
}

// probeFiles finds the classes of files that the nodes write.
func (p *prober) probeFiles() {
	s := p.Calm
	s.SetDuration(72 * time.Second) // Timers of a minute also create files.
	s.Rate = 2
	s.Burst = 0
	if p.Free(catalogue.OptionsFlag) && s.With == "" {
		s.With = p.LowestOptions() // Small limits create more classes.
	}

	learn := func(r *Result) {
		if r.Outcome != nil {
			p.can.fileClasses = classesInTurn(r.Outcome.Run.Account.Sites)
		}
	}
	p.add(Run{Spec: s, Learn: learn,
		Entry: probeEntry("file-probe", "faults of single files", "The run records which files the nodes write.")})
}

// classesInTurn returns the classes of the written files in the order in which runs take them, the busiest first.
// Numbered files, which are logs and snapshots, have an additional turn before the others.
func classesInTurn(sites []harness.Site) []string {
	writes := map[string]uint64{}
	for _, site := range sites {
		if class := classOf(numberInSite.ReplaceAllString(site.Name, "0")); class != "" && isAt(site, harness.AfterWrite) {
			writes[class] += site.Count
		}
	}

	all := slices.SortedFunc(maps.Keys(writes), func(a, b string) int {
		return cmp.Or(cmp.Compare(writes[b], writes[a]), cmp.Compare(a, b))
	})
	numbered := slices.DeleteFunc(slices.Clone(all), func(class string) bool { return !strings.Contains(class, "*") })
	return append(numbered, all...)
}

var plainInList = regexp.MustCompile(`^[\w.*+/-]+$`)

// classOf returns a pattern for the files that are named like one, apart from their numbers. It returns "" if a fault
// list cannot contain the pattern.
func classOf(file string) string {
	class := fileclass.Of(path.Base(file), "*")
	if !plainInList.MatchString(class) {
		return ""
	}

	// One server may keep several logs, with equal names in different directories.
	dirs := strings.Split(fileclass.Of(path.Dir(file), "*"), "/")
	if !strings.Contains(class, "*") || len(dirs) <= 3 {
		return class
	}
	if qualified := path.Join(dirs[len(dirs)-2], dirs[len(dirs)-1], class); plainInList.MatchString(qualified) {
		return qualified
	}
	return class
}
