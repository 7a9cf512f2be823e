package hunt

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt/internal/view"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// A Page is the index.html of a hunt. It adds to the report what depends on the machine.
type Page struct {
	Dir string // of the report
	// Command repeats the hunt. The default has the arguments of [RepeatArgs].
	Command string

	runs map[ledger.Key]SavedRun
}

// A SavedRun is where a failure was saved, and how to repeat it. Either may be unknown.
type SavedRun struct {
	Dir     string
	Command []string
	// Original is the run before shrinking, if Difference says why it may show another bug.
	Original   *SavedRun
	Difference string
}

// SavedIn describes the run of a violation that was saved in a directory.
func SavedIn(f *Failure, dir *results.Dir) SavedRun {
	return SavedRun{Dir: dir.Path(), Command: campaign.RepeatCommand(&experiment.Spec{World: f.Test.World}, dir)}
}

// Link makes a failure refer to a run.
func (p *Page) Link(f *Failure, run SavedRun) {
	if p.runs == nil {
		p.runs = map[ledger.Key]SavedRun{}
	}
	p.runs[f.Key()] = run
}

// Write writes or replaces the page.
func (p *Page) Write(r *Report) error {
	v := r.describe(p)
	v.Command = cmp.Or(p.Command, textfmt.Command(results.CommandWith(RepeatArgs(r)...)))
	v.CoverCommand = textfmt.Command([]string{"go", "tool", "cover", "-html=" + filepath.Join(p.Dir, ProfileFile)})
	return results.WriteFile(filepath.Join(p.Dir, rundir.PageFile), v.HTML)
}

// RepeatArgs returns the arguments that repeat a hunt or a shard, in their current spelling.
func RepeatArgs(r *Report) (args []string) {
	for _, arg := range r.Args {
		args = append(args, strings.Replace(arg, "--seeds=", "--runs=", 1))
	}
	if r.Shard.Of > 1 {
		args = append(args, fmt.Sprintf("--shard=%d/%d", r.Shard.Index, r.Shard.Of))
	}
	return args
}

// failure describes a failure with its saved run.
func (p *Page) failure(f *Failure) view.Failure {
	run := p.runs[f.Key()]
	v := p.describeRun(f, run)
	if run.Original != nil {
		original := p.describeRun(f, *run.Original)
		original.Origin = run.Difference
		v.Original = &original
	}
	return v
}

func (p *Page) describeRun(f *Failure, run SavedRun) view.Failure {
	v := f.describe()
	v.Link, v.Command = p.linkTo(cmp.Or(run.Dir, f.Path)), textfmt.Command(run.Command)
	if saved, err := results.Peek(cmp.Or(run.Dir, f.Path)); err == nil && v.Link != "" {
		d := results.Describe(saved, f.Claim)
		v.Reason, v.Steps, v.Faults = cmp.Or(d.Sentence, v.Reason), d.Steps, results.FaultSummary(&saved.Test)
		v.Local = textfmt.Command(saved.Test.Local)
	}
	return v
}

// linkTo returns the relative URL of a run's page. It returns "" if there is no such page, for example because a
// shard has left it on another machine.
func (p *Page) linkTo(runDir string) string {
	if p.Dir == "" || runDir == "" {
		return ""
	}
	from, fromErr := filepath.Abs(p.Dir)
	to, toErr := filepath.Abs(runDir)
	if _, err := os.Stat(filepath.Join(to, rundir.PageFile)); cmp.Or(fromErr, toErr, err) != nil {
		return ""
	}
	return rundir.PageLink(from, to)
}
