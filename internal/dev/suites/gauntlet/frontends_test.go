//go:build unix

package gauntlet

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/results"
)

// A frontEnd runs a campaign.
type frontEnd struct {
	name  string
	run   func(workspace, script) outcome
	stops []stop // those that it handles
}

var frontEnds = []frontEnd{
	{"run", single, []stop{interrupt}},
	{"series", series, []stop{interrupt, kill}},
	{"matrix", matrix, []stop{interrupt, kill}},
	{"hunt", hunt, []stop{deadline, interrupt, kill}},
	{"nightly", nightly, []stop{deadline, interrupt, kill}},
	{"rerun", rerun, []stop{deadline, interrupt}},
	{"merge", merge, []stop{deadline, interrupt}},
	{"Test", goTest, []stop{deadline, kill}},
	{"Hunt", goHunt, []stop{deadline, kill}},
}

func (f frontEnd) is(names ...string) bool { return slices.Contains(names, f.name) }

// command runs a command in the world and under the faults of a script.
func (w workspace) command(s script, args ...string) outcome {
	args = append(args, "--world", s.World)
	if s.Nemesis != "" {
		args = append(args, "--nemesis", s.Nemesis)
	}
	if s.Stop != kill { // --json hides announcements.
		args = append(args, "--json")
	}
	return w.start(s, args...)
}

// budget returns the flag, without its prefix, that limits a campaign in a simulator or in real time.
func (s script) budget(simRuns, realRuns int) string {
	switch {
	case s.Stop == deadline:
		return fmt.Sprint("for=", s.timeLimit())
	case s.Stop != "":
		return "runs=40"
	case s.simulated():
		return fmt.Sprint("runs=", simRuns)
	}
	return fmt.Sprint("runs=", realRuns)
}

func single(w workspace, s script) outcome { return w.command(s, "run", "--seed=1") }

func series(w workspace, s script) outcome {
	return w.command(s, "run", "--"+s.budget(8, 2), fmt.Sprint("--keep-going=", s.Stop == kill))
}

func matrix(w workspace, s script) outcome {
	s.Nemesis = strings.ReplaceAll(s.Nemesis, ",", "+")
	return w.command(s, "matrix", "--"+s.budget(4, 1), "--prices=false")
}

func hunt(w workspace, s script) outcome {
	stopsAfterFailure := s.StopRun > s.Onset
	args := []string{"hunt", "--" + s.budget(20, 5), s.shrinkTime(), fmt.Sprint("--keep-going=", stopsAfterFailure)}
	if s.Stop != "" { // A random load may read nothing before the stop.
		args = append(args, "--reads=0.5")
	}
	return w.command(s, args...)
}

func (s script) shrinkTime() string {
	if s.fakesTime() {
		return fmt.Sprint("--shrink-time=", 3*runCost)
	}
	return "--shrink-time=0"
}

func nightly(w workspace, s script) outcome {
	return w.command(s, "nightly", "--date=2026-01-01", fmt.Sprint("--for=", s.timeLimit()))
}

// rerun stores a stale read and its rate, and then replaces that defect by the script's.
func rerun(w workspace, s script) outcome {
	original := newWorkspace(w.T)
	stale := script{World: s.World, Nemesis: s.Nemesis, Defect: staleReads}
	single(original, stale).requireStatus(results.ExitBroken)
	dir := filepath.Dir(original.find(`/verdicts\.json$`)[0])
	original.start(stale, "rerun", dir, "--"+stale.budget(8, 5)).requireStatus(results.ExitBroken)
	args := []string{"rerun", dir, "--json", "--out=out", "--" + s.budget(8, 5)}
	if s.simulated() { // It saves a run only if it knows of a change.
		args = append(args, "--recover-within=9s")
	}
	return w.start(s, args...)
}

// merge combines a shard of the healthy store with one that follows the script.
func merge(w workspace, s script) outcome {
	shards := newWorkspace(w.T)
	sound := script{World: s.World, Nemesis: s.Nemesis, Except: s.Except, Defect: healthy}
	if s.Stop == deadline {
		sound.Stop, sound.StopRun = deadline, 20
	}
	for i, shard := range []script{sound, s} {
		shards.command(shard, "hunt", "--"+s.budget(20, 10), "--block=5", "--shrink-time=0",
			fmt.Sprintf("--shard=%d/2", i))
	}
	s.Onset, s.Stop = 0, ""
	return w.start(s, "merge", shards.dir, "--json", s.shrinkTime())
}

func goTest(w workspace, s script) outcome { return w.goFunction(s, "Test", s.budget(8, 2)) }
func goHunt(w workspace, s script) outcome { return w.goFunction(s, "Hunt", s.budget(20, 5)) }

func (w workspace) goFunction(s script, name, budget string) outcome {
	args := []string{"-test.v", "-assay.out=out", "-assay." + budget}
	if s.World != "sim" { // This flag also switches regression cases off.
		args = append(args, "-assay.world="+s.World)
	}
	return w.start(s, append(args, name)...)
}
