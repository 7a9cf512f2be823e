package story

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/stacks"
	"github.com/assay-chaos/assay/results/internal/command"
	"github.com/assay-chaos/assay/results/rundir"
)

// How much of a stuck node a summary shows.
const (
	mostStoryGroups = 4
	mostStoryFrames = 2
)

// NodeStacks are the goroutines of one node at a stall.
type NodeStacks struct {
	Title  string // as in "Node 1 at 3.200 s: 14 goroutines"
	Stuck  bool
	Groups []stacks.Group
}

// StacksOf returns the stacks for a broken claim, those of the stuck nodes first.
func StacksOf(run *rundir.Run, claim checkers.Claim) []NodeStacks {
	if run.Stacks == nil {
		return nil
	}
	i := slices.IndexFunc(run.Stacks.Stalls, func(s rundir.Stall) bool { return s.Claim == claim })
	if i < 0 {
		return nil
	}
	var stuck, others []NodeStacks
	stall := run.Stacks.Stalls[i]
	for _, n := range stall.Nodes {
		s := NodeStacks{fmt.Sprintf("Node %d at %s s: %s", n.Node, Stamp(stall.At, clockDecimals), stateText(n)),
			slices.Contains(stall.Stuck, n.Node), n.Groups}
		if s.Stuck {
			stuck = append(stuck, s)
		} else {
			others = append(others, s)
		}
	}
	return append(stuck, others...)
}

func stateText(n rundir.NodeStacks) string {
	switch goroutines := textfmt.Plural(countGoroutines(n.Groups), "goroutine"); {
	case n.Error != "":
		return "its stacks cannot be read: " + textfmt.Printable(n.Error)
	case n.State == "down":
		return "down"
	case n.State == "paused":
		return "paused, " + goroutines
	default:
		return goroutines
	}
}

func countGoroutines(groups []stacks.Group) (n int) {
	for _, g := range groups {
		n += len(g.IDs)
	}
	return n
}

// ShortStacks returns lines about the first stuck node of the most serious stall, or nil.
func ShortStacks(run *rundir.Run) []string {
	if run.Stacks == nil || len(run.Stacks.Stalls) == 0 {
		return nil
	}
	nodes := StacksOf(run, run.Stacks.Stalls[0].Claim)
	if len(nodes) == 0 {
		return nil
	}
	n := nodes[0]
	lines, shown := []string{n.Title}, min(len(n.Groups), mostStoryGroups)
	for _, g := range n.Groups[:shown] {
		lines = append(lines, "  "+g.Title())
		for _, f := range g.Stack.Main(mostStoryFrames) {
			lines = append(lines, "      "+f.Brief())
		}
	}
	if more := countGoroutines(n.Groups[shown:]); more > 0 {
		lines = append(lines, "  … and "+textfmt.Plural(more, "more goroutine"))
	}
	return lines
}

func storyStacks(b *text, run *rundir.Run) {
	if lines := ShortStacks(run); lines != nil {
		b.WriteString("\n" + strings.Join(lines, "\n") + "\n")
	}
}

// storyInspection says where to find more about the nodes of a run that was saved.
func storyInspection(b *text, run *rundir.Run) {
	if run.Path == "" {
		return
	}
	if run.Stacks != nil {
		fmt.Fprintf(b, "All stacks:     %s\n", textfmt.Printable(filepath.Join(run.Path, rundir.StacksTextFile)))
	}
	if run.Test.Programs.Nodes == "" || BrokenResults(run) == nil {
		return
	}
	words := GoTestInspection(run)
	if words == nil {
		words = command.With("inspect", run.Path)
	}
	fmt.Fprintf(b, "Inspect it:     %s\n", textfmt.Printable(textfmt.Command(words)))
}

// GoTestInspection returns the go test command that inspects a saved run of programs. It returns nil
// unless go test made the run.
func GoTestInspection(run *rundir.Run) []string {
	if run.Test.Programs.Nodes == "" {
		return nil
	}
	return GoTestCommand(run, "inspect")
}

// GoTestCommand returns the go test command that passes a saved run to the flag -assay.NAME. It returns
// nil unless go test made the run.
func GoTestCommand(run *rundir.Run, name string) []string {
	words := run.Test.Replay
	if len(words) < 2 || words[0] != "go" || words[1] != "test" {
		return nil
	}
	dir, err := filepath.Abs(run.Path) // go test runs in the package's directory
	if err != nil {
		dir = run.Path
	}
	words = slices.DeleteFunc(slices.Clone(words), func(w string) bool { return strings.HasPrefix(w, "-assay.") })
	return append(words, "-v", "-assay."+name+"="+dir)
}

// WriteStacks writes all stacks of a run in the format of a traceback.
func WriteStacks(w io.Writer, run *rundir.Run) error {
	var b strings.Builder
	for _, stall := range run.Stacks.Stalls {
		for _, n := range StacksOf(run, stall.Claim) {
			b.WriteString("=== " + n.Title)
			if n.Stuck {
				fmt.Fprintf(&b, " (%s is broken here)", ClaimText(stall.Claim))
			}
			b.WriteString("\n\n")
			for _, g := range n.Groups {
				b.WriteString(g.String() + "\n")
			}
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}
