package results

import (
	"io"
	"net/url"
	"os"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/util/textfmt"
	"github.com/assay-chaos/assay/results/internal/command"
	"github.com/assay-chaos/assay/results/internal/page"
	"github.com/assay-chaos/assay/results/internal/pictures"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/internal/table"
	"github.com/assay-chaos/assay/results/rundir"
)

// A run and its directory; see package rundir.
type (
	Run        = rundir.Run
	Test       = rundir.Test
	Plan       = rundir.Plan
	Build      = rundir.Build
	Programs   = rundir.Programs
	Theory     = rundir.Theory
	Verdicts   = rundir.Verdicts
	Severity   = rundir.Severity
	PhaseStats = rundir.PhaseStats
	Replicas   = rundir.Replicas
	Trace      = rundir.Trace
	TraceEvent = rundir.TraceEvent
	Dir        = rundir.Dir
	Damage     = rundir.Damage
)

// Interrupted is the Error in the [Verdicts] of a run that was ended early.
const Interrupted = rundir.Interrupted

// Schema is the first version of the JSON files. Each file has a version of its own; see
// docs/reference/formats.md.
const Schema = rundir.Schema

// ThisBuild describes the running program.
func ThisBuild() Build { return rundir.ThisBuild() }

// Create makes a new, empty run directory called name under root, or name-2, name-3, …
// where the name is taken.
func Create(root, name string) (*Dir, error) { return rundir.Create(root, name) }

// Open takes an existing run directory. The error says so if path is none.
func Open(path string) (*Dir, error) { return rundir.Open(path) }

// Load reads a run directory back. What a crashed harness could not write is nil; a file
// that is there and damaged is an error, but for the history, which is read up to where it
// ends.
func Load(path string) (*Run, error) { return rundir.Load(path) }

// Peek reads what was run and what came of it, without the history.
func Peek(path string) (*Run, error) { return rundir.Peek(path) }

// ReadTest reads a test that was kept by itself, in a file like the test.json of a run.
func ReadTest(path string) (Test, error) { return rundir.ReadTest(path) }

// LoadHistory reads a run's history, its replicas and its account, for judging it anew.
// That the latter two are damaged is no error.
func LoadHistory(path string) (*Run, Damage, error) { return rundir.LoadHistory(path) }

// WritePage stores the smallest violations as files of their own and draws the page of a
// run, with links to them and to the logs and key pages that are in the directory: call it
// last.
func WritePage(d *Dir, run *Run) error {
	if err := d.WritePicture(run, page.Picture); err != nil {
		return err
	}
	return d.WritePage(run, page.Page)
}

// ReadFile reads a file of a results folder whole. It refuses what is no regular file, and
// what is too large to be one of ours.
func ReadFile(path string) ([]byte, error) { return rundir.ReadFile(path) }

// WriteFile writes a file that appears complete or not at all.
func WriteFile(path string, render func(io.Writer) error) error {
	return rundir.WriteFile(path, render)
}

// WriteJSON writes such a file, for people and programs.
func WriteJSON(path string, v any) error { return rundir.WriteJSON(path, v) }

// Story tells a run in about 25 lines of plain text. The command to replay is the last line.
func Story(run *Run) string { return story.Story(run) }

// StoryIn tells the same in lines that are as wide as somebody's screen, in characters.
func StoryIn(run *Run, width int) string { return story.In(run, width) }

// SeverityStory is the line of [Story] that says whether the faults were survivable; none if that is not known.
func SeverityStory(run *Run) []string { return story.Severity(run) }

// Thoroughness says in a sentence how little one run with that verdict rules out; "" unless it held.
func Thoroughness(v checkers.Verdict) string { return story.Thoroughness(v) }

// Broken returns what is broken in a run, the gravest first: what a story begins with.
func Broken(run *Run) []*checkers.Result { return story.BrokenResults(run) }

// Step is one operation of a violation in words.
type Step = story.Step

// Violation tells why a result of the run is broken: its operations in words, and the
// orders that contradict each other. Both are empty for what no operations show.
func Violation(run *Run, r *checkers.Result) (steps []Step, because []string) {
	return story.Violation(run, r)
}

// ViolationStory tells the same in lines of plain text of a width.
func ViolationStory(run *Run, r *checkers.Result, width int) string {
	return story.ViolationStory(run, r, width)
}

// ExplorePage draws the page of a run with a window on its operations that can be moved.
// part is a URL that answers to the query of [ParseWindow] with what [Explore] writes.
func ExplorePage(w io.Writer, run *Run, query url.Values, part string) error {
	return page.ExplorePage(w, run, query, part)
}

// Window is a part of a run to look at: a time, and which operations.
type Window = pictures.Window

// Explore draws the operations of a window, as a part of an HTML page.
func Explore(w io.Writer, run *Run, v Window) error { return page.Explore(w, run, v) }

// ParseWindow reads a window from a query: from and to in seconds, key by name, node and
// client by number. What makes no sense is left out.
func ParseWindow(h *history.History, q url.Values) Window { return page.ParseWindow(h, q) }

// Two things side by side: two runs, or two nights.
type (
	Comparison     = page.Comparison
	ComparisonPart = page.ComparisonPart
	ComparisonRow  = page.ComparisonRow
)

// CompareRuns puts two runs side by side: what differs in the test, the answers, and
// availability and latency by phase. It refuses runs that were not judged.
func CompareRuns(a, b *Run) (*Comparison, error) { return page.CompareRuns(a, b) }

// The claims matrix: what theory expects beside what runs showed, and what settings cost.
type (
	Matrix       = table.Matrix
	Row          = table.Row
	Cell         = table.Cell
	Prices       = table.Prices
	PriceRow     = table.PriceRow
	Price        = table.Price
	TableOptions = table.TableOptions
	Grid         = table.Grid
)

// What theory says of a claim in one setting.
const (
	Holds  = table.Holds  // the claim is a promise
	Breaks = table.Breaks // nothing promises it
)

// What an observation means beside that, as State of a [Cell] returns it.
const (
	Surprise   = table.Surprise
	Silent     = table.Silent
	AsExpected = table.AsExpected
	NotSeen    = table.NotSeen
	NotTried   = table.NotTried
)

// OptionsFor returns what the screen can do to which a table goes.
func OptionsFor(f *os.File) TableOptions { return table.OptionsFor(f) }

// MarkdownText makes any text stand in Markdown as it is.
func MarkdownText(s string) string { return table.MarkdownText(s) }

// The exit statuses of every command that judges.
const (
	ExitHeld    = command.ExitHeld
	ExitBroken  = command.ExitBroken
	ExitUnknown = command.ExitUnknown
	ExitFailed  = command.ExitFailed // the run itself failed

	ExitInterrupted = command.ExitInterrupted // before a claim was broken
)

// ExitStatus is what a command that found v, in a run that failed with err (nil if it did
// not), exits with.
func ExitStatus(v checkers.Verdict, err error) int { return command.ExitStatus(v, err) }

// Program returns the words that call the running program, for the commands that are
// printed.
func Program() []string { return command.Program() }

// CommandWith returns these words with arguments after them.
func CommandWith(args ...string) []string { return command.With(args...) }

// JoinCommand writes a command, quoted for a shell.
func JoinCommand(args []string) string { return textfmt.Command(args) }
