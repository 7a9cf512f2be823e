package system

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/fileclass"
)

// The least that a node's files must receive for the writes that it acknowledges. A real record is
// much longer, which leaves room for compression and for nodes that hold only some keys.
const (
	bytesPerWrite = 4
	// fewestFileWrites keeps one large write, such as a late preallocation, from counting as the load.
	fewestFileWrites = 3
)

// diskEvidence decides whether power and disk faults could reach the nodes' data. It looks at the
// whole run, so that a node which is idle during one fault is no objection.
type diskEvidence struct {
	in     verdict.Input
	missed map[int]string // by node: why its files do not hold its data; "" if they do
}

// unreached returns why a fault on disks could not reach data on any of its nodes. It returns ""
// if it could, for faults of other kinds, and if the world did not watch the files.
func (d *diskEvidence) unreached(f *history.Fault) string {
	if d.in.Account == nil || !d.in.Account.Traits(f).Any(harness.OnFiles) {
		return ""
	}
	if d.dataNodes(f) != nil {
		return d.unreachedOnDataNodes(f)
	}
	// Nodes that serve no clients need not write. Faults on them alone must not outvote the others,
	// if none of those reached any data.
	first := ""
	for i := range d.in.History.Faults {
		if other := &d.in.History.Faults[i]; other.Kind == f.Kind && d.dataNodes(other) != nil {
			why := d.unreached(other)
			if why == "" {
				return ""
			}
			first = cmp.Or(first, why)
		}
	}
	return first
}

// dataNodes returns the nodes of a fault that have to write, or nil. Those are the ones that serve clients, unless the
// subject has said which roles have data.
func (d *diskEvidence) dataNodes(f *history.Fault) []int {
	var dataless []int
	for _, use := range d.in.Account.Disks {
		if use.Dir == fileclass.NoDataDir {
			dataless = append(dataless, use.Node)
		}
	}
	if dataless != nil {
		return xslices.Without(f.Nodes, dataless...)
	}
	return append([]int(nil), harness.Serving(d.in.Account.Roles, f.Nodes)...)
}

func (d *diskEvidence) unreachedOnDataNodes(f *history.Fault) string {
	traits, first := d.in.Account.Traits(f), ""
	for _, n := range d.dataNodes(f) {
		i := slices.IndexFunc(d.in.Account.Disks, func(u harness.DiskUse) bool { return u.Node == n })
		if i < 0 {
			return ""
		}
		use := &d.in.Account.Disks[i]
		why, known := d.missed[n]
		if !known {
			why = d.judge(use)
			d.missed[n] = why
		}
		if why == "" {
			return ""
		}
		if traits.Any(harness.LosesUnsynced) && d.exposedToPower(use) {
			return ""
		}
		first = cmp.Or(first, why)
	}
	return first
}

// exposedToPower reports whether a simulated node has no files, or has written enough in however few writes, as a
// buffered log does. A simulated power loss affects the whole disk, so the data cannot be in another directory.
func (d *diskEvidence) exposedToPower(use *harness.DiskUse) bool {
	if use.Dir != "" {
		return false
	}
	return use.Untouched || use.Bytes >= uint64(bytesPerWrite*d.acknowledged(use))
}

// judge compares what a node wrote to its files with the writes that were acknowledged meanwhile.
func (d *diskEvidence) judge(use *harness.DiskUse) string {
	rejected := func(c harness.Crash) bool { return c.Node == use.Node && c.Damaged }
	if use.Unread != nil && slices.ContainsFunc(d.in.Account.Crashes, rejected) {
		return "" // The node depends on these files, and stopped before it could read all of them back.
	}
	acks := d.acknowledged(use)
	rounds := (acks + d.in.Account.Clients - 1) / max(d.in.Account.Clients, 1) // of group commits
	enough := use.Bytes >= uint64(bytesPerWrite*acks) || 2*use.Writes >= uint64(acks)
	if enough && use.Writes >= uint64(min(fewestFileWrites, rounds)) {
		return ""
	}
	wrote := "nothing"
	if use.Bytes > 0 {
		wrote = fmt.Sprintf("only %s in %s", textfmt.Plural(int(use.Bytes), "byte"), textfmt.Plural(int(use.Writes), "write"))
	}
	if use.Written != nil {
		wrote += " (" + quoted(use.Written) + ")"
	}
	why := fmt.Sprintf("did not affect the data: under a load of %s, node %d wrote %s to %s, excluding start-up",
		textfmt.Plural(acks, "acknowledged write"), use.Node, wrote, cmp.Or(dataDirs(use), "its disk"))
	if use.Unread != nil {
		why += " and files that it never read back (" + quoted(use.Unread) + ")"
	}
	if use.Links != nil {
		why += "; symbolic links point outside that directory (" + quoted(use.Links) + ")"
	}
	remedy := "set the key data to the directory that holds the data"
	if use.Dir == "" {
		remedy = "omit this fault if the system keeps its data in memory"
	}
	if use.Unread == nil && use.Links == nil {
		remedy += ", or raise the key rate, or --rate, if the node buffers its writes"
	}
	if name := d.removedUnread(use); name != "" {
		remedy = fmt.Sprintf("a power loss undid the directory entry of %q: if that file holds data, "+
			"the node must sync it and its directory; otherwise %s", name, remedy)
	}
	return why + "; " + remedy
}

