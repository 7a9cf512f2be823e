package hunt

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/fileclass"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
)

// A survey measures a system of servers. Each measurement takes a run, so it is made at its first use.
type survey struct {
	// fileClasses returns a pattern for each class of files that the nodes write.
	fileClasses func() []string
	// failover returns how long writes stall when the leader is isolated, or 0 if that is unknown.
	failover func() time.Duration
	// noting returns a survey that also sets *broken whenever it provides a measurement whose run broke a promise.
	// It is nil if the survey makes no runs.
	noting func(broken **experiment.Spec) survey
}

var noSurvey = survey{fileClasses: func() []string { return nil }, failover: func() time.Duration { return 0 }}

func (w *swarm) newSurvey(ctx context.Context, o experiment.Options) survey {
	files := sync.OnceValues(func() ([]string, *experiment.Spec) { return w.surveyFiles(ctx, o) })
	failover := sync.OnceValues(func() (time.Duration, *experiment.Spec) { return w.surveyFailover(ctx, o) })
	noting := func(broken **experiment.Spec) survey {
		return survey{fileClasses: noteBroken(files, broken), failover: noteBroken(failover, broken)}
	}

	s := noting(nil)
	s.noting = noting
	return s
}

func noteBroken[T any](measure func() (T, *experiment.Spec), broken **experiment.Spec) func() T {
	return func() T {
		value, spec := measure()
		if broken != nil && spec != nil {
			*broken = spec
		}
		return value
	}
}

// ifBroken returns the spec of a run that has broken a promise, or else nil.
func ifBroken(ctx context.Context, s experiment.Spec, out *trial.Outcome, err error) *experiment.Spec {
	promised := planner.Promises(&s)
	s.Claims = slices.DeleteFunc(slices.Clone(s.Claimed()), func(c checkers.Claim) bool { return !catalogue.AppliesToAnyLoad(c) })
	run := campaign.Classify(ctx, &s, out, err, func(c checkers.Claim) bool { return promised(c) && catalogue.AppliesToAnyLoad(c) })
	if run.Status() != tally.Broken {
		return nil
	}
	return &s
}

// surveyUse identifies a broken run of a survey within a block.
type surveyUse struct {
	spec  *experiment.Spec
	block int
}

// orBrokenSurvey returns the broken run of a survey in place of the first run of each block that has used its
// measurement. The report then does not depend on which job or shard happened to make the survey.
func (h *hunter) orBrokenSurvey(ctx context.Context, number int, o *observation) *observation {
	use := surveyUse{o.brokenSurvey, number / h.Block}
	if use.spec == nil || o.failure != nil || slices.Contains(h.enteredSurveys, use) {
		return o
	}
	h.enteredSurveys = append(h.enteredSurveys, use)

	broken := h.observe(context.WithoutCancel(ctx), *use.spec)
	broken.crashPoints = o.crashPoints
	return broken
}

// surveyFailover isolates the leader for increasingly long, until the other nodes serve a write meanwhile.
func (w *swarm) surveyFailover(ctx context.Context, o experiment.Options) (_ time.Duration, broken *experiment.Spec) {
	if !w.led || w.calm.Nodes < 3 {
		return 0, nil
	}

	// A hunt without partitions needs the measurement too, but its verdict is not about them.
	hunted := slices.ContainsFunc(slices.Concat(w.faults.groups...), func(f nemesis.Spec) bool { return f.Kind == "partition" })
	for _, isolation := range []time.Duration{2500 * time.Millisecond, 15 * time.Second, 90 * time.Second} {
		s := w.calm
		s.SetDuration(isolation * 8 / 5)
		s.Nemesis, s.Schedule = fmt.Sprintf("partition:one:leader@0s-%v", isolation), nil
		s.Rate, s.Burst = 50/isolation.Seconds(), 0
		o.Cover = new(instrument.Cover) // the same compiled programs as the other runs
		out, err := experiment.Execute(ctx, s, o)
		if hunted && broken == nil {
			broken = ifBroken(ctx, s, out, err)
		}
		if err != nil {
			break
		}
		if took := failoverIn(out.Run.History); took > 0 {
			return took, broken
		}
	}
	return 0, broken
}

// failoverIn returns the time from the first fault until a later write was acknowledged, or 0 if none
// was before the fault ended.
func failoverIn(h *history.History) time.Duration {
	if len(h.Faults) == 0 || !h.Faults[0].Effect.OK {
		return 0
	}
	f := &h.Faults[0]
	first := f.End
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Outcome == history.OK && !op.F.ReadOnly() && op.Call > f.Start {
			first = min(first, op.Return)
		}
	}
	if first == f.End {
		return 0
	}
	return time.Duration(first - f.Start)
}

// surveyLength lets timers of a minute create their files.
const surveyLength = 72 * time.Second

// surveyFiles makes a run without faults, and returns a pattern for each class of files that the nodes have
// at its end. It returns nil if that run fails, which the runs of the hunt then do too.
func (w *swarm) surveyFiles(ctx context.Context, o experiment.Options) (_ []string, broken *experiment.Spec) {
	s := w.calm
	s.SetDuration(surveyLength)
	s.Rate, s.Burst, s.Schedule = 2, 100, nil
	for _, c := range w.free {
		if c.flag == optionsFlag { // small limits create more classes
			slices.MaxFunc(c.values, func(a, b value) int { return countOptions(a) - countOptions(b) }).applyTo(&s)
		}
	}
	end := &instrument.Snapshot{At: surveyLength, WithFiles: true}
	o.Snapshots, o.Cover = []*instrument.Snapshot{end}, new(instrument.Cover) // the same compiled programs as the other runs
	out, err := experiment.Execute(ctx, s, o)
	broken = ifBroken(ctx, s, out, err)
	if err != nil {
		return nil, broken
	}

	sizes := map[string]int64{}
	for _, n := range end.Nodes {
		for _, f := range n.Written {
			if f.Type == 0 && f.Size > 0 && !f.Provided {
				sizes[f.Path] = max(sizes[f.Path], int64(f.Size))
			}
		}
	}
	return classesInTurn(sizes), broken
}

// leastData is the size below which a file is taken to hold only a few settings or counters.
const leastData = 128

// classesInTurn returns the classes of some files in the order in which runs take them. Numbered files with data, which
// are logs and snapshots, come first and have two turns. The others follow by size.
func classesInTurn(files map[string]int64) []string {
	sizes := map[string]int64{}
	for file, size := range files {
		if class := classOf(file); class != "" {
			sizes[class] = max(sizes[class], size)
		}
	}
	all := slices.SortedFunc(maps.Keys(sizes), func(a, b string) int {
		return cmp.Or(cmp.Compare(sizes[b], sizes[a]), cmp.Compare(a, b))
	})
	logs := slices.DeleteFunc(slices.Clone(all), func(class string) bool {
		return !strings.Contains(class, "*") || sizes[class] < leastData
	})
	return append(logs, all...)
}

var plainInList = regexp.MustCompile(`^[\w.*+/-]+$`)

// classOf returns a pattern for the files that are named like one, apart from their numbers. It
// returns "" if a fault list cannot contain the pattern.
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
