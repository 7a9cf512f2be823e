package hunt

import (
	"context"
	"maps"
	"path"
	"regexp"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/domain/fileclass"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// surveyLength lets timers of a minute create their files.
const surveyLength = 72 * time.Second

// survey makes a run without faults, and returns a pattern for each class of files that the nodes have
// at its end. It returns nil if that run fails, which the runs of the hunt then do too.
func (w *swarm) survey(ctx context.Context, o experiment.Options) []string {
	if !w.servers {
		return nil
	}
	s := w.calm
	s.SetDuration(surveyLength)
	s.Rate, s.Burst, s.Schedule = 2, 100, nil
	for _, c := range w.free {
		if c.flag == optionsField.flag { // small limits create more classes
			slices.MaxFunc(c.values, func(a, b value) int { return countOptions(a) - countOptions(b) }).applyTo(&s)
		}
	}
	end := &instrument.Snapshot{At: surveyLength, WithFiles: true}
	o.Snapshots, o.Cover = []*instrument.Snapshot{end}, new(instrument.Cover) // the same compiled programs as the other runs
	if _, err := experiment.Execute(ctx, s, o); err != nil {
		return nil
	}
	classes := map[string]bool{}
	for _, n := range end.Nodes {
		for _, f := range n.Written {
			if class := classOf(f.Path); f.Type == 0 && f.Size > 0 && !f.Provided && class != "" {
				classes[class] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(classes))
}

var plainInList = regexp.MustCompile(`^[\w.*+-]+$`)

// classOf returns a pattern for the files that are named like one, apart from their numbers. It
// returns "" if a fault list cannot contain the pattern.
func classOf(file string) string {
	class := fileclass.Of(path.Base(file), "*")
	if !plainInList.MatchString(class) {
		return ""
	}
	return class
}
