package gotest

import (
	"go/build"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// worldChoice is what decides where a test runs.
type worldChoice struct {
	flag       string   // -assay.world
	option     []string // assay.Worlds
	tag        bool     // the build has the tag chaos
	taggedFile bool     // the test exists only with that tag
}

// among returns the worlds to run in, given those that the setting supports. Spec.Validate rejects a
// world that is misspelt or not supported.
//
// The tag permits containers, and does not request them: a test that was written for the simulator
// relies on its number of runs, its faults and its speed.
func (c worldChoice) among(supported []string) []string {
	switch {
	case c.flag != "":
		return []string{c.flag}
	case len(c.option) > 0:
		return slices.DeleteFunc(slices.Clone(c.option), func(world string) bool { return !c.tag && !experiment.Simulated(world) })
	case len(supported) == 0:
		return []string{experiment.Sim}
	}
	return experiment.UsualWorlds(supported, c.tag && (c.taggedFile || !slices.ContainsFunc(supported, experiment.Simulated)))
}

// callerIsTagged reports whether a test file on the call stack is built only with the tag chaos.
func callerIsTagged() bool {
	without := build.Default
	without.BuildTags = slices.DeleteFunc(sources.Running().Tags, func(tag string) bool { return tag == "chaos" })
	with := without
	with.BuildTags = append(slices.Clip(without.BuildTags), "chaos")
	for depth := 1; ; depth++ {
		_, file, _, ok := runtime.Caller(depth)
		if !ok {
			return false
		}
		dir, name := filepath.Split(file)
		if !strings.HasSuffix(name, "_test.go") {
			continue
		}
		if !filepath.IsAbs(dir) { // -trimpath; go test runs in the directory of the package
			dir = "."
		}
		needed, _ := with.MatchFile(dir, name) // a file that cannot be read matches neither
		if plain, _ := without.MatchFile(dir, name); needed && !plain {
			return true
		}
	}
}
