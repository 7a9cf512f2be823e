// Package story writes the text report of a run. [Story] is the summary that a command prints,
// [Headline] names the anomaly of a result, and [Tell] describes one violation step by step. Pictures
// and pages use the same formatting of operations, values and times.
package story

import (
	"cmp"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/leadership"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results/rundir"
)

// text accumulates a report, wrapped to a width.
type text struct {
	strings.Builder
	width int
}

func (t *text) wrap(head, indent, s string) { t.WriteString(textfmt.Wrap(t.width, head, indent, s)) }

// The limits on the operations in a report, and on the faults among them in a run that was not shrunk.
const mostStorySteps, mostStoryFaults = 8, 2

// Story returns a run's report in about 30 lines of plain text: the verdict, the load and the faults, the claims,
// the first violation, a summary and next steps. The last line is the replay command.
func Story(run *rundir.Run) string { return In(run, textfmt.Width) }

// In is [Story] in lines of a width, which only commands and names of files exceed.
func In(run *rundir.Run, width int) string {
	b := text{width: width}
	b.wrap(strings.ToUpper(VerdictText(run))+"  ", "  ", textfmt.Printable(Title(&run.Test)))
	for _, line := range Findings(run) {
		b.wrap("", "  ", line)
	}
	b.WriteString("\n")
	for _, line := range Facts(run) {
		b.wrap("", "  ", line)
	}
	storyVersions(&b, run)
	if v := run.Verdicts; v != nil && len(v.Results) > 0 && !onlyScriptFailed(run) {
		b.WriteString("\nClaims\n")
		storyClaims(&b, run)
	}
	if run.History != nil && run.Test.World != "" {
		storyErrors(&b, run.History)
	}
	storyViolations(&b, run)
	if life := LifeStory(run, width); life != "" {
		fmt.Fprintf(&b, "\n%s (%s)\n%s", LifeTitle, ClaimText(run.Explanation.Claim), life)
	}
	storyStacks(&b, run)
	storyHabits(&b, run)
	b.WriteString("\n")
	for _, line := range append([]string{answer(run)}, Remedies(run)...) {
		b.wrap("", "  ", line)
	}
	if len(run.Test.Local) > 0 {
		b.wrap("", "  ", label.PortableCode)
		fmt.Fprintf(&b, "%-15s %s\n", label.InLocal+":", textfmt.Printable(textfmt.Command(run.Test.Local)))
	}
	if run.Path != "" {
		fmt.Fprintf(&b, "Run directory:  %s (open %s)\n", textfmt.Printable(run.Path), rundir.PageFile)
	}
	if run.Path != "" && BrokenResults(run) != nil && (run.Statements != nil || run.Test.SubjectFile != "" || Versions(run) != nil) {
		fmt.Fprintf(&b, "Bug report:     %s\n", textfmt.Printable(filepath.Join(run.Path, rundir.ReportFile)))
	}
	if run.Path != "" && run.Test.World != "" && BrokenResults(run) != nil {
		fmt.Fprintf(&b, "Logs:           %s\n", LogsCommand(run))
	}
	storyInspection(&b, run)
	storyExplainCommand(&b, run)
	if len(run.Test.Standalone) > 0 {
		fmt.Fprintf(&b, "From the file:  %s\n", textfmt.Printable(textfmt.Command(run.Test.Standalone)))
	}
	if len(run.Test.Replay) > 0 {
		fmt.Fprintf(&b, "Run it again:   %s\n", textfmt.Printable(run.Test.ReplayCommand()))
	}
	return textfmt.Terminal(b.String())
}

// storyViolations reports the most serious violation. Of the other ones it reports those that are about
// a lagging node, by that node's faults alone, unless the report already has all of those faults.
func storyViolations(b *text, run *rundir.Run) {
	reported := false
	var listed []*history.Fault
	for _, r := range BrokenResults(run) {
		if reported && r.Claim != checkers.Converges && r.Claim != checkers.Recovers {
			continue
		}
		t := Tell(run, r, mostStorySteps, mostStoryFaults)
		switch {
		case !reported && (t.Steps != nil || t.Ending != ""):
			storyViolation(b, t)
			reported = true
		case slices.ContainsFunc(t.faults, func(f *history.Fault) bool { return !slices.Contains(listed, f) }):
			storyFaultsAlone(b, t)
		}
		listed = append(listed, t.faults...)
	}
}

