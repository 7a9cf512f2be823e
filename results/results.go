package results

import (
	"io"
	"net/url"
	"os"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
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
	Stacks     = rundir.Stacks
	Dir        = rundir.Dir
	Damage     = rundir.Damage
)

// Interrupted is the Error in the [Verdicts] of a run that was cancelled.
const Interrupted = rundir.Interrupted

// Schema is the first version of the JSON files. Each file has a version of its own; see
// docs/reference/formats.md.
const Schema = rundir.Schema

// ThisBuild describes the running program.
func ThisBuild() Build { return rundir.ThisBuild() }

// Create makes an empty run directory called name under root. If the name is taken, it uses
// name-2, name-3 and so on.
func Create(root, name string) (*Dir, error) { return rundir.Create(root, name) }

// Open opens an existing run directory.
func Open(path string) (*Dir, error) { return rundir.Open(path) }

// Load reads a run directory. Parts that a crashed harness did not write are nil. A damaged file
// is an error, except that a truncated history is read up to its end.
func Load(path string) (*Run, error) { return rundir.Load(path) }

// Peek reads the test and the verdicts of a run, without its history.
func Peek(path string) (*Run, error) { return rundir.Peek(path) }

// ReadTest reads a regression case, which has the format of a run's test.json.
func ReadTest(path string) (Test, error) { return rundir.ReadTest(path) }

// LoadHistory reads what is needed to check a run again: its history, replica states and run
// manifest. Damage to the last two is reported, and is not an error.
func LoadHistory(path string) (*Run, Damage, error) { return rundir.LoadHistory(path) }

// WritePage saves the minimal counterexamples, and renders the run's page and, if a claim is broken,
// its bug report. The page links to the files in the directory, so call it last.
func WritePage(d *Dir, run *Run) error {
	if err := d.WritePicture(run, page.Picture); err != nil {
		return err
	}
	if err := d.WriteStacks(run, story.WriteStacks); err != nil {
		return err
	}
	if Broken(run) != nil {
		if err := d.WriteReport(run, page.Report); err != nil {
			return err
		}
	}
	return d.WritePage(run, page.Page)
}

// ReadFile reads a file of a results directory. It rejects special files and oversized ones.
func ReadFile(path string) ([]byte, error) { return rundir.ReadFile(path) }

// WriteFile writes a file atomically.
func WriteFile(path string, render func(io.Writer) error) error {
	return rundir.WriteFile(path, render)
}

// WriteJSON writes indented JSON atomically.
func WriteJSON(path string, v any) error { return rundir.WriteJSON(path, v) }

// Story returns a run's report, about 25 lines of plain text. The last line is the command that
// repeats the run.
func Story(run *Run) string { return story.Story(run) }

// StoryIn is like [Story], with lines of the given width.
func StoryIn(run *Run, width int) string { return story.In(run, width) }

// SeverityStory returns the line that says whether the setting tolerates the faults, if that is known.
// [Story] has the line only if it does not.
func SeverityStory(run *Run) []string { return story.Severity(run) }

// Thoroughness returns a sentence on how little one run that held rules out. It is empty for other
// verdicts.
func Thoroughness(v checkers.Verdict) string { return story.Thoroughness(v) }

// Broken returns the broken results of a run, the most serious first.
func Broken(run *Run) []*checkers.Result { return story.BrokenResults(run) }

// OpsOf returns the indices of the operations in a result's counterexample, in the order of their calls.
func OpsOf(h *history.History, r *checkers.Result) []int { return violation.Ops(h, r) }

// ShowsAtEnd reports whether the final state of a result's key is part of its counterexample.
func ShowsAtEnd(r *checkers.Result) bool { return story.ShowsAtEnd(r) }

// Stalls returns the instants at which a run's broken liveness claims show, without their stacks.
func Stalls(run *Run) []rundir.Stall { return story.Stalls(run) }

// ReplicaText describes the value that a replica holds.
func ReplicaText(h *history.History, r *harness.Replica) string { return story.HeldText(h, r) }

