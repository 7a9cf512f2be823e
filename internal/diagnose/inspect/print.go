package inspect

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/diagnose/timeline"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// mostFiles is how many files of a node are listed, apart from those with changes that are not durable.
const mostFiles = 20

// Text returns the report. Sentences are wrapped at a width.
func (in *Inspection) Text(width int) string {
	var b strings.Builder
	title := fmt.Sprintf("%s at %s s", textfmt.Printable(in.stored.Path), timeline.Seconds(in.at))
	if in.why != "" {
		title += ", " + in.why
	}
	b.WriteString(title + "\n" + textfmt.Wrap(width, "", "  ", in.comparison()))
	for _, node := range in.nodes {
		n := &in.states[node]
		fmt.Fprintf(&b, "\nnode %d: %s\n", node, stateText(n))
		for _, f := range timeline.ActiveAt(in.replay, in.at, node) {
			b.WriteString(textfmt.Wrap(width, "  fault  ", textfmt.Spaces(9),
				textfmt.Printable(optext.FaultName(f))+", since "+textfmt.Seconds(f.Start, 3)+" s"))
		}
		if !in.Goroutines {
			b.WriteString(fileTable(n))
			continue
		}
		for _, g := range n.Goroutines {
			b.WriteString("\n" + g.String())
		}
	}
	if in.Disk != "" {
		fmt.Fprintf(&b, "\nFiles as written:    %s\nAfter a power loss:  %s\n", in.exportPattern(writtenDir), in.exportPattern(durableDir))
		fmt.Fprintf(&b, "After power:reorder: %s\n", in.exportPattern(reorderedDir))
	}
	return textfmt.Terminal(in.secrets.Text(b.String()))
}

func (in *Inspection) exportPattern(view string) string {
	node := "node-*"
	if len(in.nodes) == 1 {
		node = nodeDir(in.nodes[0])
	}
	return textfmt.Printable(filepath.Join(in.Disk, node, view))
}

// comparison describes how far the replay matches the stored run.
func (in *Inspection) comparison() (text string) {
	switch from := timeline.Seconds(in.differs); {
	case in.differs == history.Never:
		text = "The replay has the same history as the stored run."
	case in.Matches():
		text = "The replay has the stored history up to this instant, and differs from " + from + " s on."
	default:
		text = "WARNING: the replay differs from the stored history from " + from + " s on, so this may not be a state of the stored run."
	}
	switch {
	case in.rebuilt:
		text += " The nodes' programs have changed since the run; files and lines refer to the present sources."
	case in.differs != history.Never:
		text += fmt.Sprintf(" The nodes' programs are unchanged, "+
			"but assay or the clients may not be (recorded by %s).", textfmt.Printable(in.stored.Test.Assay.String()))
	}
	return text
}

func stateText(n *instrument.NodeState) string {
	switch {
	case n.Starts == 0:
		return "not started yet"
	case !n.Up:
		return n.State()
	}
	text := n.State()
	if n.Starts > 1 {
		text += ", after " + textfmt.Plural(n.Starts-1, "restart")
	}
	if n.Err != nil {
		return text + "; its goroutines cannot be read: " + textfmt.Printable(n.Err.Error())
	}
	return text + ", " + textfmt.Plural(len(n.Goroutines), "goroutine")
}

// fileTable lists the files that the node has written, and what a power loss could change.
func fileTable(n *instrument.NodeState) string {
	durable, reordered, written := byPath(n.Durable), byPath(n.Reordered), byPath(n.Written)
	var rows [][]string
	omitted := 0
	for _, f := range n.Written {
		risks := risksOf(f, durable, reordered)
		switch {
		case risks == nil && (f.Provided || f.Type == fs.ModeDir):
		case risks == nil && len(rows) >= mostFiles:
			omitted++
		default:
			rows = append(rows, []string{f.Path, sizeText(f), strings.Join(risks, ", ")})
		}
	}
	for _, f := range n.Durable {
		if _, ok := written[f.Path]; !ok {
			rows = append(rows, []string{f.Path, "removed", "removal not synced"})
		}
	}
	for _, f := range n.Reordered {
		_, listed := durable[f.Path]
		if _, ok := written[f.Path]; !ok && !listed {
			rows = append(rows, []string{f.Path, "removed", directoryRisk})
		}
	}
	if rows == nil {
		return "  no files written\n"
	}
	for _, row := range rows {
		row[0] = "  " + textfmt.Printable(row[0])
	}
	const unwrapped = 1 << 16
	text := textfmt.Columns(unwrapped, rows)
	if omitted > 0 {
		text += "  … and " + textfmt.Plural(omitted, "more file") + ", all synced\n"
	}
	return text
}

func byPath(files []instrument.File) map[string]instrument.File {
	all := map[string]instrument.File{}
	for _, f := range files {
		all[f.Path] = f
	}
	return all
}

func sizeText(f instrument.File) string {
	switch f.Type {
	case fs.ModeDir:
		return "directory"
	case fs.ModeSymlink:
		return "link to " + textfmt.Printable(f.Target)
	}
	return textfmt.Plural(int(f.Size), "byte")
}

// directoryRisk is that of a name that only power:reorder can undo.
const directoryRisk = "directory not synced"

// risksOf names the changes to a file that are not durable.
func risksOf(f instrument.File, durable, reordered map[string]instrument.File) (risks []string) {
	d, ok := durable[f.Path]
	if f.Unsynced > 0 {
		risks = append(risks, textfmt.Count(int(f.Unsynced))+" not synced")
	}
	switch {
	case !ok || d.Inode != f.Inode:
		return append(risks, "name not synced")
	case f.Unsynced == 0 && d.Size != f.Size:
		risks = append(risks, "size not synced")
	}
	if r, ok := reordered[f.Path]; !ok || r.Inode != f.Inode {
		risks = append(risks, directoryRisk)
	}
	return risks
}