func storyFaultsAlone(b *text, t Telling) {
	switch claim := ClaimText(t.Result.Claim); {
	case len(t.Sequence) > len(t.Steps):
		fmt.Fprintf(b, "\nSteps that broke %s\n", claim)
		storySteps(b, t)
	case t.faults != nil:
		fmt.Fprintf(b, "\nFaults before %s broke\n", claim)
		storyFaults(b, t)
	}
}

func storySteps(b *text, t Telling) {
	width := 0
	for _, s := range t.Sequence {
		width = max(width, len([]rune(s.When)))
	}
	digits := len(fmt.Sprint(len(t.Sequence)))
	for _, s := range t.Sequence {
		head := fmt.Sprintf("  %*d. %-*s  ", digits, s.Number, width, s.When)
		b.wrap(head, textfmt.Spaces(len([]rune(head))), s.Text)
		storySent(b, textfmt.Spaces(5), t.Sent[s.Op])
	}
}

func storyFaults(b *text, t Telling) {
	for _, f := range t.Earlier {
		b.wrap("  preceded by  ", textfmt.Spaces(15), f)
	}
	for _, f := range t.Meanwhile {
		b.wrap("  during       ", textfmt.Spaces(15), textfmt.Printable(f))
	}
	for _, f := range t.Later {
		b.wrap("  followed by  ", textfmt.Spaces(15), f)
	}
	if t.Caveat != "" {
		b.wrap("  ", "  ", t.Caveat)
	}
}

// VerdictText is the verdict in a word or two.
func VerdictText(run *rundir.Run) string {
	switch {
	case run.Verdicts == nil:
		return "not checked"
	case run.Verdicts.Interrupted() && run.Verdicts.Verdict != checkers.Broken:
		return rundir.Interrupted
	case run.Verdicts.Error != "" && run.Verdicts.Verdict != checkers.Broken:
		return "run failed"
	case onlyScriptFailed(run):
		return "script failed"
	case unpromised(run):
		return "held, not promised"
	}
	return run.Verdicts.Verdict.String()
}

// onlyScriptFailed reports whether a checked run has a failed script, and no broken claim. All claims are then unknown.
func onlyScriptFailed(run *rundir.Run) bool {
	failed := run.Account != nil && run.Account.Script != nil && run.Account.Script.Failed
	return failed && run.Verdicts.Verdict != checkers.Broken
}

// Title is what was tested, in a line.
func Title(t *rundir.Test) string {
	what := quorum.Sizes{N: t.N, R: t.R, W: t.W}.Label(cmp.Or(label.Setting(t.Subject, t.Setting), t.System, t.Name))
	if t.World == "" { // a history from elsewhere
		return what
	}
	under := FaultSummary(t)
	if len(t.Script) > 0 {
		under = "a script with " + under
	}
	return fmt.Sprintf("%s under %s (%s, seed %d)", what, under, label.WorldTag(t.World), t.Seed)
}

// FaultSummary returns the fault list of a run. It names the kinds that were scheduled instead if the run was shrunk,
// or if the list is long or lacks one of them.
func FaultSummary(t *rundir.Test) string {
	const longest = 80
	list := t.Synced().Plan.Nemesis
	if schedule, err := nemesis.Decode(t.Schedule); err == nil && (t.Small || len(list) > longest || nemesis.Unlisted(list, schedule) != nil) {
		var kinds []string
		for _, e := range schedule {
			if kind := e.Fault.Kind(); !slices.Contains(kinds, kind) {
				kinds = append(kinds, kind)
			}
		}
		if kinds != nil || t.Small {
			list = strings.Join(kinds, ",")
		}
	}
	if list == "" || list == "none" {
		return "no fault"
	}
	return list
}

// tally counts what a history holds.
type tally struct {
	optext.Tally
	byKind []kindCount // faults, in order of first appearance
	// noEffect, notLasting and notHealed are the faults without proof.
	noEffect, notLasting, notHealed []*history.Fault
}

type kindCount struct {
	kind string
	n    int
}

func tallyOf(h *history.History) tally {
	var t tally
	for i := range h.Ops {
		t.Count(&h.Ops[i])
	}
	for i := range h.Faults {
		f := &h.Faults[i]
		k := slices.IndexFunc(t.byKind, func(k kindCount) bool { return k.kind == f.Kind })
		if k < 0 {
			k = len(t.byKind)
			t.byKind = append(t.byKind, kindCount{kind: f.Kind})
		}
		t.byKind[k].n++
		switch {
		case !f.Effect.OK:
			t.noEffect = append(t.noEffect, f)
		case !f.Felt().OK:
			t.notLasting = append(t.notLasting, f)
		}
		if !f.Recovery.OK {
			t.notHealed = append(t.notHealed, f)
		}
	}
	return t
}

