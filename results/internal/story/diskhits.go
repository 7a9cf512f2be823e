package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results/rundir"
)

// effectNouns name one hit of each effect.
var effectNouns = map[harness.DiskEffect]string{
	harness.BitFlipped: "bit flip", harness.PageZeroed: "zeroed page",
	harness.ReadFailed: "failed read", harness.WriteFailed: "failed write", harness.SyncFailed: "failed sync",
	harness.AllocationFailed: "failed allocation", harness.SyncDelayed: "slow sync", harness.SyncIgnored: "ignored sync",
	harness.ReadHung: "hung read", harness.WriteHung: "hung write", harness.SyncHung: "hung sync",
}

// DiskHits names up to most files that a disk fault acted on, each with up to most offsets. It
// returns "" if there are none.
func DiskHits(run *rundir.Run, fault, most int) string {
	if run.Account == nil {
		return ""
	}
	for _, p := range run.Account.Planned {
		if p.ID != nil && *p.ID == fault && p.Hits != nil {
			return hitsText(*p.Hits, most)
		}
	}
	return ""
}

// allDiskHits is the sentence about the first files that disk faults damaged in the whole run.
// Calls that were only delayed or ignored are left to the lines of their faults.
func allDiskHits(a *harness.Account) []string {
	if a == nil {
		return nil
	}
	var all harness.DiskHits
	for _, p := range a.Planned {
		if p.Hits != nil && !p.Traits.Any(harness.OnSyncs) {
			all.Hits, all.More = append(all.Hits, p.Hits.Hits...), all.More+p.Hits.More
		}
	}
	if all.Hits == nil {
		return nil
	}
	return []string{"Hit by disk faults: " + hitsText(all, mostStoryFiles) + "."}
}

func hitsText(all harness.DiskHits, most int) string {
	var groups [][]harness.DiskHit // of one effect on one file
	for _, h := range all.Hits {
		i := slices.IndexFunc(groups, func(g []harness.DiskHit) bool {
			return g[0].Node == h.Node && g[0].Effect == h.Effect && g[0].File == h.File
		})
		if i < 0 {
			i, groups = len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], h)
	}
	var parts []string
	for _, g := range groups[:min(most, len(groups))] {
		parts = append(parts, groupText(g, most))
	}
	if more := len(groups) - len(parts); more > 0 {
		parts = append(parts, textfmt.Plural(more, "more file"))
	}
	if all.More > 0 {
		parts = append(parts, textfmt.Plural(all.More, "unrecorded hit"))
	}
	return strings.Join(parts, "; ")
}

// groupText describes the hits of one effect on one file. Offsets have no separators, so that they
// can be passed to other tools.
func groupText(group []harness.DiskHit, most int) string {
	first := group[0]
	place := fmt.Sprintf("%q on node %d", shorten(first.File), first.Node)
	if first.File == "" {
		place = fmt.Sprintf("the disk of node %d", first.Node)
	}
	var offsets []string
	calls, bytes := 0, 0
	for _, h := range group {
		if calls, bytes = calls+h.Calls, bytes+int(h.Bytes); len(offsets) < most {
			offsets = append(offsets, fmt.Sprint(h.Offset))
		}
	}
	if len(group) > most {
		offsets = append(offsets, textfmt.Count(len(group)-most)+" more")
	}
	at := "at offset " + offsets[0]
	if len(offsets) > 1 {
		at = "at offsets " + textfmt.List(offsets)
	}
	noun, known := effectNouns[first.Effect]
	if !known {
		noun = textfmt.Printable(string(first.Effect))
	}
	switch {
	case first.Effect == harness.FileTruncated || first.Effect == harness.FileRolledBack:
		return fmt.Sprintf("%s of %s in %s %s", noun, textfmt.Plural(bytes, "byte"), place, at)
	case calls == 0:
		return fmt.Sprintf("%s in %s %s", textfmt.Plural(len(group), noun), place, at)
	case first.Offset == harness.NoOffset:
		return fmt.Sprintf("%s of %s", textfmt.Plural(calls, noun), place)
	}
	return fmt.Sprintf("%s of %s, first at offset %d", textfmt.Plural(calls, noun), place, first.Offset)
}