// Step describes one operation of a counterexample.
type Step = story.Step

// Violation explains a broken result: its operations, and the ordering constraints that contradict
// each other. Both are empty if no operations show the violation.
func Violation(run *Run, r *checkers.Result) (steps []Step, because []string) {
	return story.Violation(run, r)
}

// Steps returns the operations that [Story] prints for a broken result. Unlike [Violation], it selects
// the main ones of a long counterexample.
func Steps(run *Run, r *checkers.Result) []Step { return story.Steps(run, r) }

// Moment returns the time at which the state of the nodes best shows a broken result: just before a
// crash, just before the counterexample's last operation returns, or else the end of the run. If r is
// nil, it returns the end. The run must have a history.
func Moment(run *Run, r *checkers.Result) int64 {
	if r == nil {
		return story.End(run)
	}
	at, _ := story.Moment(run, r)
	return at
}

// NodesOf returns the nodes at which a violation shows, or nil if it singles out none. The run must have a history.
func NodesOf(run *Run, r *checkers.Result) []int {
	_, nodes := story.Moment(run, r)
	return nodes
}

// GoTestInspection returns the go test command that inspects a saved run of programs, or nil unless go
// test made the run.
func GoTestInspection(run *Run) []string { return story.GoTestInspection(run) }

// Headline returns the line that summarizes a result. For a broken claim it names the anomaly.
func Headline(run *Run, r *checkers.Result) string { return story.Headline(run, r) }

// Describe returns the sentence and the steps of a claim's violation. They are empty unless the run broke the claim.
func Describe(run *Run, c checkers.Claim) rundir.Description { return story.Describe(run, c) }

// FaultSummary names the faults of a run in a few words.
func FaultSummary(t *Test) string { return story.FaultSummary(t) }

// ViolationStory returns the explanation of a violation as plain text of the given width.
func ViolationStory(run *Run, r *checkers.Result, width int) string {
	return story.ViolationStory(run, r, width)
}

// ExplorePage renders a run's page with a movable window on its operations. The URL part must
// answer a [ParseWindow] query with the output of [Explore].
func ExplorePage(w io.Writer, run *Run, query url.Values, part string) error {
	return page.ExplorePage(w, run, query, part)
}

// Window selects a time range and a subset of a run's operations.
type Window = pictures.Window

// Explore renders the operations of a window as an HTML fragment.
func Explore(w io.Writer, run *Run, v Window) error { return page.Explore(w, run, v) }

// ParseWindow reads a window from a query: from and to in seconds, key by name, and node and
// client by number. It ignores invalid values.
func ParseWindow(h *history.History, q url.Values) Window { return page.ParseWindow(h, q) }

// A comparison of two runs or two nightly runs.
type (
	Comparison     = page.Comparison
	ComparisonPart = page.ComparisonPart
	ComparisonRow  = page.ComparisonRow
)

// CompareRuns compares the tests, verdicts, availability and latency of two checked runs.
func CompareRuns(a, b *Run) (*Comparison, error) { return page.CompareRuns(a, b) }

