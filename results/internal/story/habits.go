package story

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results/rundir"
)

// A habit is a behaviour that breaks a claim, although some correct stores choose it. Only the store's author knows
// whether it is deliberate, so the run fails, and its report shows how to declare the habit.
type habit struct {
	observed string // sentences that introduce the line
	line     string // for the top level of a subject file
}

func (h habit) String() string { return h.observed + " " + h.line }

// Habits returns a paragraph for each deliberate behaviour that could explain a violation. Each ends with the line of
// a subject file that declares the behaviour.
func Habits(run *rundir.Run) (paragraphs []string) {
	for _, h := range habitsOf(run, BrokenResults(run)...) {
		paragraphs = append(paragraphs, h.String())
	}
	return paragraphs
}

// storyHabits prints each declaration on a line of its own, so that it can be copied.
func storyHabits(b *text, run *rundir.Run) {
	for _, h := range habitsOf(run, BrokenResults(run)...) {
		b.WriteString("\n")
		b.wrap("", "", h.observed)
		b.WriteString("  " + h.line + "\n")
	}
}

// habitsOf returns the habits that could explain some of the broken results.
func habitsOf(run *rundir.Run, broken ...*checkers.Result) (habits []habit) {
	if run.Account == nil || run.History == nil {
		return nil
	}
	breaks := func(c checkers.Claim) bool {
		return slices.ContainsFunc(broken, func(r *checkers.Result) bool { return r.Claim == c })
	}

	if breaks(checkers.Recovers) || breaks(checkers.Converges) {
		if h, ok := idleAfterDiskError(run); ok {
			habits = append(habits, h)
		}
	}
	if breaks(checkers.Recovers) || breaks(checkers.NoCrash) {
		if h, ok := refusalAfterSiteCrash(run); ok {
			habits = append(habits, h)
		}
	}
	return habits
}

// idleAfterDiskError finds a process that has not resumed its work since a disk error.
func idleAfterDiskError(run *rundir.Run) (habit, bool) {
	for _, f := range run.History.Faults {
		if !run.Account.Traits(&f).Any(harness.FailsDisk) || f.End == history.Never {
			continue
		}

		for _, node := range failedNodes(run.Account, &f) {
			omitted := omittedWork(run, node, f.End)
			if omitted == "" || restartedSince(run, node, &f) {
				continue
			}
			return habit{
				observed: fmt.Sprintf("Node %d has not %s since its disk error, although the disk was healed. "+
					"If the store deliberately stays read-only until a restart, add this line to the subject file "+
					"(in Go, Setting.RestartAfterDiskError), and assay restarts such a node after the fault:", node, omitted),
				line: "restart-after-disk-error: true",
			}, true
		}
	}
	return habit{}, false
}

