package story

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/filelog"
	"github.com/assay-chaos/assay/results/rundir"
)

// LifeText is the life of the bytes in words.
type LifeText struct {
	Finding string
	Rows    []LifeRow
}

// LifeRow is a step. Site has its call site and the callers, the innermost first.
type LifeRow struct {
	When, Text string
	Site       []string
}

func lifeText(l *rundir.Life) *LifeText {
	t := &LifeText{Finding: textfmt.Printable(lifeFinding(l))}
	name := fileNames(l)
	for _, step := range l.Steps {
		s := &step
		s.From, s.Path = name(s.From), name(s.Path)
		row := LifeRow{When: instant(s.At), Text: textfmt.Printable(lifeStep(fmt.Sprintf("n%d", l.Node), s))}
		for _, f := range s.Stack.CallSite() {
			frame := fmt.Sprintf("%s:%d %s", path.Base(f.File), f.Line, withoutPath(f.Function))
			row.Site = append(row.Site, textfmt.Printable(frame))
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// fileNames returns a function that names the files of a life. It omits the directory of a file that it has named
// before, unless another has the same name.
func fileNames(l *rundir.Life) func(string) string {
	named := map[string]bool{l.Path: true}
	return func(file string) string {
		ambiguous := slices.ContainsFunc(l.Steps, func(s rundir.LifeStep) bool {
			return s.Path != file && path.Base(s.Path) == path.Base(file)
		})
		if file != "" && named[file] && !ambiguous {
			return path.Base(file)
		}
		named[file] = true
		return file
	}
}

func (t *text) life(l *LifeText) {
	t.wrap("", "", l.Finding)
	t.WriteString("\n")
	width := 0
	for _, row := range l.Rows {
		width = max(width, len(row.When))
	}
	indent := textfmt.Spaces(width + 4)
	for _, row := range l.Rows {
		t.wrap(fmt.Sprintf("  %*s  ", width, row.When), indent, row.Text)
		for _, frame := range row.Site {
			t.clipped(indent+"    "+frame, "")
		}
	}
}

// LifeTitle is the heading of [LifeStory].
const LifeTitle = "What happened to the bytes"

// LifeStory returns the file operations behind a run's failure as plain text, or "" if they were not followed.
func LifeStory(run *rundir.Run, width int) string {
	if run.Explanation == nil || run.Explanation.Life == nil {
		return ""
	}
	b := text{width: width}
	b.life(lifeText(run.Explanation.Life))
	return b.String()
}

func lifeFinding(l *rundir.Life) string {
	const data = "the value"
	node, faults := fmt.Sprintf("n%d", l.Node), textfmt.List(l.Faults)
	var text string
	if w := l.Write; w != nil {
		text = "Following the write in which " + w.Text + ". "
		if w.Supersedes != "" {
			text += "It is the key's last write before the restart, and supersedes the counterexample's, in which " +
				w.Supersedes + ". "
		}
		unwritten := []rundir.Fate{rundir.NeverWritten, rundir.WrittenNowhere, rundir.WriteFailed}
		if !w.Found && !slices.Contains(unwritten, l.Fate) {
			return text + "Its value was not recognized in any file, so its fate is unknown. " +
				"The steps follow what " + node + " wrote between the request and the reply."
		}
	}
	switch l.Fate {
	case rundir.NeverWritten:
		text += fmt.Sprintf("No write of it was seen on %s before the node stopped.", node)
	case rundir.WrittenNowhere:
		text += "No node wrote to a file between the request and the reply, and no later write of the value was seen."
	case rundir.WriteFailed:
		text += fmt.Sprintf("On %s, a write to %s failed before the reply, and %s was not seen in any file.",
			node, l.Path, data)
	case rundir.Destroyed:
		text += fmt.Sprintf("On %s, %s was lost from %s to %s.", node, data, l.Path, faults)
	case rundir.Torn:
		text += fmt.Sprintf("On %s, %s reached %s, but %s damaged another part of the same write.",
			node, data, l.Path, faults)
	case rundir.Discarded:
		text += fmt.Sprintf("%s itself discarded %s from %s, and no other copy was seen.", node, data, l.Path)
	case rundir.DiscardedByRecovery:
		text += fmt.Sprintf("On %s, %s survived in %s until the restart. Recovery then removed that copy, "+
			"and no other was seen.", node, data, l.Path)
	case rundir.SurvivedUnread:
		text += fmt.Sprintf("On %s, %s survived in %s, but recovery did not read it.", node, data, l.Path)
	case rundir.Survived:
		text += fmt.Sprintf("On %s, %s survived in %s, and recovery read it.", node, data, l.Path)
	case rundir.Damaged:
		text += fmt.Sprintf("Before the failure, %s hit %s on %s.", faults, l.Path, node)
	case rundir.Undamaged:
		text += fmt.Sprintf("%s did not start again, although no fault damaged a file that it read. It last used %s.",
			node, l.Path)
	}
	if l.Write != nil && !slices.Contains([]rundir.Fate{rundir.Destroyed, rundir.Torn, rundir.WriteFailed}, l.Fate) &&
		l.Faults != nil {
		text += " The steps also show the effect of " + faults + "."
	}
	if l.Write != nil && l.Write.AlsoLost != nil {
		text += " It is also missing from the disk of " + nodesText(l.Write.AlsoLost) + "."
	}
	if l.Incomplete {
		text += " The run had too many file operations, and its last ones were not recorded."
	}
	return text
}

func lifeStep(node string, s *rundir.LifeStep) string {
	text := lifeAction(node, s)
	if s.Value && s.Kind == filelog.Rename {
		text += "; the replaced file had the value"
	} else if s.Value && s.Kind != filelog.Write && s.Kind != filelog.Start {
		text += ", which destroyed the value"
	}
	if s.More > 0 {
		text += fmt.Sprintf(" (and %s more)", textfmt.Count(s.More))
	}
	return text
}

func lifeAction(node string, s *rundir.LifeStep) string {
	bytes := textfmt.Plural(int(s.Length), "byte")
	place := fmt.Sprintf("%s at offset %d", s.Path, s.Offset)
	switch s.Kind {
	case filelog.Write:
		return writeText(node, s, bytes, place)
	case filelog.Sync:
		return syncText(node, s)
	case filelog.Read:
		if s.Failed {
			return fmt.Sprintf("%s failed a read of %s", s.Fault, place)
		}
		return fmt.Sprintf("%s read %s from %s", node, bytes, place)
	case filelog.Truncate:
		return fmt.Sprintf("%s resized %s from %d to %d bytes", node, s.Path, s.Size, s.Offset)
	case filelog.Create:
		return node + " created " + s.Path
	case filelog.Remove:
		return node + " removed " + s.Path
	case filelog.Rename:
		return node + " renamed " + renameText(s) + when(s.Unsynced, "; its contents were not synced")
	case filelog.Open:
		return fmt.Sprintf("%s opened %s, which had %s", node, s.Path, bytes)
	case filelog.Miss:
		return node + " did not find " + s.Path
	case filelog.Lose:
		return fmt.Sprintf("%s dropped %s of %s", s.Fault, bytes, place)
	case filelog.Undo:
		return s.Fault + " undid the " + map[filelog.Kind]string{filelog.Create: "creation of " + s.Path,
			filelog.Remove: "removal of " + s.Path, filelog.Truncate: "truncation of " + s.Path,
			filelog.Rename: "rename of " + renameText(s)}[s.Undone]
	case filelog.Corrupt:
		if harness.DiskEffect(s.Detail) == harness.BitFlipped {
			return fmt.Sprintf("%s flipped a bit of %s", s.Fault, place)
		}
		return fmt.Sprintf("%s damaged %s of %s (%s)", s.Fault, bytes, place, s.Detail)
	case filelog.Wipe:
		return s.Fault + " wiped the disk"
	case filelog.Acknowledge:
		return "the client got its acknowledgement" + when(s.Unsynced, "; "+node+" had not synced the write")
	case filelog.Kill:
		return node + " was killed"
	case filelog.PowerOff:
		return node + " lost power"
	case filelog.Exit:
		return node + " " + s.Detail
	case filelog.Start:
		return node + " started again" + when(s.Value, ", with the value on its disk")
	}
	return string(s.Kind)
}

func when(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

func renameText(s *rundir.LifeStep) string {
	return s.From + " to " + strings.TrimPrefix(s.Path, path.Dir(s.From)+"/")
}

func writeText(node string, s *rundir.LifeStep, bytes, place string) string {
	switch {
	case s.Failed && s.Length == 0:
		return fmt.Sprintf("%s failed a write to %s", s.Fault, place)
	case s.Failed:
		return fmt.Sprintf("%s cut a write to %s short after %s", s.Fault, place, bytes)
	case s.Value:
		bytes = "the value"
	}
	return fmt.Sprintf("%s wrote %s to %s", node, bytes, place) +
		when(s.Hole > 0, ", "+textfmt.Plural(int(s.Hole), "byte")+" beyond the end of the file") +
		when(s.Stack == nil, ", through mapped memory")
}

func syncText(node string, s *rundir.LifeStep) string {
	switch {
	case s.Failed:
		return s.Fault + " failed a sync of " + s.Path
	case s.Ignored:
		return s.Fault + " ignored a sync of " + s.Path
	case s.Ended == nil:
		return fmt.Sprintf("%s began to sync %s, and did not finish", node, s.Path)
	}
	return node + " synced " + s.Path + when(instant(*s.Ended) != instant(s.At), ", until "+instant(*s.Ended))
}
