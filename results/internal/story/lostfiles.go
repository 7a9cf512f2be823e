package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results/rundir"
)

// mostStoryFiles is how many files a summary names in one place.
const mostStoryFiles = 3

// LostFiles names so many of the files from which a fault took data; "" if there are none.
func LostFiles(run *rundir.Run, fault, most int) string {
	if run.Account == nil {
		return ""
	}
	for _, p := range run.Account.Planned {
		if p.ID != nil && *p.ID == fault && p.Lost != nil {
			return lostText(p.Lost.Files, p.Lost.More, most)
		}
	}
	return ""
}

// allLostFiles is the sentence about the files that lost the most data in the whole run.
func allLostFiles(run *rundir.Run) []string {
	if run.Account == nil {
		return nil
	}
	var all []harness.LostFile
	unnamed := false
	for _, p := range run.Account.Planned {
		if p.Lost == nil {
			continue
		}
		unnamed = unnamed || p.Lost.More > 0
		for _, f := range p.Lost.Files {
			if i := slices.IndexFunc(all, func(g harness.LostFile) bool { return g.Node == f.Node && g.Name == f.Name }); i < 0 {
				all = append(all, f)
			} else {
				all[i].Bytes, all[i].Undone = all[i].Bytes+f.Bytes, all[i].Undone || f.Undone
			}
		}
	}
	if all == nil {
		return nil
	}
	slices.SortStableFunc(all, func(a, b harness.LostFile) int { return cmp.Compare(b.Bytes, a.Bytes) })
	if unnamed { // Nobody knows how many different files the faults did not name.
		return []string{"Lost to power faults: " + lostText(all[:min(len(all), mostStoryFiles)], 0, mostStoryFiles) + ", and more files."}
	}
	return []string{"Lost to power faults: " + lostText(all, 0, mostStoryFiles) + "."}
}

func lostText(files []harness.LostFile, more, most int) string {
	most = min(most, len(files))
	parts := make([]string, most)
	for i, f := range files[:most] {
		name := fmt.Sprintf("%q on node %d", shorten(f.Name), f.Node)
		switch bytes := textfmt.Plural(int(f.Bytes), "byte"); {
		case !f.Undone:
			parts[i] = bytes + " of " + name
		case f.Bytes > 0:
			parts[i] = bytes + " and the directory entry of " + name
		default:
			parts[i] = "a change of the directory entry of " + name
		}
	}
	if more += len(files) - most; more > 0 {
		parts = append(parts, "and "+textfmt.Plural(more, "more file"))
	}
	return strings.Join(parts, ", ")
}

// linksOut warns of symbolic links through which a part of the data may escape the faults.
func linksOut(a *harness.Account) []string {
	for _, use := range a.Disks {
		if len(use.Links) > 0 {
			return []string{fmt.Sprintf("Warning: on node %d the symbolic link %q points outside the data "+
				"directory; power and disk faults do not affect its target.", use.Node, shorten(use.Links[0]))}
		}
	}
	return nil
}
