package gotest

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/leadership"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// These widths leave room within 120 columns for what go test adds to a log: a file name, or an indentation.
const firstLineWidth, lineWidth = 92, 112

func (k *test) logWrapped(text string) {
	k.Helper()
	k.Log(strings.TrimSpace(textfmt.Wrap(firstLineWidth, "", "", text)))
}

func (k *test) ordinaryRuns(l *ledger.Ledger) ledger.Count {
	return l.Counts[ledger.Series{Scope: campaign.ScopeOf(&k.base)}]
}

// describeRuns counts the runs of a test.
func (k *test) describeRuns(l *ledger.Ledger, all *series) string {
	runs := k.ordinaryRuns(l).Runs
	text := fmt.Sprintf("%s in %s", textfmt.Plural(runs, "run"), label.World(k.base.World))
	if runs > 1 {
		text += fmt.Sprintf(", seeds %d to %d", k.base.Seed, k.base.Seed+uint64(runs)-1)
	}
	if all.aimed > 0 {
		text += ", and " + textfmt.Plural(all.aimed, "aimed run")
	}
	return text
}

// requireHeld fails a test in which no run failed, if it expected a violation or lacks evidence.
func (k *test) requireHeld(l *ledger.Ledger, all *series) {
	k.Helper()
	total := k.ordinaryRuns(l)
	runs := textfmt.Plural(total.Runs+all.aimed, "run")
	evidence := strings.TrimSpace(l.GridText(lineWidth) + wrapEach(xslices.Map(l.Remarks(), withTestFlags)))
	if k.opts.breaks != "" {
		k.Fatalf("none of %s broke %s, which was expected\n%s; %d undecided\n%s",
			runs, k.opts.breaks, k.describeRuns(l, all), total.Undecided, evidence)
	}
	if l.Status() != tally.Held {
		k.Fatalf("the test could not be decided, and none of %s broke a promise\n%s%s",
			runs, evidence, k.undecidedReport(all.undecided))
	}
}

// summarize prints the verdict of a passing test, what it did not test, and how to go on.
func (k *test) summarize(l *ledger.Ledger, all *series) {
	k.Helper()
	operation := "operation"
	if d, err := k.base.Deployed(); err == nil && d.Native {
		operation = "native " + cmp.Or(k.base.Workload, "store") + " operation"
	}
	facts := []string{textfmt.Plural(all.ops, operation) + " under " + textfmt.Plural(all.faults, "fault")}
	if all.crossCheck.Keys > 0 {
		facts = append(facts, all.crossCheck.String())
	}
	if changes := leadership.Count(all.leader); changes != "" {
		facts = append(facts, changes)
	}

	sentences, names := k.untested(l, all)
	if all.code.Files != nil {
		// Tests share the directory. That of t.TempDir would be gone before the user could open the file.
		profile := filepath.Join(cmp.Or(k.usableRoot(), os.TempDir()), "coverage-"+rand.Text()[:8]+".out")
		sentences = append(sentences, all.code.Report(profile)...)
	}
	untested, next := wrapEach(sentences), "To search further, add -assay.for=5m."
	if k.flags.during > 0 {
		next = fmt.Sprintf("To search other seeds, add -assay.seed=%d.", k.base.Seed+uint64(k.ordinaryRuns(l).Runs))
	}

	var hidden []string // what -assay.details would add
	if strings.Count(untested, "\n") > 2 && !k.flags.details {
		untested = wrapEach(append(l.Excuses(), "Not tested: "+ledger.Largest(names, 180)+"."))
		hidden = append(hidden, "the reasons")
	}
	if experiment.WorldNamed(k.base.World).Compiled && !k.flags.details {
		hidden = append(hidden, "the code that never ran")
	}
	if hidden != nil {
		next = "For " + textfmt.List(hidden) + ", add -assay.details. " + next
	}

	verdict := all.accepted.verdict() + ": " + k.describeRuns(l, all) + "\n"
	if all.cases == 0 || k.flags.details { // Otherwise the regression cases have taken this line.
		verdict += wrapEach([]string{strings.Join(facts, "; ") + "."})
	}
	k.Log(verdict + l.GridText(lineWidth) + untested + next)
	if !testing.Verbose() && len(l.Remarks()) > 0 { // The log of a passing test is not shown.
		k.print(all.accepted.verdict() + "\n" + untested + next)
	}
}

// untested returns what qualifies a pass, both as sentences and as short names.
func (k *test) untested(l *ledger.Ledger, all *series) (sentences, names []string) {
	sentences, names = l.Remarks(), l.Untested()
	add := func(name string, more ...string) {
		sentences = append(sentences, more...)
		names = append(names, name)
	}
	if k.flags.details {
		sentences = append(sentences, missingSituations(l)...)
	}
	if leadership.Unchanged(all.leader) {
		add("failover", leadership.Describe(all.leader))
	}
	if note := k.base.EmulationNote(); note != "" {
		add("the store's own "+k.base.Workload+" operations", note)
	}
	if suspended := suspendedPromises(l); suspended != nil {
		add("the claims marked -", suspended...)
	}
	if total := k.ordinaryRuns(l); all.undecided != nil {
		add(textfmt.Plural(total.Undecided, "undecided seed"),
			fmt.Sprintf("%s (%s); the first has seed %d", total.Tally, tally.Policy, all.undecided.Spec.Seed))
	}
	return sentences, names
}

// missingSituations lists the situations that a remark only counts.
func missingSituations(l *ledger.Ledger) (sentences []string) {
	for _, o := range l.Missing() {
		if o.Abridged() {
			count := textfmt.Plural(len(o.Descriptions), "situation")
			sentences = append(sentences, "The "+count+" without a run: "+strings.Join(o.Descriptions, "; ")+".")
		}
	}
	return sentences
}

func wrapEach(sentences []string) (text string) {
	for _, s := range sentences {
		text += textfmt.Wrap(lineWidth, "", "  ", s)
	}
	return text
}

// print writes a line that, unlike a log, is shown without -v when go test runs in the package's directory.
func (k *test) print(text string) {
	fmt.Printf("assay: %s: %s\n", k.Name(), textfmt.Terminal(text))
}

// suspendedPromises returns a line for each fault that suspends claims which were checked under other faults.
func suspendedPromises(l *ledger.Ledger) (lines []string) {
	var all []checkers.Claim
	promised := map[string][]checkers.Claim{} // by fault
	for o, e := range l.Evidence {
		if claim, _ := checkers.Define(o.Claim); e.Need > 0 && !claim.Incidental {
			all = append(all, o.Claim)
			promised[o.Fault] = append(promised[o.Fault], o.Claim)
		}
	}
	all = checkers.SortClaims(all)
	for _, fault := range slices.Sorted(maps.Keys(promised)) {
		suspended := xslices.Without(all, promised[fault]...)
		if len(suspended) > 0 {
			lines = append(lines, fmt.Sprintf("Not tested under %s: %s, which the setting does not promise under that fault.",
				fault, checkers.ListClaims(suspended)))
		}
	}
	return lines
}