// Matrix compares what theory expects of each setting with what runs showed. It has a [Row] for each
// claim of each setting, and a column for each mix of faults. Its fields are:
//
//	Subject      string               the name of the store
//	Title        string
//	Columns      []string             the mixes of faults
//	Rows         []Row
//	Settings     []string             the order of the rows' names; nil: as in Rows
//	Claims       []string             the order of the rows' groups; nil: as in Rows
//	Setups       []Setup              the setting and the N, R and W behind each row's name
//	Prices       *Prices              latency and availability; nil if they were not measured
//	Needs        *Needs               if not nil, the output recommends the settings that meet them
//	Ledger       *ledger.Ledger       the evidence, which decides the exit status; if nil, the cells do
//	CrossCheck   checkers.CrossCheck  the keys on which Porcupine agrees
//	Tested       string               a summary of the operations and the verified faults
//	Untested     []string             the faults and worlds that were not requested
//	Notes        []string             qualifications of the verdict
//	Command      string               the command that repeats the matrix
//	World        string
//	Simulated    bool                 the runs can be replayed
//	Interrupted  bool                 the cells have only the runs that had finished
//
// Its methods are:
//
//	Table(io.Writer, TableOptions) error  prints it for a terminal
//	Grid(io.Writer, TableOptions) *Grid   returns a printer that can also name the saved page
//	Markdown(io.Writer) error
//	JSON(io.Writer) error
//	SVG(io.Writer) error
//	HTML(w io.Writer, dir string) error   writes a page whose links are relative to dir
//	Save(dir string) error                writes every format
//	ExitStatus() int                      returns the verdict, such as ExitHeld
//	Label(row string) string              returns a row's name with its N, R and W
//	Thoroughness() string                 says how often a promise that held may still break
type Matrix = table.Matrix

// Row is one claim of one setting in a [Matrix]. Its fields are:
//
//	Group  string  the claim
//	Name   string  the setting
//	Cells  []Cell  parallel to the matrix's Columns, and possibly shorter
type Row = table.Row

// Cell is the result of a [Row] under one mix of faults. The zero Cell was not tried. Its fields are:
//
//	Expected  Expected  Holds for a promise, or Breaks
//	Runs      int       the runs that were judged
//	Broken    int       those that broke the claim
//	Unknown   int       those that were undecided
//	Aimed     int       those that had another load; rates omit them
//	Aim       string    the flags of the aimed run that broke the claim
//	Failed    int       further runs, which failed without a verdict
//	Ops       int       the operations of the runs
//	Enough    int       if positive, this many runs without a violation indicate a defective test
//	Note      string    why the claim should hold or break
//	Cause     string    why it could not be decided
//	Path      string    the run directory of a counterexample, if one was saved
//
// The method Observed returns the verdict of all its runs, and State compares that with Expected.
type Cell = table.Cell

// The other parts of a [Matrix], and its printer. For their fields, see
// go doc github.com/assay-chaos/assay/results/internal/table.
type (
	Prices       = table.Prices
	Setup        = table.Setup
	Cost         = table.Cost
	Lag          = table.Lag
	PriceRow     = table.PriceRow
	Price        = table.Price
	Split        = table.Split
	Side         = table.Side
	Needs        = table.Needs
	TableOptions = table.TableOptions
	Grid         = table.Grid
)

// What theory says of a claim in one setting.
const (
	Holds  = table.Holds  // the claim is a promise
	Breaks = table.Breaks // nothing promises it
)

// The states of a [Cell], which compare the observation with the expectation.
const (
	Surprise   = table.Surprise
	Silent     = table.Silent
	AsExpected = table.AsExpected
	NotSeen    = table.NotSeen
	NotTried   = table.NotTried
)

// OptionsFor returns the table options that suit a terminal or file.
func OptionsFor(f *os.File) TableOptions { return table.OptionsFor(f) }

// MarkdownText escapes text for Markdown.
func MarkdownText(s string) string { return report.MarkdownText(s) }

// The exit statuses of every command that checks claims.
const (
	ExitHeld    = command.ExitHeld
	ExitBroken  = command.ExitBroken
	ExitUnknown = command.ExitUnknown
	ExitFailed  = command.ExitFailed // the run itself failed

	ExitInterrupted = command.ExitInterrupted // before a claim was broken
)

// ExitStatus returns the exit status for a verdict and the run's error, which may be nil.
func ExitStatus(v checkers.Verdict, err error) int { return command.ExitStatus(v, err) }

// Program returns the words that invoke the running program, for printed commands.
func Program() []string { return command.Program() }

// CommandWith returns [Program] followed by args.
func CommandWith(args ...string) []string { return command.With(args...) }

// JoinCommand quotes a command for a shell.
func JoinCommand(args []string) string { return textfmt.Command(args) }