// failedNodes returns the nodes on which a disk fault has failed a call.
func failedNodes(a *harness.Account, f *history.Fault) (nodes []int) {
	for _, p := range a.Planned {
		if p.ID == nil || *p.ID != f.ID || p.Hits == nil {
			continue
		}
		for _, hit := range p.Hits.Hits {
			nodes = append(nodes, hit.Node)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// omittedWork says what a node has not done since a time, or returns "".
func omittedWork(run *rundir.Run, node int, since int64) string {
	h := run.History
	asked, served := false, false
	for i := range h.Ops {
		o := &h.Ops[i]
		writes := !o.F.ReadOnly() && (o.F != history.Transact || h.TxnOf(o).Writes())
		if writes && o.Call >= since && servingNode(o) == node {
			asked = true
			served = served || o.Outcome == history.OK
		}
	}
	if asked && !served {
		return "served a write"
	}

	// A read-only replica may still pass its clients' writes to other nodes.
	wrote, resumed := false, false
	for _, s := range run.Account.Sites {
		if s.Node == node && strings.HasPrefix(s.Name, string(harness.AfterWrite)) {
			wrote = true
			resumed = resumed || s.Last > since
		}
	}
	if wrote && !resumed {
		return "written to its files"
	}
	return ""
}

// servingNode returns the node that carried out an operation, or else the one that was asked to.
func servingNode(o *history.Op) int {
	if node, known := o.Server(); known {
		return node
	}
	return int(o.Node)
}

// restartedSince reports whether the process that had the errors of a disk fault has ended.
func restartedSince(run *rundir.Run, node int, disk *history.Fault) bool {
	a := run.Account
	exited := func(c harness.Crash) bool { return c.Node == node && c.At >= disk.Start }
	declared := func(p harness.PlannedFault) bool { return slices.Contains(p.Restarted, node) }
	killed := func(f history.Fault) bool {
		return a.Traits(&f).Any(harness.Kills) && slices.Contains(f.Nodes, node) && f.End >= disk.End
	}
	return slices.ContainsFunc(a.Crashes, exited) || slices.ContainsFunc(a.Planned, declared) ||
		slices.ContainsFunc(run.History.Faults, killed)
}

// refusalAfterSiteCrash finds a node that did not start again after a crash at the site of a file.
func refusalAfterSiteCrash(run *rundir.Run) (habit, bool) {
	for _, p := range slices.Backward(run.Account.Planned) {
		files := filesOfSite(p.Site)
		if files == "" || p.ID == nil || len(p.Nodes) != 1 || !failedToStart(run, p.Nodes[0], *p.ID) {
			continue
		}
		return habit{
			observed: fmt.Sprintf("Node %d did not start again after its crash at %s. "+
				"If the store refuses deliberately, as some do for an empty lock file, add this line to the subject file "+
				"(in Go, Container.NotSites), and assay no longer crashes a node at that file:",
				p.Nodes[0], textfmt.Printable(p.Site)),
			line: fmt.Sprintf("not-sites: [%q]", files),
		}, true
	}
	return habit{}, false
}

// failedToStart reports whether the process that followed a fault exited or hung before it had served anything.
func failedToStart(run *rundir.Run, node, faultID int) bool {
	a, h := run.Account, run.History
	at := slices.IndexFunc(h.Faults, func(f history.Fault) bool { return f.ID == faultID })
	if at < 0 {
		return false
	}
	fault := h.Faults[at]

	until := int64(history.Never)
	exit := slices.IndexFunc(a.Crashes, func(c harness.Crash) bool {
		return c.Node == node && c.At >= fault.Start && !c.Excused()
	})
	neverReady := slices.ContainsFunc(a.Rejoins, func(j harness.Rejoin) bool {
		return j.Node == node && j.Fault == faultID && j.To == history.Never
	})
	if exit >= 0 {
		until = a.Crashes[exit].At
		if harness.Unintended([]byte(a.Crashes[exit].Log)) {
			return false // A runtime error is no refusal.
		}
	} else if !neverReady {
		return false
	}

	served := func(o history.Op) bool {
		return o.Served() && servingNode(&o) == node && o.Call > fault.End && o.Return < until
	}
	killedAgain := func(f history.Fault) bool {
		between := f.Start > fault.Start && f.Start < until
		return between && a.Traits(&f).Any(harness.Kills) && slices.Contains(f.Nodes, node)
	}
	return !slices.ContainsFunc(h.Ops, served) && !slices.ContainsFunc(h.Faults, killedAgain)
}

// word matches the parts of a site's name that its placeholder N can stand for.
var word = regexp.MustCompile(`[[:alnum:]]+`)

// filesOfSite returns a pattern for the files of a site, or "" if it is not the site of a file.
func filesOfSite(site string) harness.Files {
	_, file, _ := strings.Cut(site, "/")
	if harness.SitePattern(site).CheckFiles() != nil || !strings.Contains(file, "/") {
		return ""
	}

	file = word.ReplaceAllStringFunc(file, func(w string) string {
		if w == "N" {
			return "*"
		}
		return w
	})

	// A name that has only numbers would match every file, so it needs its directory.
	name := path.Base(file)
	if !strings.ContainsFunc(name, unicode.IsLetter) {
		name = path.Base(path.Dir(file)) + "/" + name
	}
	return harness.Files(name)
}