// removedUnread returns a file that a node may not have read back only because a fault had removed it, or "".
func (d *diskEvidence) removedUnread(use *harness.DiskUse) string {
	for _, p := range d.in.Account.Planned {
		if p.Lost == nil {
			continue
		}
		for _, f := range p.Lost.Files {
			if f.Node == use.Node && f.Undone && slices.Contains(use.Unread, f.Name) {
				return f.Name
			}
		}
	}
	return ""
}

func dataDirs(use *harness.DiskUse) string {
	return strings.Join(append([]string{use.Dir}, use.ExtraDirs...), " and ")
}

// dataOutside describes the persistent files that power faults could not reach. It returns "" if
// there are none. One node is enough, because its intact copy can hide the losses of all others.
func dataOutside(a *harness.Account) string {
	if a == nil {
		return ""
	}
	var nodes []int
	var files []string
	for _, use := range a.Disks {
		if len(use.Outside) == 0 || use.Dir == fileclass.NoDataDir {
			continue
		}
		nodes = append(nodes, use.Node)
		for _, file := range use.Outside {
			if !slices.ContainsFunc(files, func(named string) bool { return path.Dir(named) == path.Dir(file) }) {
				files = append(files, file)
			}
		}
	}
	if nodes == nil {
		return ""
	}
	return fmt.Sprintf("power faults could not reach %s, which %s wrote outside the data directories: "+
		"add each file's directory to the key data, or to not-data if its loss would not matter",
		quoted(files), nodesText(nodes))
}

// acknowledged counts the writes that a node acknowledged while its files were watched. For a node
// that acknowledged none, such as a read-only replica, it returns an equal share of all.
func (d *diskEvidence) acknowledged(use *harness.DiskUse) int {
	h := d.in.History
	absent := d.absences(use)
	own, all := 0, 0
	for i := range h.Ops {
		o := &h.Ops[i]
		if !changesData(h, o) || slices.ContainsFunc(absent, func(a absence) bool { return o.Return >= a.from && o.Call <= a.to }) {
			continue
		}
		if all++; int(o.Node) == use.Node {
			own++
		}
	}
	return cmp.Or(own, all/max(d.in.Account.Nodes, 1))
}

// absence is a time in which a node need not store anything, or in which its writes are not counted.
type absence struct{ from, to int64 }

// absences returns when a node was down, starting, or no member of the cluster.
func (d *diskEvidence) absences(use *harness.DiskUse) (all []absence) {
	a, joined := d.in.Account, use.Node < d.in.Account.Nodes
	for i := range d.in.History.Faults {
		f := &d.in.History.Faults[i]
		if !slices.Contains(f.Nodes, use.Node) {
			continue
		}
		started := min(f.End, history.Never-int64(use.StartUp)) + int64(use.StartUp)
		switch traits := a.Traits(f); {
		case traits.Any(harness.Restarts):
			all = append(all, absence{f.Start, started})
		case traits.Any(harness.AddsNode | harness.RemovesNode):
			if !joined {
				all, joined = append(all, absence{0, started}), true
			} else if !slices.Contains(a.Members, use.Node) {
				all = append(all, absence{f.Start, history.Never})
			}
		}
	}
	for _, c := range a.Crashes {
		if c.Node == use.Node && c.DiskError == "" && c.OutOf == "" && !c.Outage && !c.Reconfigured && c.Fenced == "" { // Nobody restarts it.
			all = append(all, absence{c.At, history.Never})
		}
	}
	return all
}

// changesData reports whether an operation was acknowledged and left something to store.
func changesData(h *history.History, o *history.Op) bool {
	switch {
	case o.Outcome != history.OK || o.F.ReadOnly():
		return false
	case o.F == history.Transact:
		return h.TxnOf(o).Writes()
	case o.F == history.Dequeue || o.F == history.Pop:
		return o.Out != history.Nil
	}
	return o.F != history.Generate // Identifiers are often reserved in large blocks.
}

func quoted(names []string) string {
	all := make([]string, len(names))
	for i, name := range names {
		all[i] = fmt.Sprintf("%q", textfmt.Clip(name, 120))
	}
	return strings.Join(all, ", ")
}