// Incomplete returns the line that says why a run did not finish, or nil if it finished.
func Incomplete(run *rundir.Run) []string {
	switch v := run.Verdicts; {
	case v.Interrupted():
		return []string{"The run was interrupted. This report covers the part that ran."}
	case v != nil && v.Error != "":
		return []string{"The run failed: " + textfmt.Printable(v.Error)}
	}
	return nil
}

// Facts are the lines about what was done. They begin with [Incomplete].
func Facts(run *rundir.Run) []string {
	lines := Incomplete(run)
	t, h := &run.Test, run.History
	cut := run.Verdicts.Interrupted()
	if h == nil {
		return append(lines, "No history was recorded.")
	}
	if t.World == "" {
		return slices.Concat(lines, elsewhere(h), crossCheck(run))
	}
	leader := leadership.Of(run.Account)
	if leadership.Unchanged(leader) { // it qualifies the verdict
		lines = append(lines, leadership.Describe(leader))
	}
	if t.Emulated != "" {
		lines = append(lines, textfmt.Printable(t.Emulated.Note(t.Workload)))
	}
	if t.Native {
		lines = append(lines, textfmt.Printable(rundir.NativeNote(t.Workload)))
	}
	lines = append(lines, load(t, h))
	lines = append(lines, roles(run.Account)...)
	lines = append(lines, zones(run.Account)...)
	if a := run.Account; a != nil && a.EndedEarly != "" {
		lines = append(lines, "The run ended early, because "+textfmt.Printable(a.EndedEarly)+".")
	} else if run.Account.MissedWait() != nil {
		lines = append(lines, "The run ended because a quiet check reached its bound.")
	} else if run.Verdicts != nil && run.Verdicts.Stopped {
		lines = append(lines, "The load stopped at the first violation, as requested.")
	}
	n := tallyOf(h)
	if len(h.Ops) > 0 {
		lines = append(lines, fmt.Sprintf("%s: %s.", textfmt.Plural(len(h.Ops), "operation"), &n.Tally))
	}
	lines = append(lines, n.faults(len(h.Faults), cut, faultsRejected(run)))
	if leader != nil && !leadership.Unchanged(leader) {
		lines = append(lines, leadership.Describe(leader))
	}
	lines = append(lines, restarts(run.Account)...)
	lines = append(lines, siteCrashes(run.Account)...)
	lines = append(lines, allLostFiles(run)...)
	lines = append(lines, fileSystemNotes(run)...)
	lines = append(lines, allDiskHits(run.Account)...)
	lines = append(lines, Intolerable(run)...)
	lines = append(lines, crossCheck(run)...)
	lines = append(lines, expectedLogs(run.Account)...)
	lines = append(lines, assertions(run.Account)...)
	if run.Account != nil {
		for _, w := range run.Account.Warnings {
			lines = append(lines, "Warning: "+textfmt.Printable(w))
		}
		lines = append(lines, linksOut(run.Account)...)
		lines = append(lines, syncsUntested(run)...)
	}
	lines = append(lines, emptyReads(h)...)
	lines = append(lines, failedChange(h, BrokenResults(run))...)
	if h.Cut != nil {
		lines = append(lines, "The history is truncated: "+textfmt.Printable(h.Cut.Error()))
	}
	return lines
}

// load describes the size and the phases of a run.
func load(t *rundir.Test, h *history.History) string {
	if len(t.Script) > 0 && t.Script[len(t.Script)-1].Own != nil {
		return fmt.Sprintf("The script used only its own clients, on %s.", textfmt.Plural(t.Nodes, "node"))
	}
	if len(h.Ops) == 0 {
		return "The run ended before its first operation."
	}
	ran := fmt.Sprintf("Ran %s on %s with %s on %s", textfmt.Span(time.Duration(h.End())),
		textfmt.Plural(t.Nodes, "node"), textfmt.Plural(t.Clients, "client"), textfmt.Plural(usedKeys(h), "key"))
	if len(h.Phases) > 0 && len(h.Faults) > 0 { // Without faults, the phases do not differ.
		var phases []string
		for _, p := range h.Phases {
			length := time.Duration(min(p.End, h.End()) - p.Start)
			phases = append(phases, textfmt.Printable(p.Name)+" "+textfmt.Span(length))
		}
		ran += ": " + strings.Join(phases, ", ")
	}
	return ran + "."
}

