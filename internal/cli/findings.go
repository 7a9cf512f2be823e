package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// findings saves and prints the report of hunt or merge.
type findings struct {
	subjects      []*subject.Subject
	out, known    string
	corpus        string
	shrink        time.Duration
	shrinkFlag    *pflag.Flag
	asJSON, quiet bool
	record        huntRecord
}

const defaultHuntOut = runsDir + "/hunt"

func (k *findings) flags(f *pflag.FlagSet) {
	f.StringVar(&k.out, "out", defaultHuntOut, "parent of the hunt's directory")
	f.StringVar(&k.known, "known", "", "directory of known failures, which run first (default: OUT/known)")
	f.StringVar(&k.corpus, "corpus", "", "has no effect; earlier releases read runs from this directory")
	f.DurationVar(&k.shrink, "shrink-time", hunt.ShrinkTime, "time limit for shrinking a failure; 0: no shrinking")
	k.shrinkFlag = f.Lookup("shrink-time")
	outputFlags(f, &k.asJSON, &k.quiet, "the report")
}

func (k *findings) check() error {
	return rangecheck.Range[time.Duration]{Flag: "shrink-time", Most: rangecheck.Longest}.Check(k.shrink)
}

func (k *findings) knownDir() string { return cmp.Or(k.known, filepath.Join(k.out, campaign.CasesDir)) }

// tell ends the command. It prints the report even if saving fails.
func (k *findings) tell(ctx context.Context, r *hunt.Report) error {
	var err error
	if width, _ := columns(os.Stdout); k.asJSON {
		err = r.JSON(os.Stdout)
	} else {
		err = show(os.Stdout, hunt.Summary(r, width))
	}
	return ended(r.ExitStatus(), errors.Join(err, k.save(ctx, r)))
}

// save saves the report and one run per cause, and prints the first of those runs.
func (k *findings) save(ctx context.Context, r *hunt.Report) error {
	err := k.record.open(k.out, r)
	if err != nil {
		return err
	}
	defer k.record.close()
	dir := k.record.dir
	if err := r.Save(dir.Path()); err != nil {
		return err
	}
	inRealTime := !experiment.Simulated(r.World)
	if inRealTime && !k.shrinkFlag.Changed { // the default is too short for one run
		k.shrink = 0
	}
	again := hunt.RepeatArgs(r)
	page := hunt.Page{Dir: dir.Path(), Command: k.repeated(again)}
	hints := []hint{{"Report", dir.Path() + " (open index.html)"}}
	for _, f := range r.Total().Failures {
		if f.Path != "" && f.Claim == "" {
			hints = append(hints, hint{"Failed run", f.Path})
		} else if f.Path != "" {
			hints = append(hints, hint{"Shrink", textfmt.Command(results.CommandWith("shrink", f.Path))})
		}
		path, failed := trial.SaveFailedStart(f.Err(), dir.Path())
		if err = errors.Join(err, failed); path == "" {
			continue
		}
		page.Link(&f, hunt.SavedRun{Dir: path})
		if hints = append(hints, hint{"Failed start", path + " (the full logs of all nodes)"}); k.asJSON {
			fmt.Fprintln(os.Stderr, "assay: a start failed; the full logs of all nodes are in the run directory", textfmt.Printable(path))
		}
	}
	var first *results.Dir
	var originals []originalRun
	shrunk := false // the first
	for i, f := range r.Violations() {
		// Shards do not update the known failures, because all shards must see the same ones.
		asCase, shrink := r.Shard.Of == 1 && f.Case == "", k.shrink
		if !r.WorthShrinking(i) {
			shrink = 0
		}
		run, failed := k.keep(ctx, &f, dir.Path(), asCase, shrink)
		kept := run.dir
		if errors.Is(failed, context.Canceled) && !inRealTime {
			var replay []string
			if replay, failed = k.keepPlan(&f, dir.Path(), asCase); failed == nil {
				page.Link(&f, hunt.SavedRun{Command: replay})
				hints = append(hints, hint{fmt.Sprint("Failure ", i+1), textfmt.Command(replay)})
			}
		}
		if kept != nil {
			page.Link(&f, run.link(&f))
		}
		if run.original != nil {
			originals = append(originals, *run.original)
		}
		if err = errors.Join(err, failed); first == nil {
			first, shrunk = kept, shrink > 0
		} else if kept != nil && inRealTime {
			hints = append(hints, hint{fmt.Sprint("Failure ", i+1), kept.Path()})
		} else if kept != nil {
			hints = append(hints, hint{fmt.Sprint("Failure ", i+1), textfmt.Command(results.CommandWith("replay", kept.Path()))})
		}
	}
	err = errors.Join(err, page.Write(r)) // now with the saved runs
	if r.Regressions != nil {
		hints = append(hints, hint{"Known", k.knownDir()})
	}
	if r.Shard.Of > 1 {
		merge := results.CommandWith("merge")
		if of, err := subject.Named(k.subjects, r.Subject); err == nil {
			merge = append(merge, of.FileFlag()...)
		}
		hints = append(hints, hint{"With all shards", textfmt.Command(append(merge, k.out))})
	}
	if !r.KeepGoing && r.Total().Failures != nil {
		hints = append(hints, hint{"Hunt past it", k.repeated(again, "--keep-going")})
	}
	switch {
	case k.asJSON:
		return err
	case first == nil:
		return errors.Join(err, answer(os.Stdout, "", append(hints, hint{"Hunt again", page.Command})...))
	}
	err = errors.Join(err, answer(os.Stdout, "", hints...))
	for _, original := range originals {
		err = errors.Join(err, show(os.Stdout, "\n"), original.print(os.Stdout))
	}

	lead := "\n"
	if shrunk {
		lead += "The first failure after shrinking; its seed, keys and values may differ:\n\n"
	}
	return errors.Join(err, show(os.Stdout, lead), report(os.Stdout, first, false))
}

