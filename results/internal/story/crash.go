package story

import (
	"path"
	"regexp"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

var (
	// tracebackLine matches a frame of a Go traceback, with its function and position, or else the end of a goroutine.
	tracebackLine = regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t(.+:\d+)|^created by |^goroutine \d`)
	// reportsPanic matches the functions that raise or recover a panic on behalf of others.
	reportsPanic = regexp.MustCompile(`^(panic$|(runtime|internal|sync|log|reflect|go\.uber\.org/zap)[./])`)
)

// crashFrames returns the innermost frames of the crash that a result reports, if a Go program printed them.
func crashFrames(a *harness.Account, r *checkers.Result) []string {
	if a == nil || r.Claim != checkers.NoCrash {
		return nil
	}
	i := slices.IndexFunc(a.Crashes, func(c harness.Crash) bool { return !c.Excused() })
	if i < 0 {
		return nil
	}
	return framesIn(a.Crashes[i].Log)
}

func framesIn(log string) (frames []string) {
	const most = 4
	at, _ := harness.LastWords(log)
	if at < 0 {
		return nil
	}
	for i, m := range tracebackLine.FindAllStringSubmatch(log[at:], -1) {
		function, position := m[1], m[2]
		if (function == "" && i > 0) || len(frames) == most {
			break
		}
		if function != "" && !reportsPanic.MatchString(function) {
			frames = append(frames, textfmt.Printable(withoutPath(function)+" at "+path.Base(position)))
		}
	}
	return frames
}