// crossCheck returns the line that counts the keys on which Porcupine agrees, if it checked any.
func crossCheck(run *rundir.Run) []string {
	if run.Verdicts != nil {
		if c := checkers.CrossCheckOf(run.Verdicts.Results); c.Keys > 0 {
			return []string{c.String() + "."}
		}
	}
	return nil
}

// Severity is the line that says whether the setting tolerates the faults, if that is known.
func Severity(run *rundir.Run) []string {
	if run.Verdicts == nil || run.Verdicts.Severity == nil || run.Test.Survives == nil {
		return nil
	}
	s, relation := run.Verdicts.Severity, "more than"
	if s.Survivable {
		relation = "no more than"
	}
	return []string{fmt.Sprintf("Up to %s faulty at once, %s this setting tolerates (%d).",
		textfmt.Counted(len(s.Faulty), "node was", "nodes were"), relation, *run.Test.Survives)}
}

// Intolerable is [Severity] if the setting does not tolerate the faults, and nil otherwise. It adds what follows from
// that, so that it does not read like an excuse.
func Intolerable(run *rundir.Run) []string {
	if line := Severity(run); line != nil && !run.Verdicts.Severity.Survivable {
		return []string{line[0] + " That limit concerns only its availability."}
	}
	return nil
}

// elsewhere is what is known of a history that another tool recorded.
func elsewhere(h *history.History) []string {
	processes := map[int32]bool{}
	for i := range h.Ops {
		processes[h.Ops[i].Process] = true
	}
	n := tallyOf(h)
	lines := []string{fmt.Sprintf("%s by %s on %s: %s.", textfmt.Plural(len(h.Ops), "operation"),
		textfmt.Plural(len(processes), "client"), textfmt.Plural(usedKeys(h), "key"), &n.Tally)}
	if len(h.Faults) > 0 {
		lines = append(lines, n.faults(len(h.Faults), false, false))
	}
	if h.Cut != nil {
		lines = append(lines, "The history is truncated: "+textfmt.Printable(h.Cut.Error()))
	}
	return lines
}

// faultsRejected reports whether the checkers, which have more evidence than the history, found the
// faults insufficient.
func faultsRejected(run *rundir.Run) bool {
	return run.Verdicts != nil && slices.ContainsFunc(run.Verdicts.Results, func(r checkers.Result) bool {
		return !Silent(&run.Test, &r) && (len(r.Unverified) > 0 || slices.Contains(r.Causes, verdict.UnverifiedFaults))
	})
}

// faults describes the injected faults, and whether they took effect. A run that ended early may have unverified
// ones.
func (t *tally) faults(all int, cut, rejected bool) string {
	if all == 0 {
		return "No faults."
	}
	var kinds []string
	for _, k := range t.byKind {
		kinds = append(kinds, textfmt.Count(k.n)+" "+textfmt.Printable(k.kind))
	}
	s, verified := textfmt.Plural(all, "fault")+": "+textfmt.List(kinds), "; all took effect and were healed."
	if all == 1 {
		s, verified = "1 fault: "+textfmt.Printable(t.byKind[0].kind), "; it took effect and was healed."
	}
	if rejected {
		verified = "; injected and healed, but the requested faults were NOT ALL VERIFIED."
	}
	if cut {
		return s + "."
	}
	if len(t.noEffect)+len(t.notLasting)+len(t.notHealed) == 0 {
		return s + verified
	}
	for _, lack := range []struct {
		of    string
		from  []*history.Fault
		proof func(*history.Fault) history.Proof
	}{
		{"TAKE EFFECT", t.noEffect, func(f *history.Fault) history.Proof { return f.Effect }},
		{"STAY ACTIVE", t.notLasting, func(f *history.Fault) history.Proof { return f.InForce }},
		{"HEAL", t.notHealed, func(f *history.Fault) history.Proof { return f.Recovery }},
	} {
		if n := len(lack.from); n > 0 {
			f := lack.from[0]
			s += fmt.Sprintf("; %d NOT VERIFIED TO %s, first %s: %s", n, lack.of, textfmt.Printable(FaultName(f)), ProofText(lack.proof(f)))
		}
	}
	return s + "."
}

// ProofText is the evidence, or that there is none. Only that of a success is shortened, because that
// of a failure may end in a remedy.
func ProofText(p history.Proof) string {
	if p.Evidence == "" {
		return "no evidence"
	}
	if !p.OK {
		return textfmt.Printable(p.Evidence)
	}
	return textfmt.Clip(textfmt.Printable(p.Evidence), 100)
}