// repeated returns the command that repeats a hunt with further flags, and uses the same directories.
func (k *findings) repeated(args []string, flags ...string) string {
	words := append(results.CommandWith(args...), flags...)
	if k.out != defaultHuntOut {
		words = append(words, "--out="+k.out)
	}
	if k.known != "" {
		words = append(words, "--known="+k.known)
	}
	return textfmt.Command(words)
}

// keepPlan saves a failure as a regression case without running it again, and returns the command that does.
func (k *findings) keepPlan(f *hunt.Failure, root string, known bool) ([]string, error) {
	of, err := subject.Named(k.subjects, f.Test.Subject)
	if err != nil {
		return nil, err
	}
	if root = filepath.Join(root, "interrupted"); known {
		root = k.knownDir()
	}
	file, err := k.writePlan(f, root)
	return append(append(results.CommandWith("replay"), of.FileFlag()...), file), err
}

// keptRuns are the saved runs of one failure. Either may be nil.
type keptRuns struct {
	dir      *results.Dir
	original *originalRun
}

func (r *keptRuns) link(f *hunt.Failure) hunt.SavedRun {
	run := hunt.SavedIn(f, r.dir)
	if r.original != nil {
		run.Original = new(hunt.SavedIn(f, r.original.dir))
		run.Difference = r.original.Difference
	}
	return run
}

func (k *findings) keep(ctx context.Context, f *hunt.Failure, root string, asCase bool,
	shrink time.Duration) (keptRuns, error) {
	if !experiment.Simulated(f.Test.World) && (shrink == 0 || ctx.Err() != nil) {
		dir, err := k.keepOriginal(f, asCase)
		return keptRuns{dir: dir}, err
	}

	say := newTeller(ctx, os.Stderr, k.quiet || k.asJSON)
	defer say.end()
	saved, err := hunt.Save(ctx, f, k.subjects, root, experiment.ShrinkOptions{
		Time: shrink, Progress: say.shrunk, Run: experiment.Options{Building: say.doing, Logf: say.line},
	})
	if err != nil {
		return keptRuns{}, err
	}

	kept := keptRuns{dir: saved.Dir}
	if saved.Difference == "" {
		if asCase {
			_, err = k.writeCase(f, k.knownDir(), campaign.CaseOf(saved.Outcome))
		}
		return kept, err
	}

	// The original run gets its own directory and case, which the shrunk one must not replace.
	unshrunk, err := k.keep(context.WithoutCancel(ctx), f, root, asCase, 0)
	if unshrunk.dir != nil {
		kept.original = newOriginalRun(unshrunk.dir, &saved)
	}
	if asCase {
		_, failed := campaign.WriteCase(k.knownDir(), campaign.CaseOf(saved.Outcome))
		err = errors.Join(err, failed)
	}
	return kept, err
}

// keepOriginal returns the directory that a run in real time wrote. It is nil if a shard has left that
// on another machine.
func (k *findings) keepOriginal(f *hunt.Failure, asCase bool) (dir *results.Dir, err error) {
	if asCase {
		_, err = k.writePlan(f, k.knownDir())
	}
	dir, _ = results.Open(f.Path)
	return dir, err
}

// writePlan saves the run of a failure as a regression case, and returns the file.
func (k *findings) writePlan(f *hunt.Failure, dir string) (string, error) {
	t := f.AsCase()
	if of, err := subject.Named(k.subjects, t.Subject); err == nil { // a merge may lack the subject
		t.SubjectFile = cmp.Or(t.SubjectFile, of.File)
	}
	return k.writeCase(f, dir, t)
}

// writeCase saves a regression case in place of the one that was saved when its failure was found.
func (k *findings) writeCase(f *hunt.Failure, dir string, t results.Test) (string, error) {
	file, err := campaign.WriteCase(dir, t)
	if err != nil {
		return "", err
	}
	return file, k.record.replace(f, file)
}
