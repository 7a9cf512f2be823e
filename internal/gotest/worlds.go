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
	return slices.ContainsFunc(testCallers(), func(c testCaller) bool {
		needed, _ := with.MatchFile(c.dir, c.file) // a file that cannot be read matches neither
		plain, _ := without.MatchFile(c.dir, c.file)
		return needed && !plain
	})
}

// testCaller is the position of a call in a test file.
type testCaller struct {
	dir, file string
	line      int
}

// testCallers returns the calls on the stack that are in test files, the innermost first.
func testCallers() (callers []testCaller) {
	for depth := 1; ; depth++ {
		_, path, line, ok := runtime.Caller(depth)
		if !ok {
			return callers
		}
		dir, file := filepath.Split(path)
		if !filepath.IsAbs(dir) { // -trimpath; go test runs in the directory of the package
			dir = "."
		}
		if strings.HasSuffix(file, "_test.go") {
			callers = append(callers, testCaller{dir, file, line})
		}
	}
}