// MarkOf gives verdicts a shape besides their word.
func MarkOf(v checkers.Verdict) string {
	switch v {
	case checkers.Held:
		return "✓"
	case checkers.Broken:
		return "✗"
	}
	return "?"
}

// ResultMark is [MarkOf] for a result, which may be no more than information.
func ResultMark(r *checkers.Result) string {
	if r.Informational {
		return "·"
	}
	return MarkOf(r.Verdict)
}

// InformationOnly explains an informational result.
const InformationOnly = "Information only: the setting does not promise this claim. Add it to --claims to make it count."

// ClaimText is a claim's name, which a user's own checker may have given.
func ClaimText(c checkers.Claim) string { return textfmt.Clip(textfmt.Printable(string(c)), 40) }

func storyClaims(b *text, run *rundir.Run) {
	test, results := &run.Test, run.Verdicts.Results
	width, silent := 0, []checkers.Claim{}
	for i := range results {
		width = max(width, len([]rune(ClaimText(results[i].Claim))))
	}
	for i := range results {
		r := &results[i]
		if Silent(test, r) {
			if r.Claim != checkers.Tested {
				silent = append(silent, r.Claim)
			}
			continue
		}
		head := fmt.Sprintf("  %s %-*s  %-7s  ", ResultMark(r), width, ClaimText(r.Claim), r.Verdict)
		indent := textfmt.Spaces(4 + width + 11)
		b.wrap(head, indent, Reason(run, i))
		if r.Informational {
			b.wrap(indent, indent, InformationOnly)
		} else if s := theoryComment(test.TheoryOf(r.Claim), r.Verdict); s != "" {
			b.wrap(indent, indent, s)
		}
		for _, f := range r.Figures {
			b.wrap(indent, indent+"  ", textfmt.Printable(f.String()))
		}
		if r.Claim != checkers.BoundedStaleness || len(r.Visibility) == 0 { // The command check -v prints the others.
			continue
		}
		b.wrap(indent, indent, "visibility by time since the acknowledgement:")
		for _, v := range r.Visibility {
			b.wrap(indent+"  ", indent+"  ", v.String())
		}
	}
	if len(silent) > 0 {
		b.wrap("  ", "  ", "This run is too small to decide "+checkers.ListClaims(silent)+".")
	}
	all, claims := test.Theory, promised(test, results, silent)
	switch {
	case len(test.UntilExcepted) > 0: // some claim is not promised under all of the faults
	case len(all) == 0 || claims == "" || slices.ContainsFunc(all, func(t rundir.Theory) bool { return !t.Promised }):
	case all[0].By == rundir.ByDefault:
		b.wrap("", "  ", "The setting lists no promises, so by default it promises "+claims+".")
	default:
		by := textfmt.Printable(cmp.Or(all[0].By, "Theory"))
		hasFaults := run.History == nil || len(run.History.Faults) > 0
		b.wrap("", "  ", by+" promises "+claims+" for this setting"+when(hasFaults, ", under these faults")+".")
	}
}

// promised names the claims that the setting promises, or returns "" if none is left. It omits the
// silent ones, which have no line, and forbidden log patterns, which may come from a flag.
func promised(test *rundir.Test, results []checkers.Result, silent []checkers.Claim) string {
	omitted := func(c checkers.Claim) bool {
		return c == checkers.NoForbiddenLog || slices.Contains(silent, c) || test.TheoryOf(c) == nil
	}
	if !slices.ContainsFunc(results, func(r checkers.Result) bool { return r.Claim != checkers.Tested && omitted(r.Claim) }) {
		return "each of these claims"
	}
	var names []string
	for _, t := range test.Theory {
		if !omitted(t.Claim) {
			names = append(names, ClaimText(t.Claim))
		}
	}
	if names == nil {
		return ""
	}
	return textfmt.List(names)
}

// Reason returns the [Headline] of result i. An untested result quotes the reason of the first
// result, which is shown only once. A result stored without a code may be untested too.
func Reason(run *rundir.Run, i int) string {
	results := run.Verdicts.Results
	line := Headline(run, &results[i])
	if c := results[i].Code; c != checkers.Untested && c != "" {
		return line
	}
	return strings.TrimSuffix(line, ": "+textfmt.Printable(results[0].Reason))
}

// Silent reports whether a result is omitted from reports, because a shrunk run could not decide it.
func Silent(test *rundir.Test, r *checkers.Result) bool {
	return test.Small && r.Verdict == checkers.Unknown
}

