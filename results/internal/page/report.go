package page

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// Limits that keep a report short enough for an issue.
const (
	mostReportSteps  = 40
	mostReportFaults = 40
	mostDockerfiles  = 5
	mostSubjectFile  = 8 << 10 // characters
)

// Report writes a bug report in Markdown for a run that broke a claim. All text that comes from the
// run is in code blocks, where it cannot be markup, a link or a mention.
func Report(w io.Writer, run *rundir.Run) error {
	var r report
	broken := story.BrokenResults(run)
	r.WriteString("# Consistency violation found by assay\n")
	summary := []string{story.Title(&run.Test), ""}
	for _, result := range broken {
		summary = append(summary, story.ClaimText(result.Claim)+" is broken. "+story.Headline(run, result))
	}
	r.block("", wrapped("", summary)...)
	r.setup(run)
	r.faults(run)
	var shown []string
	for _, result := range broken {
		t := story.Tell(run, result, mostReportSteps, mostFaults)
		if same := fmt.Sprint(t.Steps, t.Ending); len(shown) < mostViolations && !slices.Contains(shown, same) {
			shown = append(shown, same)
			r.counterexample(&t)
		}
	}
	if life := story.LifeStory(run, textfmt.Width); life != "" {
		r.block(story.LifeTitle, life)
	}
	r.block("Goroutines", story.ShortStacks(run)...)
	r.repeat(&run.Test)
	_, err := io.WriteString(w, r.String())
	return err
}

type report struct{ strings.Builder }

// block writes a heading, if there is one, and lines in a code block that none of them can close.
func (r *report) block(heading string, lines ...string) {
	if len(lines) == 0 {
		return
	}
	if heading != "" {
		r.WriteString("\n## " + heading + "\n")
	}
	lines = strings.Split(strings.TrimRight(strings.Join(lines, "\n"), "\r\n"), "\n")
	for i, line := range lines {
		lines[i] = strings.TrimRight(textfmt.Printable(line), " ")
	}
	text, fence := strings.Join(lines, "\n"), "```"
	for strings.Contains(text, fence) {
		fence += fence
	}
	fmt.Fprintf(r, "\n%stext\n%s\n%s\n", fence, text, fence)
}

// wrapped returns paragraphs as lines, each paragraph after a head.
func wrapped(head string, paragraphs []string) (lines []string) {
	for _, p := range paragraphs {
		lines = append(lines, strings.TrimRight(textfmt.Wrap(textfmt.Width, head, textfmt.Spaces(max(2, len(head))), p), "\n"))
	}
	return lines
}

// indented returns the lines of a text after a head, as they are.
func indented(head, text string) string {
	return head + strings.ReplaceAll(text, "\n", "\n"+textfmt.Spaces(len(head)))
}

func (r *report) setup(run *rundir.Run) {
	var versions, facts []string
	for _, v := range story.Versions(run) {
		versions = append(versions, v.Nodes+":", indented("  ", v.Text))
	}
	r.block("Versions", append(versions, run.Test.Assay.String())...)
	for _, f := range testFacts(run) {
		facts = append(facts, f.Name+": "+f.Value)
	}
	r.block("Configuration", facts...)
	if name := run.Test.SubjectFile; run.Path != "" && filepath.IsLocal(name) {
		r.subjectFiles(filepath.Join(run.Path, rundir.SubjectDir), name)
	}
}

// dockerfileName matches the usual names of a Dockerfile, such as Dockerfile.dev and db.dockerfile.
var dockerfileName = regexp.MustCompile(`(?i)(docker|container)file`)

// subjectFiles shows the subject file, and the files beside it that say what the nodes run.
func (r *report) subjectFiles(dir, subjectFile string) {
	show := func(heading, name string, head ...string) {
		if text, err := rundir.ReadFile(filepath.Join(dir, name)); err == nil {
			r.block(heading, append(head, textfmt.Clip(strings.TrimPrefix(string(text), "\uFEFF"), mostSubjectFile))...)
		}
	}
	show("Subject file", subjectFile)
	show("Roles from the compose file", rundir.ComposedFile)
	shown := 0
	_ = fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error { // An unreadable file is omitted.
		if err == nil && e.Type().IsRegular() && name != subjectFile && dockerfileName.MatchString(e.Name()) &&
			path.Ext(name) != ".dockerignore" {
			show("Dockerfile", name, "# "+path.Join(rundir.SubjectDir, name)+"; the build context is not in the run directory")
			if shown++; shown == mostDockerfiles {
				return fs.SkipAll
			}
		}
		return nil
	})
}

func (r *report) faults(run *rundir.Run) {
	if run.History == nil {
		return
	}
	faults := run.History.Faults
	lines := wrapped("", story.Facts(run))
	for i := range faults[:min(len(faults), mostReportFaults)] {
		if i == 0 {
			lines = append(lines, "")
		}
		f := &faults[i]
		lines = append(lines, story.Between(f.Start, f.End, 3)+"  "+story.FaultName(f))
	}
	if more := len(faults) - mostReportFaults; more > 0 {
		lines = append(lines, "… and "+textfmt.Plural(more, "more fault"))
	}
	r.block("Load and faults", lines...)
}

func (r *report) counterexample(t *story.Telling) {
	if len(t.Sequence) == 0 && t.Ending == "" {
		return
	}
	title := "Why " + story.ClaimText(t.Result.Claim) + " is broken"
	if t.Key != "" {
		title += ", on key " + textfmt.Printable(t.Key)
	}
	lines := []string{title, ""}
	sent := func(all []story.Sent) {
		for _, s := range all {
			lines = append(lines, indented(fmt.Sprintf("     %-6s  ", s.Node), s.String()))
		}
	}
	if t.More > 0 {
		lines = append(lines, "… and "+textfmt.Plural(t.More, "operation")+" that these depend on")
	}
	for _, s := range t.Sequence {
		lines = append(lines, wrapped(fmt.Sprintf("%d. ", s.Number), []string{s.When + ": " + s.Text})...)
		sent(t.Sent[s.Op])
	}
	for _, read := range t.FinalReads {
		lines = append(lines, "The "+read.Text+":")
		sent(read.Sent)
	}
	notes := xslices.Without([]string{t.Result.Rule, t.Ending, t.Unsent}, "")
	rest := slices.Concat(wrapped("- ", t.Because), wrapped("", notes),
		wrapped("preceded by  ", t.Earlier), wrapped("during       ", t.Meanwhile), wrapped("followed by  ", t.Later))
	if t.Caveat != "" {
		rest = append(rest, t.Caveat)
	}
	r.block("Counterexample", slices.Concat(lines, []string{""}, rest)...)
}

func (r *report) repeat(t *rundir.Test) {
	command := t.Replay
	if t.Standalone != nil {
		command = t.Standalone
	}
	if len(command) == 0 {
		return
	}
	// The stored command has the path that the directory had when it was written.
	file := slices.Index(command, "-f") + 1
	relative := t.SubjectFile != "" && file > 0 && file < len(command)
	if relative {
		command = slices.Clone(command)
		command[file] = path.Join(rundir.SubjectDir, t.SubjectFile)
	}
	if i := slices.Index(command, "rerun"); i >= 0 && i == len(command)-2 {
		command, relative = append(slices.Clone(command[:i+1]), "."), true
	}
	r.block("How to repeat it", textfmt.Command(command))
	if relative {
		r.WriteString("\nRun the command inside the run directory, which contains this report.\n")
	}
	if t.World == "docker" || t.World == "local" {
		r.WriteString("\nThe seed determines the workload and the faults, but not the timing, so the violation may need several runs.\n")
	}
}
