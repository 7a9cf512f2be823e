package page

import (
	"cmp"
	"crypto/sha256"
	_ "embed" // the parts of the page
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results/internal/pictures"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

var (
	//go:embed assets/page.js
	pageScript string
	//go:embed assets/explore.js
	exploreScript string
	//go:embed assets/page.html
	pageSource string
	//go:embed assets/logs.js
	logsScript string
	//go:embed assets/logs.html
	logsSource string

	// Initialized lazily, because nodes and agents run the same executable.
	pageTemplate = sync.OnceValue(parsePage)
)

func parsePage() *template.Template {
	return template.Must(template.New("page.html").Funcs(template.FuncMap{
		"code":      plot.Code,
		"breakable": plot.Breakable,
		"count":     textfmt.Count,
		"span":      textfmt.Span,
		"stamp":     func(t int64) string { return story.Stamp(t, 3) },
		"nodes":     nodeList,
		"add":       func(a, b float64) float64 { return plot.Round1(a + b) },
		"neg":       func(a float64) float64 { return -a },
		"inc":       func(i int) int { return i + 1 },
		"step":      story.StepName,
		"logAnchor": logAnchor,
		"fileURL":   func(f string) string { return (&url.URL{Path: f}).EscapedPath() },
	}).Parse(pageSource + strings.TrimSpace(logsSource) + strings.TrimSpace(explanationSource) +
		strings.TrimSpace(violationsSource)))
}

// policyFor forbids a page everything but its own style and its own script, so
// that nothing in a key's name or an error can load or run anything.
func policyFor(script string) string {
	sum := sha256.Sum256([]byte(script))
	return "default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// pageModel is what the template sees.
type pageModel struct {
	Policy       string
	Style        template.CSS
	Script       template.JS
	Title        string
	VerdictWord  string
	VerdictMark  string
	VerdictClass string
	Lead         []string // why the run did not finish, and whether its verdict was expected
	Intolerable  []string // that the faults exceeded the tolerance
	Summary      []string
	Claims       []claimRow
	Promiser     string // of some claim; "": nobody says what is promised
	Violations   []violationView
	Shrunk       bool
	Explanation  *explanation
	Overview     *pictures.Overview
	Reach        *pictures.Strips
	Divergence   *pictures.Strips
	First        *pictures.Excerpt
	Explorer     *Explorer
	ExplorerPart template.HTML
	Errors       []story.ErrorGroup
	OtherErrors  int // operations with an error that is not listed
	Faults       []faultRow
	Unverified   int // of Faults
	MoreFaults   int // not listed
	Phases       []phaseRow
	PhaseParts   []phaseRow // of parts of the operations, folded away
	Replicas     *replicaTable
	Facts        []fact
	Versions     []story.Version
	Command      string
	Files        []file
	Logs         []rundir.NumberedFile
	Log          *logView
	Assay        string
	Cut          string
}

type claimRow struct {
	checkers.Result
	Class, Mark string
	Theory      string // "promised" or "not promised"
	Why         string // it is, and what that makes of the verdict
	Key         string
	KeyPage     string // Porcupine's picture of the key
	Anchor      string // of the violation in this page
	Told        bool   // the reason stands there
	Breach      bool   // it was promised, and is broken
}

type faultRow struct {
	history.Fault
	Lost string // the files that lost data
	Hit  string // the files and offsets that a disk fault acted on
}

type phaseRow struct {
	rundir.PhaseStats
	All   int
	Ratio string // of ok
	Width float64
	First bool // of its phase
}

type fact struct{ Name, Value string }

type file struct{ Name, What string }

const (
	mostViolations = 3  // drawn; a page with more says nothing new
	mostSteps      = 20 // told of each
	mostFaults     = 6  // named with them
	mostErrors     = 10 // groups of client errors
	mostLostFiles  = 10 // named with a fault
)

// Page draws a run as one HTML file that needs no other file and no network.
// It takes O(n log n) time in the operations and is of bounded size: single
// operations are drawn around violations only.
func Page(w io.Writer, run *rundir.Run) error { return page(w, run, nil) }

func page(w io.Writer, run *rundir.Run, x *Explorer) error {
	script := pageScript
	if len(run.Logs) > 0 {
		script += logsScript
	}
	if x != nil {
		script += exploreScript
	}
	m := pageModel{
		Policy:      policyFor(script),
		Style:       template.CSS(plot.Style),
		Script:      template.JS(script),
		Title:       story.Title(&run.Test),
		VerdictWord: story.VerdictText(run),
		Lead:        lead(run),
		Intolerable: story.Intolerable(run),
		Summary:     summary(run),
		Command:     run.Test.ReplayCommand(),
		Facts:       testFacts(run),
		Versions:    story.Versions(run),
		Shrunk:      run.Test.Small,
		Logs:        run.Logs,
		Assay:       run.Test.Assay.String(),
	}
	m.setVerdict(run)
	keyPages := map[int32]string{}
	for _, p := range run.KeyPages {
		keyPages[int32(p.N)] = p.File
	}
	var t pictures.Timeline
	if run.History != nil {
		t = pictures.TimelineOf(run.History)
	}
	anchors := m.addViolations(run, &t, keyPages)
	m.addClaims(run, keyPages, anchors)
	if h := run.History; h != nil {
		var drawn []pictures.Marked
		for _, v := range m.Violations {
			if v.Excerpt != nil {
				drawn = append(drawn, v.Excerpt.Marked(story.ClaimText(v.Result.Claim)))
			}
		}
		if x != nil {
			part, err := x.draw(run)
			if err != nil {
				return err
			}
			m.Explorer, m.ExplorerPart = x, part
			m.Policy += "; connect-src 'self'; form-action 'self'"
		} else if len(drawn) == 0 {
			m.First = pictures.DrawExcerpt(run, nil, t.TypicalLatency())
		}
		if h.End() > 0 {
			m.Overview = pictures.DrawOverview(run, &t, drawn)
			m.Reach, m.Divergence = pictures.DrawReach(run), pictures.DrawDivergence(run)
		}
		m.Errors, m.OtherErrors = story.ClientErrors(h, mostErrors)
		var listed []faultRow
		for _, f := range h.Faults[:min(len(h.Faults), pictures.MostFaults)] {
			if !f.Felt().OK || !f.Recovery.OK {
				m.Unverified++
			}
			listed = append(listed, faultRow{f, story.LostFiles(run, f.ID, mostLostFiles), story.DiskHits(run, f.ID, mostLostFiles)})
		}
		m.Faults, m.MoreFaults = listed, len(h.Faults)-len(listed)
		if h.Cut != nil {
			m.Cut = h.Cut.Error()
		}
	}
	m.addLogs(run)
	m.addPhases(run)
	m.Replicas = replicasOf(run)
	m.Explanation = explanationOf(run)
	m.Files = runFiles(run)
	if err := pageTemplate().Execute(w, &m); err != nil {
		return fmt.Errorf("results: drawing the page: %w", err)
	}
	return nil
}

// Picture draws the messages of the traced violation as a standalone SVG. The output is deterministic.
func Picture(w io.Writer, run *rundir.Run) error {
	m := struct {
		Style template.CSS
		Space *pictures.Spacetime
	}{Style: template.CSS(plot.Style)}
	for _, r := range story.BrokenResults(run) {
		if t := story.Tell(run, r, mostSteps, mostFaults); m.Space == nil {
			m.Space = pictures.DrawSpacetime(run, &t)
		}
	}

	var svg strings.Builder
	if err := pageTemplate().ExecuteTemplate(&svg, "picture", &m); err != nil {
		return fmt.Errorf("results: drawing the picture of the messages: %w", err)
	}

	_, err := io.WriteString(w, strings.Map(xmlCharacter, svg.String())) // Map also replaces invalid UTF-8.
	return err
}

// xmlCharacter replaces the characters that HTML templates let through, but that XML forbids even if they are escaped.
func xmlCharacter(r rune) rune {
	control := r < ' ' && r != '\t' && r != '\n' && r != '\r'
	if control || r == 0xFFFE || r == 0xFFFF {
		return '\uFFFD'
	}
	return r
}

func (m *pageModel) setVerdict(run *rundir.Run) {
	m.VerdictMark, m.VerdictClass = "?", "unknown"
	if run.Verdicts == nil {
		return
	}
	v := run.Verdicts.Verdict
	if run.Verdicts.Error != "" && v != checkers.Broken {
		m.VerdictMark, m.VerdictClass = "!", "broken"
		return
	}
	m.VerdictMark, m.VerdictClass = story.MarkOf(v), v.String()
}

func (m *pageModel) addClaims(run *rundir.Run, keyPages map[int32]string, anchors map[*checkers.Result]string) {
	if run.Verdicts == nil {
		return
	}
	for i := range run.Verdicts.Results {
		r := &run.Verdicts.Results[i]
		if story.Silent(&run.Test, r) {
			continue
		}
		row := claimRow{Result: *r, Class: r.Verdict.String(), Mark: story.ResultMark(r), Anchor: anchors[r]}
		row.Reason = story.Reason(run, i)
		if slices.ContainsFunc(m.Violations, func(v violationView) bool { return v.Result == r }) {
			// The violation's section has the headline, so the table has the full reason if that adds to it.
			reason := textfmt.Printable(r.Reason)
			row.Told, row.Reason = strings.Contains(row.Reason, reason), reason
		}
		if t := run.Test.TheoryOf(r.Claim); t != nil {
			row.Theory, row.Why = story.TheoryWord(t), t.Reason+story.TheoryOdds(t)
			row.Breach = t.Promised && r.Verdict == checkers.Broken
			m.Promiser = cmp.Or(t.By, "theory")
		}
		if r.Informational {
			row.Class, row.Theory = checkers.Unknown.String(), "information only"
			m.Promiser = cmp.Or(m.Promiser, "theory")
		}
		if r.Verdict == checkers.Broken {
			if run.History != nil {
				row.Key = textfmt.Clip(run.History.KeyName(r.Key), 60)
			}
			row.KeyPage = keyPages[r.Key]
		}
		m.Claims = append(m.Claims, row)
	}
}

func (m *pageModel) addPhases(run *rundir.Run) {
	if run.Verdicts == nil {
		return
	}
	parts := map[bool]*[]phaseRow{false: &m.Phases, true: &m.PhaseParts}
	whole := slices.ContainsFunc(run.Verdicts.Phases, func(p rundir.PhaseStats) bool { return p.Group == wholeGroup })
	for _, p := range run.Verdicts.Phases {
		row := phaseRow{PhaseStats: p, All: p.OK + p.Fail + p.Info, Ratio: "—"}
		if row.All > 0 {
			share := float64(p.OK) / float64(row.All)
			row.Ratio = textfmt.Share(p.OK, row.All)
			row.Width = plot.Round1(100 * share)
		}
		rows := parts[whole && p.Group != wholeGroup]
		row.First = len(*rows) == 0 || (*rows)[len(*rows)-1].Phase != p.Phase
		*rows = append(*rows, row)
	}
}

// wholeGroup is the group of all operations of a phase.
const wholeGroup = "all"

func testFacts(run *rundir.Run) []fact {
	t := &run.Test
	var out []fact
	add := func(name, format string, args ...any) {
		out = append(out, fact{name, fmt.Sprintf(format, args...)})
	}
	text := func(name, value string) {
		if value != "" {
			add(name, "%s", value)
		}
	}
	text("test", t.Name)
	if t.World == "" { // a history from elsewhere
		text("model", t.Workload)
		return out
	}
	text("world", t.World)
	text("system", t.System)
	text("setting", t.Setting)
	if t.N > 0 {
		add("N / R / W", "%d / %d / %d", t.N, t.R, t.W)
	}
	text("workload", t.Workload)
	if t.Synced().Plan.Nemesis == "" {
		add("faults", "none")
	}
	text("faults", t.Synced().Plan.Nemesis)
	add("seed", "%d", t.Seed)
	add("nodes", "%d", t.Nodes)
	text("zones", t.Zones)
	add("clients", "%d", t.Clients)
	add("keys", "%d", t.Keys)
	if t.Rate > 0 {
		add("rate", "%.3g operations per second", t.Rate)
	} else {
		add("rate", "unlimited")
	}
	if t.Burst > 1 {
		add("bursts", "%d times the rate around each fault", t.Burst)
	}
	text("release", t.Release)
	if t.MaxOps > 0 {
		add("maximum operations", "%s", textfmt.Count(t.MaxOps))
	}
	if t.LargeValues > 0 {
		add("values near the size limit", "%d", t.LargeValues)
	}
	text("values", t.Values)
	if t.QuietChecks {
		add("quiet checks", "after each heal")
	}
	if t.Preempt {
		add("goroutines", "preempted at seeded points")
	}
	if t.PlainDelays {
		add("delays", "uniform")
	}
	if t.TailDelay > 0 {
		add("delays", "1%% above %s", textfmt.Span(t.TailDelay))
	}
	if t.Backlog > 0 {
		add("backlog of a paused node", "at most %s", textfmt.Plural(t.Backlog, "message"))
	}
	add("operation timeout", "%s", textfmt.Span(t.OpTimeout))
	add("before faults", "%s", textfmt.Span(t.Before))
	add("under faults", "%s", textfmt.Span(t.During))
	add("recovery", "%s", textfmt.Span(t.Recovery))
	add("convergence limit", "at most %s", textfmt.Span(t.Settle))
	if t.RecoverWithin > 0 {
		add("recovery limit", "%s", textfmt.Span(t.RecoverWithin))
		add("start timeout", "%s", textfmt.Span(t.StartTimeout))
	}
	if !t.Started.IsZero() {
		add("started", "%s", t.Started.UTC().Format(time.RFC3339))
	}
	if v := run.Verdicts; v != nil {
		text("history hash", v.HistoryHash)
	}
	return out
}

func runFiles(run *rundir.Run) []file {
	files := []file{{rundir.TestFile, "the test configuration"}}
	if run.HasReport {
		files = append(files, file{rundir.ReportFile, "a bug report, to paste into an issue"})
	}
	if name := run.Test.SubjectFile; name != "" {
		files = append(files, file{rundir.SubjectDir + "/" + name, "the subject file"})
	}
	if run.Statements != nil {
		files = append(files, file{rundir.StatementsFile, "the statements of the counterexamples"})
	}
	if run.History != nil {
		files = append(files, file{rundir.HistoryFile, "every operation and fault"})
	}
	if run.Verdicts != nil {
		files = append(files, file{rundir.VerdictsFile, "the verdicts"})
	}
	if run.Replicas != nil {
		files = append(files, file{rundir.ReplicasFile, "the final state of each replica"})
	}
	if run.Stacks != nil {
		files = append(files, file{rundir.StacksTextFile, "the goroutines of every node when the system was stuck"})
	}
	if run.Explanation != nil {
		files = append(files, file{rundir.ExplanationFile, "the result of assay explain"})
	}
	if run.Trace != nil {
		files = append(files, file{rundir.TraceFile, "messages around the violation"}, file{rundir.PictureFile, "the message diagram"})
	}
	for _, name := range run.Counterexamples {
		files = append(files, file{name, "the minimal violation, for assay check"})
	}
	for _, p := range run.KeyPages {
		what := "Porcupine's visualization of a key"
		if run.History != nil {
			what = "Porcupine's visualization of key " + textfmt.Clip(run.History.KeyName(int32(p.N)), 60)
		}
		files = append(files, file{p.File, what})
	}
	return files
}

func nodeList(nodes []int) string {
	s := fmt.Sprint(nodes)
	return s[1 : len(s)-1]
}

// lead returns the sentences below the title.
func lead(run *rundir.Run) []string {
	lines := append(story.Incomplete(run), story.Findings(run)...)
	if s := story.Expectation(run); s != "" {
		lines = append(lines, s)
	}
	lines = append(lines, story.Habits(run)...)
	return append(lines, story.Remedies(run)...)
}

// summary returns the facts of a run that are not in its [lead].
func summary(run *rundir.Run) []string {
	lines := story.Facts(run)[len(story.Incomplete(run)):]
	if v := run.Verdicts; v != nil && v.Verdict == checkers.Held && v.Error == "" && run.Test.World != "" {
		lines = append(lines, story.Thoroughness(v.Verdict))
	}
	return lines
}