// BrokenResults returns the broken results, the most serious first: promised claims, then by severity, then in the
// order of checking.
func BrokenResults(run *rundir.Run) []*checkers.Result {
	if run.Verdicts == nil {
		return nil
	}
	var broken []*checkers.Result
	for i := range run.Verdicts.Results {
		if r := &run.Verdicts.Results[i]; r.Verdict == checkers.Broken && !r.Informational {
			broken = append(broken, r)
		}
	}
	light := func(r *checkers.Result) int {
		d, _ := checkers.Define(r.Claim)
		if t := run.Test.TheoryOf(r.Claim); t != nil && !t.Promised {
			return d.Symptom + 1000
		}
		return d.Symptom
	}
	slices.SortStableFunc(broken, func(a, b *checkers.Result) int { return light(a) - light(b) })
	return broken
}

func storyViolation(b *text, t Telling) {
	if len(t.Steps) == 0 && t.Ending == "" {
		return
	}
	if d, _ := checkers.Define(t.Result.Claim); d.Told { // its headline has all details
		if t.Frames != nil {
			b.WriteString("\nWhere the node crashed\n  " + strings.Join(t.Frames, "\n  ") + "\n")
		}
		storyFaultsAlone(b, t)
		return
	}
	fmt.Fprintf(b, "\nWhy %s is broken", ClaimText(t.Result.Claim))
	if t.Key != "" {
		fmt.Fprintf(b, ", on key %s", textfmt.Printable(textfmt.Clip(t.Key, 40)))
	}
	b.WriteString("\n")
	if t.More > 0 {
		fmt.Fprintf(b, "     … and %s that these depend on\n", textfmt.Plural(t.More, "operation"))
	}
	storySteps(b, t)
	if t.staleAtEnd() && t.Ending != "" {
		b.wrap(fmt.Sprintf("  %d. ", len(t.Sequence)+1), textfmt.Spaces(5), t.Ending)
		t.Ending = ""
	}
	switch {
	case t.Result.Rule != "":
		b.wrap("  but  ", textfmt.Spaces(7), textfmt.Printable(t.Result.Rule))
	case t.Plain:
	case t.Anomaly != nil:
		storyAnomaly(b, t)
	case len(t.Because) > 0:
		b.wrap("  but  ", textfmt.Spaces(7), strings.Join(t.Because, "; ")+": no order satisfies all of these")
	case t.NoOrder():
		b.WriteString("  but no order of these operations explains their results\n")
	}
	storyFaults(b, t)
	if t.Ending != "" {
		b.wrap("  ", "  ", t.Ending)
	}
}

// TheoryWord is "promised" or "not promised", "" where nothing is known.
func TheoryWord(t *rundir.Theory) string {
	switch {
	case t == nil:
		return ""
	case t.Promised:
		return "promised"
	}
	return "not promised"
}

// theoryComment explains a verdict that differs from the expectation. It returns "" if they agree.
func theoryComment(t *rundir.Theory, v checkers.Verdict) string {
	switch {
	case t == nil:
		return ""
	case t.Promised && v == checkers.Broken:
		return "Unexpected, because " + cmp.Or(t.Reason, "it is promised") + "."
	case !t.Promised && v == checkers.Broken:
		return "As expected: " + cmp.Or(t.Reason, "it is not promised") + "."
	case !t.Promised && v == checkers.Held:
		return "Not promised: " + t.Reason + TheoryOdds(t) + "."
	}
	return ""
}

// TheoryOdds says how often a claim that nothing promises is broken.
func TheoryOdds(t *rundir.Theory) string {
	switch {
	case t.Promised || t.Runs == 0:
		return ""
	case t.Broken == 0:
		return fmt.Sprintf("; it also held in all %d runs of assay matrix", t.Runs)
	}
	n := math.Round(float64(t.Runs) / float64(t.Broken))
	if n < 2 {
		return "; it is broken in nearly every run of assay matrix, which puts more load on fewer keys"
	}
	return fmt.Sprintf("; it is broken in about 1 of %.0f runs of assay matrix, which puts more load on fewer keys", n)
}

// unpromised reports whether the run held although some of its claims are not promised.
func unpromised(run *rundir.Run) bool {
	if run.Verdicts == nil || run.Verdicts.Verdict != checkers.Held {
		return false
	}
	for _, r := range run.Verdicts.Results {
		if t := run.Test.TheoryOf(r.Claim); t != nil && !t.Promised && !r.Informational {
			return true
		}
	}
	return false
}
